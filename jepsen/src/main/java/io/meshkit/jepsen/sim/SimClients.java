package io.meshkit.jepsen.sim;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Queries;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.jepsen.history.EventType;
import io.meshkit.jepsen.history.JsonObjects;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.JoinResponse;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.ShardMutationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the deterministic cluster simulation. Steps of the schedule make them read, write, manage access
 * rights or use leases at a given node. Each client has one request in flight at a time, and can later retry a mutation
 * whose outcome is unknown.
 *
 * <p>Requests are recorded in a Jepsen-style history: OK is a success, FAIL had no effect, INFO has an unknown outcome,
 * and the detail {@code idem} is the request id. Callbacks run inside {@code invariants.guard}, which saves exceptions
 * that a future would swallow. Not thread-safe.
 */
final class SimClients {
    private static final long DEADLINE_MS = 5_000;
    private static final long LEASE_TTL_MS = 1_000;

    /** A register's value and etag at the last read. */
    private record LastRead(String value, String etag) {}

    /**
     * @param value the argument as the history records it
     * @param details additional fields of the invocation event
     */
    private record Mutation(
            String operationName,
            String key,
            JsonElement value,
            Command command,
            String requestId,
            JsonObject details) {
        Mutation(String operationName, String key, JsonElement value, Command command, String requestId) {
            this(operationName, key, value, command, requestId, new JsonObject());
        }
    }

    private record GrantedLease(String key, long id) {}

    private final class Client {
        private String process = nextProcess();
        /** Counts requests, to recognize late responses to earlier ones. */
        private int requestNumber;

        private boolean busy;
        private String operationName = "";
        private String key = "";
        private JsonElement value = JsonNull.INSTANCE;
        private @Nullable Mutation pendingMutation;
        private final List<Mutation> indeterminateMutations = new ArrayList<>();
        private final TreeMap<String, LastRead> lastRead = new TreeMap<>();

        private int begin(String operation, String targetKey, JsonElement argument, @Nullable Mutation mutation) {
            JsonObject details = new JsonObject();
            if (mutation != null) {
                details = mutation.details.deepCopy();
                details.addProperty("idem", mutation.requestId);
            }
            return begin(operation, targetKey, argument, mutation, details);
        }

        private int begin(
                String operation,
                String targetKey,
                JsonElement argument,
                @Nullable Mutation mutation,
                JsonObject details) {
            busy = true;
            operationName = operation;
            key = targetKey;
            value = argument;
            pendingMutation = mutation;
            history.add(process, EventType.INVOKE, operationName, key, value, details);
            return ++requestNumber;
        }

        private void end(EventType type, JsonElement result, JsonObject details) {
            busy = false;
            history.add(process, type, operationName, key, result, details);
            // As in Jepsen, a client continues under a new process id after an unknown outcome.
            if (type == EventType.INFO) {
                process = nextProcess();
                if (pendingMutation != null) {
                    indeterminateMutations.add(pendingMutation);
                }
            }
            pendingMutation = null;
        }
    }

    private final SimHistory history;
    private final Invariants invariants;
    private final List<Client> clients = new ArrayList<>();
    private final List<GrantedLease> leases = new ArrayList<>();
    /** Names of the certificates that were issued. */
    private final List<String> certificates = new ArrayList<>();

    private int processCount;
    private int valueCount;

    SimClients(int count, SimHistory history, Invariants invariants) {
        this.history = history;
        this.invariants = invariants;
        for (int i = 0; i < count; i++) {
            clients.add(new Client());
        }
    }

    int count() {
        return clients.size();
    }

    private String nextProcess() {
        return Integer.toString(processCount++);
    }

    void sendDataRequest(int clientIndex, SimNode node, Step.Kind kind, int keyNumber) {
        Client client = clients.get(clientIndex);
        if (client.busy || !node.isUp()) {
            return;
        }
        String key = "k" + keyNumber;
        switch (kind) {
            case READ -> read(client, node, key);
            case WRITE -> {
                String value = nextValue();
                mutate(
                        client,
                        node,
                        new Mutation(
                                "write",
                                key,
                                new JsonPrimitive(value),
                                SimRequests.write(key, value, requestId(value), ""),
                                requestId(value)));
            }
            case CAS -> {
                LastRead lastRead = client.lastRead.get(key);
                if (lastRead != null) {
                    String value = nextValue();
                    JsonArray pair = new JsonArray();
                    pair.add(lastRead.value);
                    pair.add(value);
                    mutate(
                            client,
                            node,
                            new Mutation(
                                    "cas",
                                    key,
                                    pair,
                                    SimRequests.write(key, value, requestId(value), lastRead.etag),
                                    requestId(value)));
                }
            }
            case DELETE -> {
                String id = requestId(nextValue());
                mutate(client, node, new Mutation("delete", key, JsonNull.INSTANCE, SimRequests.delete(key, id), id));
            }
            case ASSIGN_SHARD -> {
                String id = requestId(nextValue());
                String owner = SimRequests.PEERS.get(valueCount % SimRequests.PEERS.size());
                mutate(
                        client,
                        node,
                        new Mutation(
                                "shard-assign",
                                "s" + keyNumber,
                                new JsonPrimitive(owner),
                                SimRequests.assign("s" + keyNumber, owner, id),
                                id));
            }
        }
    }

    void sendAccessRequest(int clientIndex, SimNode node, Step.Rights kind, int principalNumber) {
        Client client = clients.get(clientIndex);
        if (client.busy || !node.isUp()) {
            return;
        }
        String principal = "u" + principalNumber;
        String value = nextValue();
        String id = requestId(value);
        mutate(
                client,
                node,
                switch (kind) {
                    case GRANT ->
                        new Mutation(
                                "rbac-grant",
                                principal,
                                JsonNull.INSTANCE,
                                SimRequests.grant(principal, "mesh.operate", id),
                                id);
                    case REVOKE ->
                        new Mutation(
                                "rbac-revoke", principal, JsonNull.INSTANCE, SimRequests.revoke(principal, id), id);
                    case USE -> {
                        JsonObject details = JsonObjects.of("principal", principal);
                        String key = "k" + principalNumber;
                        yield new Mutation(
                                "write",
                                key,
                                new JsonPrimitive(value),
                                SimRequests.write(principal, key, value, id, ""),
                                id,
                                details);
                    }
                });
    }

    /**
     * Obtains, revokes or uses a certificate.
     *
     * @param offsetFromLatest 0 for the latest one, 1 for the one before, and so on
     */
    void sendCertificateRequest(int clientIndex, SimNode node, Step.Rights kind, int offsetFromLatest) {
        Client client = clients.get(clientIndex);
        boolean certificateExists = kind == Step.Rights.GRANT || offsetFromLatest < certificates.size();
        if (client.busy || !node.isUp() || !certificateExists) {
            return;
        }
        String value = nextValue();
        String id = requestId(value);
        if (kind == Step.Rights.GRANT) {
            mutate(client, node, new Mutation("rbac-grant", value, JsonNull.INSTANCE, SimRequests.join(value, id), id));
            return;
        }
        String name = certificates.get(certificates.size() - 1 - offsetFromLatest);
        if (kind == Step.Rights.REVOKE) {
            Command revoke = SimRequests.revokeCertificate(name, id);
            mutate(client, node, new Mutation("rbac-revoke", name, JsonNull.INSTANCE, revoke, id));
        } else {
            JsonObject details = JsonObjects.of("principal", name);
            String key = "k" + offsetFromLatest;
            Command write = SimRequests.writeByCertificate(name, key, value, id);
            mutate(client, node, new Mutation("write", key, new JsonPrimitive(value), write, id, details));
        }
    }

    /**
     * Creates, renews or reads a lease.
     *
     * @param offsetFromLatest 0 for the latest one, 1 for the one before, and so on
     */
    void sendLeaseRequest(int clientIndex, SimNode node, Step.Leases kind, int offsetFromLatest) {
        Client client = clients.get(clientIndex);
        if (client.busy || !node.isUp()) {
            return;
        }
        JsonObject ttl = JsonObjects.of("ttlMs", LEASE_TTL_MS);
        if (kind == Step.Leases.GRANT) {
            String peer = "e" + nextValue();
            String id = requestId(peer);
            Command command = SimRequests.registerPeerWithLease(peer, LEASE_TTL_MS, id);
            mutate(client, node, new Mutation("lease-grant", peer, JsonNull.INSTANCE, command, id, ttl));
        } else if (offsetFromLatest < leases.size()) {
            GrantedLease lease = leases.get(leases.size() - 1 - offsetFromLatest);
            if (kind == Step.Leases.KEEP_ALIVE) {
                keepAlive(client, node, lease, ttl);
            } else {
                readLease(client, node, lease);
            }
        }
    }

    private void keepAlive(Client client, SimNode node, GrantedLease lease, JsonObject ttl) {
        int requestNumber = client.begin("lease-keepalive", lease.key, JsonNull.INSTANCE, null, ttl);
        onResponse(client, requestNumber, node.lessor.keepAlive(lease.id), keepAliveResult -> {
            if (keepAliveResult == SimLessor.KeepAliveResult.YES) {
                client.end(EventType.OK, client.value, new JsonObject());
            } else {
                JsonObject details = JsonObjects.of(
                        "error", keepAliveResult == SimLessor.KeepAliveResult.GONE ? "LEASE_EXPIRED" : "NO_LEADER");
                client.end(EventType.FAIL, client.value, details);
            }
        });
    }

    private void readLease(Client client, SimNode node, GrantedLease lease) {
        int requestNumber = client.begin("lease-read", lease.key, JsonNull.INSTANCE, null);
        onResponse(
                client,
                requestNumber,
                node.lessor.isAlive(lease.id),
                exists -> client.end(EventType.OK, new JsonPrimitive(exists), new JsonObject()));
    }

    void giveUp(int clientIndex) {
        Client client = clients.get(clientIndex);
        if (client.busy) {
            client.requestNumber++;
            client.end(EventType.INFO, client.value, new JsonObject());
        }
    }

    void giveUpAll() {
        for (int i = 0; i < clients.size(); i++) {
            giveUp(i);
        }
    }

    /** Retries the client's oldest mutation with an unknown outcome. */
    void retry(int clientIndex, SimNode node) {
        Client client = clients.get(clientIndex);
        if (!client.busy && node.isUp() && !client.indeterminateMutations.isEmpty()) {
            mutate(client, node, client.indeterminateMutations.removeFirst());
        }
    }

    private String nextValue() {
        return "v" + ++valueCount;
    }

    private static String requestId(String value) {
        return "r-" + value;
    }

    private void mutate(Client client, SimNode node, Mutation mutation) {
        int requestNumber = client.begin(mutation.operationName, mutation.key, mutation.value, mutation);
        onResponse(client, requestNumber, node.propose(mutation.command, DEADLINE_MS), outcome -> {
            if (outcome.hasRejection()) {
                client.end(
                        EventType.FAIL,
                        mutation.value,
                        JsonObjects.of("error", outcome.getRejection().getCode()));
            } else {
                onSuccess(client, mutation, outcome);
            }
        });
    }

    /** Ends the client's request with the response or its failure, unless the client has given up on it. */
    private <T> void onResponse(Client client, int requestNumber, CompletableFuture<T> response, Consumer<T> onResult) {
        var unused = response.whenComplete((result, failure) -> invariants.guard(() -> {
            if (client.requestNumber != requestNumber || !client.busy) {
                return;
            }
            if (failure != null) {
                onFailure(client, SimNode.toRegistryException(failure));
            } else {
                onResult.accept(result);
            }
        }));
    }

    private static void onFailure(Client client, RegistryException failure) {
        JsonObject details = JsonObjects.of("error", failure.code().name());
        boolean hadNoEffect =
                failure.detail().getApplied() == ErrorDetail.Applied.APPLIED_NO || client.pendingMutation == null;
        client.end(hadNoEffect ? EventType.FAIL : EventType.INFO, client.value, details);
    }

    private void onSuccess(Client client, Mutation mutation, CommandOutcome outcome) {
        try {
            Message response = Commands.responsePrototype(mutation.command)
                    .getParserForType()
                    .parseFrom(outcome.getResponse());
            MutationResult result = (MutationResult)
                    response.getField(response.getDescriptorForType().findFieldByName("result"));
            JsonObject details = new JsonObject();
            if (response instanceof ShardMutationResponse shard) {
                details.addProperty("epoch", shard.getShard().getOwnerEpoch());
            } else if (response instanceof PeerMutationResponse peer) {
                leases.add(
                        new GrantedLease(mutation.key, peer.getPeer().getLease().getId()));
            } else if (response instanceof JoinResponse && !certificates.contains(mutation.key)) {
                certificates.add(mutation.key);
            }
            details.addProperty("rev", result.getRevision());
            details.addProperty("changed", result.getChanged());
            if (result.getReplayed()) {
                details.addProperty("replayed", true);
            }
            if (result.getChanged()) {
                invariants.onAcknowledged(result.getRevision(), mutation.requestId);
            }
            client.end(EventType.OK, mutation.value, details);
        } catch (InvalidProtocolBufferException e) {
            throw new BrokenInvariant("failed to parse a response", e);
        }
    }

    private void read(Client client, SimNode node, String key) {
        int requestNumber = client.begin("read", key, JsonNull.INSTANCE, null);
        CompletableFuture<Long> applied = node.leaderReadIndex(DEADLINE_MS).thenCompose(node::whenApplied);
        onResponse(client, requestNumber, applied, index -> completeRead(client, node.state.view(), key));
    }

    private static void completeRead(Client client, StoreView view, String key) {
        JsonObject details = JsonObjects.of("rev", StateMeta.revision(view));
        JsonElement value = JsonNull.INSTANCE;
        QueryResult result =
                Queries.execute(view, GetConfigRequest.newBuilder().setName(key).build());
        if (result instanceof QueryResult.Answered answered
                && answered.response() instanceof GetConfigResponse response) {
            String text = SimRequests.value(response.getConfig().getDocument());
            value = new JsonPrimitive(text);
            client.lastRead.put(key, new LastRead(text, response.getEtag()));
        }
        client.end(EventType.OK, value, details);
    }
}
