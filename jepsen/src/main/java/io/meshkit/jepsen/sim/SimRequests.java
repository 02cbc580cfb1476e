package io.meshkit.jepsen.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.protobuf.util.Durations;
import io.meshkit.domain.Commands;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.AssignShardRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.RevokeCertificatesRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.UpsertShardRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Builds the state machine commands that the clients of the cluster simulation propose, and those
 * that set up its initial records. Reads and writes use config documents with a single field as registers.
 */
final class SimRequests {
    /** The clients' principal, which is an administrator. */
    static final String PRINCIPAL = "client";

    static final String NAMESPACE = "ns";

    static final List<String> PEERS = List.of("p1", "p2", "p3");
    private static final String VALUE_FIELD = "v";
    private static final String JOIN_TOKEN = "j-1";
    private static final String WORKLOAD_ID_PREFIX = "spiffe://sim/workload/w/";
    private static final ByteString DUMMY_HASH = ByteString.copyFrom(new byte[32]);

    private SimRequests() {}

    static Command write(String key, String value, String requestId, String ifMatch) {
        return write(PRINCIPAL, key, value, requestId, ifMatch);
    }

    static Command write(String principal, String key, String value, String requestId, String ifMatch) {
        return command(principal, patch(key, value, ifMatch), requestId);
    }

    private static PatchConfigRequest patch(String key, String value, String ifMatch) {
        return PatchConfigRequest.newBuilder()
                .setName(key)
                .setPatch(Struct.newBuilder()
                        .putFields(
                                VALUE_FIELD,
                                Value.newBuilder().setStringValue(value).build()))
                .setOptions(MutationOptions.newBuilder().setIfMatch(ifMatch))
                .build();
    }

    static Command delete(String key, String requestId) {
        return command(DeleteConfigRequest.newBuilder().setName(key).build(), requestId);
    }

    static Command assign(String shard, String owner, String requestId) {
        return command(
                AssignShardRequest.newBuilder()
                        .setNamespace(NAMESPACE)
                        .setShardId(shard)
                        .setOwnerNodeId(owner)
                        .build(),
                requestId);
    }

    static Command grant(String principal, String role, String requestId) {
        return command(
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId("of-" + principal)
                                .setPrincipal(principal)
                                .setRole(role))
                        .build(),
                requestId);
    }

    static Command revoke(String principal, String requestId) {
        return command(RevokeAccessRequest.newBuilder().setId("of-" + principal).build(), requestId);
    }

    /** Returns a command with which a workload exchanges the join token for a certificate with this name. */
    static Command join(String name, String requestId) {
        return command(
                new Caller(
                        "join/" + JOIN_TOKEN,
                        Credential.newBuilder()
                                .setMethod("join")
                                .setId(JOIN_TOKEN)
                                .build()),
                JoinRequest.newBuilder()
                        .setSpiffeId(WORKLOAD_ID_PREFIX + name)
                        .setSerial(serial(name))
                        .setPublicKeySha256(DUMMY_HASH)
                        .build(),
                requestId);
    }

    static Command revokeCertificate(String name, String requestId) {
        return command(
                RevokeCertificatesRequest.newBuilder().setSerial(serial(name)).build(), requestId);
    }

    /** Returns a write that is authenticated by the named certificate. */
    static Command writeByCertificate(String name, String key, String value, String requestId) {
        return command(
                new Caller(
                        WORKLOAD_ID_PREFIX + name,
                        Credential.newBuilder()
                                .setMethod("mtls")
                                .setId(serial(name))
                                .addGroups(WORKLOAD_ID_PREFIX + "*")
                                .build()),
                patch(key, value, ""),
                requestId);
    }

    /** Derives a serial number of 16 hexadecimal digits from a name that is one letter and a number, such as v12. */
    private static String serial(String name) {
        return String.format(Locale.ROOT, "1%015x", Long.parseLong(name.substring(1)));
    }

    static Command registerPeerWithLease(String peer, long ttlMs, String requestId) {
        return command(
                RegisterPeerRequest.newBuilder()
                        .setPeer(Peer.newBuilder().setId(peer))
                        .setLeaseTtl(Durations.fromMillis(ttlMs))
                        .build(),
                requestId);
    }

    /** Returns the commands that enable all features and create the initial peers, shards, bindings and join token. */
    static List<Command> setup(int shards) {
        List<Command> commands = new ArrayList<>();
        // Raise the feature level (the quorum-wide version of behaviour) to the newest, as the leader would.
        commands.add(Commands.withRequestId(
                Commands.wrapAsSystem(
                        RaiseFeatureLevelRequest.newBuilder()
                                .setLevel(FeatureLevel.NEWEST)
                                .build(),
                        "meshkit:upkeep"),
                "setup-level"));
        TransactRequest.Builder transaction = TransactRequest.newBuilder();
        for (String peer : PEERS) {
            transaction
                    .addOperationsBuilder()
                    .getRegisterPeerBuilder()
                    .setPeer(Peer.newBuilder().setId(peer));
        }
        commands.add(command(transaction.build(), "setup-peers"));
        for (int i = 0; i < shards; i++) {
            commands.add(command(
                    UpsertShardRequest.newBuilder()
                            .setShard(Shard.newBuilder()
                                    .setNamespace(NAMESPACE)
                                    .setShardId("s" + i)
                                    .setStrategyId("rendezvous"))
                            .build(),
                    "setup-s" + i));
        }
        commands.add(grant(PRINCIPAL, "mesh.admin", "setup-access"));
        commands.add(command(
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId("of-workloads")
                                .setGroup(WORKLOAD_ID_PREFIX + "*")
                                .setRole("mesh.operate"))
                        .build(),
                "setup-workloads"));
        commands.add(command(
                IssueJoinTokenRequest.newBuilder()
                        .setSpiffeId(WORKLOAD_ID_PREFIX + "*")
                        .setRole("w")
                        .setUsesMax(DomainLimits.JOIN_TOKEN_USES_MAX)
                        .setTtl(Durations.fromDays(1))
                        .setTokenId(JOIN_TOKEN)
                        .setSecretSha256(DUMMY_HASH)
                        .build(),
                "setup-joining"));
        return commands;
    }

    /** Returns the register's value in a document. */
    static String value(Struct document) {
        return document.getFieldsOrDefault(VALUE_FIELD, Value.getDefaultInstance())
                .getStringValue();
    }

    static Command command(Message request, String requestId) {
        return command(PRINCIPAL, request, requestId);
    }

    private static Command command(String principal, Message request, String requestId) {
        Credential credential = Credential.newBuilder().setMethod("simulated").build();
        return command(new Caller(principal, credential), request, requestId);
    }

    private static Command command(Caller caller, Message request, String requestId) {
        return Commands.withPayloadHash(Commands.withRequestId(Commands.wrap(request, caller), requestId));
    }
}
