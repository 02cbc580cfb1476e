package io.meshkit.domain.replication;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.TokenKind.TOKEN;
import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;
import static io.meshkit.domain.bootstrap.RevocationKind.REVOCATION;

import com.google.protobuf.Message;
import io.meshkit.domain.access.BindingKind;
import io.meshkit.domain.access.ExternalNames;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Errors;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.PreflightCheck;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One of the checks before a failover between regions: it lists the principals whose tokens or certificates the new
 * primary will not accept. Credentials are valid only in the region that issued them, unless sharing is turned on. A planned
 * failover is refused then. For a forced one the check only warns, because the primary may be gone.
 *
 * @param target the region that is to become the primary
 */
record CredentialCheck(CommandContext context, Topology topology, String target) {
    /** Checks a planned failover. Runs in the current primary, which stores the credentials that it issued. */
    PreflightCheck checkPlannedFailover() {
        SortedSet<String> losingAccess = new TreeSet<>();
        for (AccessToken token : readableRecords(TOKEN)) {
            // Issued tokens expire and can be shared. The others come from a node's access file (a local file of static
            // tokens).
            boolean isValidOnlyHere = CredentialPages.isShareable(token)
                    ? !areCredentialsShared() && Times.unixMs(token.getExpiresAt()) > context.timeMs()
                    : dependsOnAccessFile(token.getPrincipal());
            if (isValidOnlyHere) {
                losingAccess.add(token.getPrincipal());
            }
        }
        if (!areCredentialsShared()) {
            readableRecords(CERTIFICATE).stream()
                    .filter(credential -> !credential.hasMember()
                            && Times.unixMs(credential.getExpiresAt()) > context.timeMs()
                            && REVOCATION.findRevocation(context.view(), credential) == null)
                    .forEach(credential -> losingAccess.add(credential.getSpiffeId()));
        }
        return result(losingAccess, "will lose access");
    }

    /**
     * Checks a forced failover. Runs in the target, which lacks the primary's credentials and so infers the affected
     * principals from the role bindings.
     */
    PreflightCheck checkForcedFailover() {
        SortedSet<String> losingAccess = new TreeSet<>();
        if (areCredentialsShared()) {
            return result(losingAccess, "");
        }
        // If bindings are not replicated, the principals cannot be listed here.
        if (!BINDING.isReplicatedByDefault(topology.record().getScope())) {
            return warning("all clients that use a token or a workload certificate of " + topology.primary()
                    + " will lose access");
        }
        for (Binding binding : readableRecords(BINDING)) {
            String subject = binding.hasPrincipal() ? binding.getPrincipal() : binding.getGroup();
            if (isReplicatedUserBinding(binding.getId()) && mayBeIssuedByPrimary(subject)) {
                losingAccess.add(subject);
            }
        }
        return result(losingAccess, "will lose access if " + topology.primary() + " issued their credentials");
    }

    /**
     * Returns true if the subject's credential may come from the primary. This excludes JWT subjects, the SPIFFE ids of
     * other quorums, and the primary's operator ids.
     */
    private boolean mayBeIssuedByPrimary(String subject) {
        String primaryIdPrefix =
                "spiffe://" + topology.region(topology.primary()).orElseThrow().getQuorumId() + "/";
        return subject.startsWith("spiffe://")
                ? subject.startsWith(primaryIdPrefix) && !subject.startsWith(primaryIdPrefix + "operator/")
                : !subject.startsWith("jwt:") && !subject.startsWith(ExternalNames.NAMED_ISSUER_PREFIX);
    }

    /**
     * Returns true if a principal relies on a token from a node's access file (never shared) and has a replicated role
     * binding. A principal with a SPIFFE id does not, because it also has a client certificate.
     */
    private boolean dependsOnAccessFile(String principal) {
        if (principal.startsWith("spiffe://")) {
            return false;
        }
        return IndexScans.names(context.view(), BindingKind.byPrincipalPrefix(principal)).stream()
                .anyMatch(this::isReplicatedUserBinding);
    }

    /** Returns true if the role binding is replicated, and is not one that lets the regions read from each other. */
    private boolean isReplicatedUserBinding(String binding) {
        return context.region().isRecordReplicated(BINDING.ref(binding))
                && !binding.startsWith(ReplicatedScope.REGION_BINDING);
    }

    private boolean areCredentialsShared() {
        return topology.record().getCredentialsShared();
    }

    private <T extends Message> List<T> readableRecords(RecordKind<T> kind) {
        return CredentialCopies.findFirst(
                context.view(),
                kind,
                credential -> context.canRead(kind.refOf(credential), credential),
                Integer.MAX_VALUE);
    }

    private PreflightCheck result(SortedSet<String> losingAccess, String consequence) {
        if (!losingAccess.isEmpty()) {
            return warning("these principals " + consequence + ": " + Errors.listSome(losingAccess));
        }
        return passedCheck(
                        areCredentialsShared()
                                ? "tokens and workload certificates are valid in all regions"
                                : "found no principal that depends on a credential of " + topology.primary())
                .build();
    }

    /** Turns the warning of a lockout into a failed check. */
    static PreflightCheck asFailure(PreflightCheck warning) {
        return warning.toBuilder()
                .setPassed(false)
                .clearWarning()
                .setHint(warning.getHint() + ". To fail over anyway, add --allow-lockout.")
                .build();
    }

    private PreflightCheck warning(String finding) {
        String remedy = areCredentialsShared()
                ? "Tokens from an access file are not shared. To replace them, run:"
                        + " omnirelay mesh access tokens create PRINCIPAL"
                : "Issue credentials in " + target + ", or share them between all regions while the primary is running:"
                        + " omnirelay mesh replication share-credentials";
        return passedCheck(finding).setWarning(true).setHint(remedy).build();
    }

    private static PreflightCheck.Builder passedCheck(String finding) {
        return PreflightCheck.newBuilder()
                .setName("credentials")
                .setPassed(true)
                .setFound(finding);
    }
}
