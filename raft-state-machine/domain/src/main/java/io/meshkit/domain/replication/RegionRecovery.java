package io.meshkit.domain.replication;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.LeasePauses;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FinishRegionRecoveryRequest;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.Replication;
import io.meshkit.v1.WorkloadCertificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a region between {@code quorum recover --rejoin} and the moment at which it follows the primary again.
 *
 * <p>The recovered records are out of date, including role bindings and revocations. The region therefore starts a
 * backfill, whatever role it had, and refuses its clients until it has also copied the shared credentials. The state is
 * replicated through Raft, so the recovery continues after a restart.
 */
public final class RegionRecovery {
    private RegionRecovery() {}

    static List<CommandHandler<?>> all() {
        return List.of(ReplicationCommandHandler.withoutValidation(
                FinishRegionRecoveryRequest.getDefaultInstance(), (context, request) -> finish(context)));
    }

    /** Makes the recovered quorum wait for the primary. Its counters must already be at the fencing floor. */
    public static @Nullable ErrorDetail begin(CommandContext context, Replication record, String quorumId) {
        Region region = record.getRegionsList().stream()
                .filter(candidate -> candidate.getQuorumId().equals(quorumId))
                .findFirst()
                .orElse(null);
        if (region == null || record.getRegionsCount() == 1) {
            return Errors.precondition(
                    "cannot recover with --rejoin: the backup or data directory dates from when this quorum was not"
                            + " replicating with other regions, so it has no primary to follow",
                    "Recover from data that was saved while replication was set up. Alternatively, recover with"
                            + " --leave-replication, and then run against the primary region: omnirelay mesh"
                            + " replication add REGION --from-context FILE --replace");
        }
        context.region()
                .row(RegionHandlers.newRegionRow(region, record.getScope())
                        .setRole(RegionRole.REGION_ROLE_BACKFILLING)
                        .setRecovering(true));
        context.region().updateFromTopology(new Topology(record));
        // The lost quorum may have been promoted, or may have left, after the source was saved.
        context.region().recordHighestIssued();
        if (record.getCredentialsShared()) {
            CredentialCopies.markMayHaveCopies(context);
        }
        return null;
    }

    private static @Nullable ErrorDetail finish(CommandContext context) {
        RegionRow row = context.region().row();
        if (row.getRecovering() && RegionStates.hasConsistentCopy(row.getRole())) {
            context.region().row(row.toBuilder().clearRecovering());
            if (ReplicatedScope.coversEverything(row.getScope())) {
                // The primary's records name all current holders, so a later failover need not wait for former ones.
                LeasePauses.clear(context);
            }
            context.forceAuditEntry();
        }
        return null;
    }

    /**
     * Returns an error if the region is recovering and must not serve the call, otherwise null. It serves only status
     * and administration RPCs, and only to the other regions and to callers whose access no other region can revoke.
     *
     * @param grants null if the credential is unknown, as one is that was issued after the backup
     */
    public static @Nullable ErrorDetail checkCall(StoreView view, @Nullable Grants grants, RpcRule rule, long nowMs) {
        RegionRow row = RegionStates.row(view);
        boolean isAdministration = rule.kind() == VerbKind.VERB_KIND_NODE || rule.scope() == Scope.SCOPE_ADMIN;
        boolean isServed = isAdministration
                && grants != null
                && !mayBeShared(view, grants.caller())
                && grants.bindingIds(rule, nowMs).stream()
                        .anyMatch(id -> id.startsWith(ReplicatedScope.REGION_BINDING)
                                || !BINDING.isReplicated(row.getScope(), id));
        return isServed || !row.getRecovering() ? null : Topology.recoveringError(row.getName());
    }

    /** Ignores whether sharing is on, because it may have been turned on after the backup. */
    private static boolean mayBeShared(StoreView view, Caller caller) {
        if (caller.credential().getMethod().equals(Caller.MTLS_METHOD)) {
            WorkloadCertificate certificate =
                    CERTIFICATE.get(view, CERTIFICATE.ref(caller.credential().getId()));
            return certificate != null && !certificate.hasMember();
        }
        AccessToken token = AccessResolver.token(view, caller);
        return token != null && CredentialPages.isShareable(token);
    }
}
