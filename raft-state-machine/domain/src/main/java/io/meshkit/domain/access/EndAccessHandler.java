package io.meshkit.domain.access;

import static io.meshkit.domain.access.AccessEndKind.ACCESS_END;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.RegionContext;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.EndAccessResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordChange;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Handles EndAccess. It only writes the {@link AccessEndKind record of the end}, from which all revocations follow. */
final class EndAccessHandler extends AbstractCommandHandler<EndAccessRequest> {
    private static final String OVERRIDE_FIELD = "allowUnknownSubject";

    EndAccessHandler() {
        super(EndAccessRequest.getDefaultInstance(), EndAccessResponse.getDefaultInstance());
    }

    @Override
    public void check(EndAccessRequest request, Check check) {
        AccessChecks.checkPrincipal("principal", request.getPrincipal(), check);
        check.that(
                Etags.withoutPreconditions(request.getOptions()).equals(request.getOptions()),
                "options.ifMatch",
                "ending access cannot have a precondition",
                "Omit it.");
    }

    @Override
    public HandlerReply decide(CommandContext context, EndAccessRequest request) {
        String principal = request.getPrincipal();
        StoreView view = context.view();
        RegionContext region = context.region();
        RecordRef<AccessEnd> ref = ACCESS_END.ref(principal);
        AccessEnd earlier = ACCESS_END.get(view, ref);
        boolean hasSignedIn = SeenCallers.find(view, principal) != null;
        boolean hasCredential = hasSignedIn
                || !TokenKind.ofPrincipal(view, principal).isEmpty()
                || IndexScans.count(view, CertificateKind.bySpiffePrefix(principal)) > 0;
        // A follower does not know the credentials of the primary, to which it sends the caller.
        ErrorDetail refusal = region.isReplicated() ? region.checkMayWrite() : null;
        if (refusal == null) {
            refusal = checkNotALink(view, principal);
        }
        if (refusal == null) {
            refusal = checkName(context, request, hasCredential, earlier != null);
        }
        if (refusal != null) {
            return new HandlerReply.Rejected(refusal);
        }
        AccessEnd end = AccessEnd.newBuilder()
                .setPrincipal(principal)
                .setEndedAt(context.time())
                .setRevision(context.modRevision())
                .setBlocked(hasSignedIn || principal.contains(":"))
                .build();
        // No policy may delay this.
        context.runUnchecked(() -> {
            if (earlier == null) {
                context.create(ref, end);
            } else {
                context.change(ref, earlier, end);
            }
        });
        return HandlerReply.Accepted.atCurrentRevision(
                EndAccessResponse.newBuilder()
                        .setAccessEnd(Objects.requireNonNull(ACCESS_END.get(view, ref)))
                        .setReplicationSequence(
                                region.isReplicated()
                                        ? region.row().getPosition().getSequence() + 1
                                        : 0)
                        .setBindingsRevoked(
                                count(context, change -> change.getBefore().hasBinding()))
                        .setTokensRevoked(
                                count(context, change -> change.getBefore().hasToken()))
                        .setCertificatesRevoked(
                                count(context, change -> change.getAfter().hasRevocation())),
                context);
    }

    /** A region without its link would receive no further change, and so no later end of access either. */
    private static @Nullable ErrorDetail checkNotALink(StoreView view, String principal) {
        return Topology.of(view).record().getRegionsList().stream()
                .filter(region -> region.getPrincipal().equals(principal))
                .findFirst()
                .map(region -> Errors.precondition(
                        "no access was ended, because region " + region.getName() + " replicates as " + principal,
                        "To take a follower region out, run: omnirelay mesh replication remove REGION"))
                .orElse(null);
    }

    /** Ending the access of a wrong name would report success, and leave the person's access in place. */
    private static @Nullable ErrorDetail checkName(
            CommandContext context, EndAccessRequest request, boolean hasCredential, boolean hasEndedBefore) {
        String name = request.getPrincipal();
        String owner = SeenCallers.ownerOfDisplayName(context.view(), name);
        if (owner != null && !(hasCredential && request.getAllowUnknownSubject())) {
            return Errors.ofField(
                    ErrorCode.NOT_FOUND,
                    OVERRIDE_FIELD,
                    "no access was ended, because " + name + " is the display name of " + owner,
                    "Specify that principal instead."
                            + (hasCredential
                                    ? " To end the access of exactly this name, add --allow-unknown-subject."
                                    : ""));
        }
        // An administrator may have bound a role to an e-mail address by mistake.
        boolean isKnown = hasCredential
                || hasEndedBefore
                || (!name.contains("@")
                        && !Blocks.bindingsOf(context.view(), name).isEmpty());
        // Only an issuer or another region can have a credential that this region does not know.
        boolean mayExist = name.contains(":") || context.region().isReplicated();
        return isKnown || (mayExist && request.getAllowUnknownSubject())
                ? null
                : Errors.ofField(
                        ErrorCode.NOT_FOUND,
                        OVERRIDE_FIELD,
                        "no access was ended, because the registry knows no caller named " + name,
                        "A person from an issuer is jwt.NAME:SUBJECT or jwt:SUBJECT, and a workload is its full SPIFFE"
                                + " id. The output of omnirelay mesh audit list shows each principal after its display name."
                                + (mayExist
                                        ? " To end the access of exactly this name, add --allow-unknown-subject."
                                        : ""));
    }

    private static int count(CommandContext context, Predicate<RecordChange> condition) {
        return (int) context.changes().stream().filter(condition).count();
    }
}
