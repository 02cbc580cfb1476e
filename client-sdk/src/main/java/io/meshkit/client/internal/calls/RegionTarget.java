package io.meshkit.client.internal.calls;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.options.VerbKind;
import io.meshkit.v1.AuthorityServiceGrpc;
import io.meshkit.v1.ExperimentServiceGrpc;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ProbeServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.meshkit.v1.RevokeAccessRequest;
import io.meshkit.v1.ScrubServiceGrpc;
import io.meshkit.v1.SettingsServiceGrpc;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.meshkit.v1.TransactionServiceGrpc;
import io.meshkit.v1.TransportServiceGrpc;
import io.meshkit.v1.WatchRequest;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Determines to which region the client first sends an RPC, when the whole registry is replicated across regions. The
 * home region is the quorum of the client's configured endpoints, and the primary region is the one that accepts
 * writes.
 */
public enum RegionTarget {
    /** The RPC concerns state that is not replicated, such as tokens or members, so it goes to the home region. */
    HOME,
    /** The RPC reads replicated records, so any region can serve it. */
    ANY,
    /** The RPC changes replicated records or concerns their leases, so only the primary can serve it. */
    PRIMARY;

    private static final Set<String> HOME_SERVICES = Set.of(
            QuorumServiceGrpc.SERVICE_NAME,
            AuthorityServiceGrpc.SERVICE_NAME,
            TransportServiceGrpc.SERVICE_NAME,
            SettingsServiceGrpc.SERVICE_NAME,
            ScrubServiceGrpc.SERVICE_NAME,
            SnapshotServiceGrpc.SERVICE_NAME,
            ProbeServiceGrpc.SERVICE_NAME,
            ExperimentServiceGrpc.SERVICE_NAME,
            ReplicationServiceGrpc.SERVICE_NAME);
    private static final Set<String> PRIMARY_SERVICES =
            Set.of(LeaseServiceGrpc.SERVICE_NAME, TransactionServiceGrpc.SERVICE_NAME);
    private static final Pattern HOME_RPCS = Pattern.compile(
            "Token|Certificate|Approval"
                    + "|/(Join|ApproveMutation|RejectMutation|GetServiceStatus|ReportConfig|GetConfigStatus|ListReleaseReports)$");
    private static final Set<String> HOME_KINDS =
            Set.of("token", "join_token", "certificate", "revocation", "member", "approval", "experiment");

    static RegionTarget forRpc(MethodDescriptor<?, ?> method, VerbKind kind) {
        String service = String.valueOf(method.getServiceName());
        if (HOME_SERVICES.contains(service)
                || HOME_RPCS.matcher(method.getFullMethodName()).find()) {
            return HOME;
        }
        return kind == VerbKind.VERB_KIND_MUTATION || PRIMARY_SERVICES.contains(service) ? PRIMARY : ANY;
    }

    /**
     * Refines the target by the request's content: returns {@link #HOME} if the request is specific to the home region,
     * and otherwise this value.
     */
    public RegionTarget narrowedBy(Message request) {
        if (request instanceof WatchRequest watch) {
            // The "replicated" filter selects what one region replicates to the others, so such a watch must stay in
            // that region.
            return watch.hasReplicated() || (watch.getKindsCount() > 0 && HOME_KINDS.containsAll(watch.getKindsList()))
                    ? HOME
                    : this;
        }
        // Bindings (access grants) whose id starts with "local." are not replicated.
        return bindingIdOf(request).startsWith("local.") ? HOME : this;
    }

    private static String bindingIdOf(Message request) {
        if (request instanceof GrantAccessRequest grant) {
            return grant.getBinding().getId();
        }
        if (request instanceof RevokeAccessRequest revoke) {
            return revoke.getId();
        }
        return request instanceof GetBindingRequest get ? get.getId() : "";
    }
}
