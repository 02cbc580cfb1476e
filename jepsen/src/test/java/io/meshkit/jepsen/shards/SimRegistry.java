package io.meshkit.jepsen.shards;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.Queries;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.peers.PeerKind;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rebalance.Rebalancing;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.MoveShardsRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.SettleLeasesRequest;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The real state machine and the real rebalancing decisions, in virtual time. An election loses only the leader's memory. */
final class SimRegistry implements AutoCloseable {
    private static final long START_MS = 1_700_000_000_000L;
    private static final long REACTION_MS = 20;
    private static final long RECHECK_MS = 10_000;
    private static final long RETRY_MS = 1_000;
    private static final long LEASE_CHECK_MS = 250;

    private final VirtualTime time;
    private final MemoryStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final RegistryStateMachine machine = new RegistryStateMachine();
    private final Map<Long, Long> expiresAtMs = new TreeMap<>();
    private final Map<String, Namespace> namespaces = new TreeMap<>();
    final List<Consumer<Shard>> watchers = new CopyOnWriteArrayList<>();
    long entryCount;
    private long term = 1;

    /** When the last election has ended or will end; 0 if there has been none. */
    long electionEndMs;

    /** How often a shard that had an owner has got another. */
    int moveCount;

    /** The reasons that the audit history gives for changes of owners. */
    final Set<String> moveReasons = new LinkedHashSet<>();

    private static final class Namespace {
        long unevenSinceMs;
        long checkAtMs = Long.MAX_VALUE;
        RebalanceStatus status = RebalanceStatus.getDefaultInstance();
    }

    SimRegistry(VirtualTime time, int featureLevel) {
        this.time = time;
        raiseLevel(featureLevel);
        expireLeases();
    }

    void raiseLevel(int featureLevel) {
        apply(Commands.wrapAsSystem(
                RaiseFeatureLevelRequest.newBuilder()
                        .setLevel(featureLevel)
                        .setVersion("9.9")
                        .build(),
                "meshkit:upkeep"));
    }

    /** Nothing happens until the next leader is elected, which gives every lease its whole TTL. */
    void loseLeader(long ms) {
        electionEndMs = Math.max(electionEndMs, time.ms() + ms);
        time.afterMs(ms, () -> {
            term++;
            List.copyOf(expiresAtMs.keySet()).forEach(this::renew);
            namespaces.values().forEach(namespace -> namespace.unevenSinceMs = 0);
        });
    }

    boolean hasLeader() {
        return time.ms() > electionEndMs || electionEndMs == 0;
    }

    /** Answers a call. Throws {@link RegistryException} if the registry refuses it. */
    Message call(Message request) {
        if (request instanceof KeepAliveRequest keepAlive) {
            KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
            keepAlive
                    .getIdsList()
                    .forEach(id -> response.addLeasesBuilder()
                            .setId(id)
                            .setState(renew(id) ? LeaseState.LEASE_STATE_ALIVE : LeaseState.LEASE_STATE_ENDED));
            return response.build();
        }
        if (!request.getDescriptorForType().getName().startsWith("List")) {
            return apply(Commands.wrap(request, "alice"));
        }
        return ((QueryResult.Answered) Queries.execute(store, request)).response();
    }

    boolean renew(long leaseId) {
        LeaseRow lease = LeaseRows.get(store, leaseId);
        if (lease != null) {
            expiresAtMs.put(leaseId, time.ms() + lease.getTtlMs());
        }
        return lease != null;
    }

    private Message apply(Command command) {
        Command identified =
                Commands.requestId(command).isEmpty() ? Commands.withRequestId(command, "r-" + entryCount) : command;
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(START_MS + time.ms())
                .addCommands(identified)
                .build();
        var applied = machine.apply(store, entry, new LogPosition(term, ++entryCount));
        store.write(applied.batch());
        applied.entries().forEach(audited -> audited.getChangesList().forEach(change -> publish(audited, change)));
        if (!applied.entries().isEmpty()) {
            namespaces.keySet().forEach(name -> checkWithin(name, REACTION_MS));
        }
        CommandOutcome outcome = applied.outcomes().getFirst();
        if (outcome.hasRejection()) {
            throw new RegistryException(outcome.getRejection());
        }
        try {
            return Commands.responsePrototype(command).getParserForType().parseFrom(outcome.getResponse());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private void publish(AuditEntry entry, RecordChange change) {
        if (change.getAfter().hasWorker() && !change.hasBefore()) {
            renew(change.getAfter().getWorker().getLease().getId());
        }
        if (change.getAfter().hasShard()) {
            Shard shard = change.getAfter().getShard();
            String formerOwner = change.getBefore().getShard().getOwnerNodeId();
            moveCount += formerOwner.isEmpty() || formerOwner.equals(shard.getOwnerNodeId()) ? 0 : 1;
            if (!formerOwner.equals(shard.getOwnerNodeId())) {
                if (entry.getReason().isEmpty()) {
                    throw new AssertionError("the history does not say why a shard has moved: " + entry);
                }
                moveReasons.add(entry.getReason());
            }
            namespaces.computeIfAbsent(shard.getNamespace(), _ -> new Namespace());
            watchers.forEach(watcher -> watcher.accept(shard));
        }
    }

    private void expireLeases() {
        time.afterMs(LEASE_CHECK_MS, this::expireLeases);
        if (!hasLeader()) {
            return;
        }
        SettleLeasesRequest.Builder expiries = SettleLeasesRequest.newBuilder().setTerm(term);
        expiresAtMs.forEach((id, atMs) -> {
            LeaseRow lease = atMs <= time.ms() ? LeaseRows.get(store, id) : null;
            if (lease != null) {
                expiries.addStepsBuilder()
                        .setKind(LeaseStep.Kind.EXPIRE)
                        .setLeaseId(id)
                        .setGeneration(lease.getGeneration());
            }
        });
        expiresAtMs.values().removeIf(atMs -> atMs <= time.ms());
        if (expiries.getStepsCount() > 0) {
            apply(Commands.wrapAsSystem(expiries.build(), "meshkit:lessor"));
        }
    }

    private void checkWithin(String name, long delayMs) {
        Namespace namespace = namespaces.get(name);
        long atMs = time.ms() + delayMs;
        if (atMs < namespace.checkAtMs) {
            namespace.checkAtMs = atMs;
            time.afterMs(delayMs, () -> {
                if (namespace.checkAtMs == atMs) {
                    rebalance(name, namespace);
                }
            });
        }
    }

    private void rebalance(String name, Namespace namespace) {
        namespace.checkAtMs = Long.MAX_VALUE;
        if (!hasLeader()) {
            checkWithin(name, LEASE_CHECK_MS);
            return;
        }
        long nowMs = START_MS + time.ms();
        Rebalancing.NextAction next = Rebalancing.next(store, name, nowMs, namespace.unevenSinceMs);
        namespace.unevenSinceMs = next.unevenSinceMs();
        namespace.status = next.status();
        for (Message proposal : next.proposals()) {
            Message request = proposal instanceof MoveShardsRequest move
                    ? move.toBuilder().setTerm(term).build()
                    : proposal;
            apply(Commands.wrapAsSystem(request, Rebalancing.PRINCIPAL));
        }
        checkWithin(
                name, next.proposals().isEmpty() ? Math.clamp(next.recheckAtMs() - nowMs, 1, RECHECK_MS) : RETRY_MS);
    }

    /** Returns the status that the leader last computed, from which its metrics come. */
    RebalanceStatus status(String namespace) {
        return namespaces.get(namespace).status;
    }

    List<Shard> shards(String namespace) {
        List<Shard> shards = new ArrayList<>();
        ShardKind.SHARD.forEach(store, ShardKind.namespacePrefix(namespace), Integer.MAX_VALUE, shards::add);
        return shards;
    }

    Peer peer(String id) {
        return PeerKind.PEER.get(store, PeerKind.PEER.ref(id));
    }

    @Override
    public void close() {
        store.close();
    }
}
