package io.omnirelay.cli.probe;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.RegistryServices;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.options.Annotations;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.options.VerbRule;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.GetCertificateRequest;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetQuorumStatusRequest;
import io.meshkit.v1.GetRebalancePlanRequest;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.SimulateShardsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Builds the probes of the {@code omnirelay probe} agent that call every read and watch RPC that the {@code mesh.read}
 * permission allows. The RPCs are found through their proto annotations ({@code VerbRule}; "verb" means RPC), so a new
 * one is probed automatically.
 */
final class ReadRpcProbes {
    /** RPCs that are skipped by default, because they read all records. */
    private static final String EXPENSIVE_RPCS = "HashReplicatedRecords,VerifyReplication";

    /** The RPCs that other regions may call, but not every reader. */
    private static final Set<String> REGION_RPCS =
            Set.of("ListSharedCredentials", "ListPurgedContent", "ListReleaseReports");

    private static final String NONEXISTENT_NAME = "meshkit-probe-absent";
    private static final List<String> NAME_FIELDS =
            List.of("id", "name", "namespace", "shard_id", "node_id", "peer_id", "scope");

    /** Errors that describe the state, such as "there is no replication", and so show that the RPC works. */
    private static final Set<ErrorCode> EXPECTED_ERRORS =
            Set.of(ErrorCode.NOT_FOUND, ErrorCode.PRECONDITION_FAILED, ErrorCode.COMPACTED);

    private record Rpc(MethodDescriptor<Message, Message> method, VerbRule rule, Message emptyRequest) {
        @SuppressWarnings("unchecked") // Generated methods carry messages.
        static Rpc of(MethodDescriptor<?, ?> method) {
            var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
            var request = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
            return new Rpc(
                    (MethodDescriptor<Message, Message>) method,
                    schema.getMethodDescriptor().getOptions().getExtension(Annotations.rule),
                    Objects.requireNonNull(request.getMessagePrototype()));
        }

        String name() {
            return String.valueOf(method.getBareMethodName());
        }
    }

    private ReadRpcProbes() {}

    static Probe createReadProbe(MeshKitClient client, CallSettings settings, ProbeParams params) {
        List<Rpc> rpcs = selectRpcs(params, VerbKind.VERB_KIND_READ, VerbKind.VERB_KIND_NODE);
        return () -> {
            long revision = client.call(
                            QuorumServiceGrpc.getGetQuorumStatusMethod(),
                            GetQuorumStatusRequest.getDefaultInstance(),
                            settings)
                    .getRevision();
            List<String> failures = new ArrayList<>();
            for (Rpc rpc : rpcs) {
                try {
                    client.call(rpc.method(), minimalRequest(rpc, revision), settings);
                } catch (RegistryException e) {
                    if (!EXPECTED_ERRORS.contains(e.code())) {
                        failures.add(rpc.name() + ": " + e.getMessage());
                    }
                    // The node is unavailable, so the remaining RPCs would fail too.
                    if (e.code().retryable()) {
                        break;
                    }
                }
            }
            return Probe.Outcome.of(
                    failures.isEmpty(),
                    failures.isEmpty() ? rpcs.size() + " RPCs answer" : String.join("; ", failures));
        };
    }

    static Probe createWatchProbe(MeshKitClient client, String node, ProbeParams params) {
        List<Rpc> rpcs = selectRpcs(params, VerbKind.VERB_KIND_WATCH);
        return () -> {
            for (Rpc rpc : rpcs) {
                try (NodeWatch watch = new NodeWatch(client, node, rpc.emptyRequest())) {
                    watch.awaitOpened();
                } catch (RegistryException e) {
                    return Probe.Outcome.of(false, rpc.name() + ": " + e.getMessage());
                }
            }
            return Probe.Outcome.of(true, rpcs.size() + " streams open");
        };
    }

    private static List<Rpc> selectRpcs(ProbeParams params, VerbKind... kinds) {
        List<String> skippedRpcs = List.of(params.text("skip", EXPENSIVE_RPCS).split("[ ,]+", -1));
        return RegistryServices.ALL.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(Rpc::of)
                .filter(rpc -> List.of(kinds).contains(rpc.rule().getKind())
                        && rpc.rule().getScopeValue() <= Scope.SCOPE_READ_VALUE
                        && !REGION_RPCS.contains(rpc.name())
                        && !skippedRpcs.contains(rpc.name()))
                .toList();
    }

    /** Returns a valid request for a single row, or for a record that does not exist. */
    private static Message minimalRequest(Rpc rpc, long revision) {
        Message.Builder request = rpc.emptyRequest().toBuilder();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (NAME_FIELDS.contains(field.getName()) && request.getField(field) instanceof String) {
                request.setField(field, NONEXISTENT_NAME);
            } else if (field.getName().equals("page")) {
                request.setField(field, PageRequest.newBuilder().setSize(1).build());
            }
        }
        switch (request) {
            case SimulateShardsRequest.Builder simulate ->
                simulate.addNodesBuilder().setNodeId(NONEXISTENT_NAME);
            case DiffShardsRequest.Builder diff -> diff.setFromVersion(revision);
            case GetAuditEntryRequest.Builder entry -> entry.setRevision(Math.max(1, revision));
            case GetConfigVersionRequest.Builder version -> version.setRevision(1);
            case ListAuditRequest.Builder audit -> audit.clearName();
            case ListAuditHeadsRequest.Builder heads -> heads.clearName();
            case GetCertificateRequest.Builder certificate -> certificate.setSerial("1");
            case GetRebalancePlanRequest.Builder plan -> plan.setId(NONEXISTENT_NAME + ".1");
            case ListLeasesRequest.Builder leases -> leases.addIds(1);
            case CanIRequest.Builder question -> question.clear().setVerb("ListPeers");
            default -> {}
        }
        return request.build();
    }
}
