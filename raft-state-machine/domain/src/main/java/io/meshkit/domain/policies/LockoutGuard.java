package io.meshkit.domain.policies;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.access.AdminAccess;
import io.meshkit.domain.access.Administrator;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.Policies;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a change after which nobody could administer the registry, at once or within a week. It compares the states
 * before and after the command, so it covers every RPC. Only administrators who can authenticate count, and one of them
 * must be able to get the approvals with which the policies can be removed.
 */
public final class LockoutGuard implements CommandContext.Guard {
    /** An operator needs time to renew a credential. */
    private static final long MIN_REMAINING_MS = 7L * 24 * 3_600_000;

    private static final Policies.Subject NO_RECORD = new Policies.Subject("", "", "");

    @Override
    public @Nullable ErrorDetail check(CommandContext context) {
        if (!context.changesAccess()
                || context.caller().isSystem()
                || context.featureLevel() < FeatureLevel.ACCESS_GUARDS) {
            return null;
        }
        FieldDescriptor override = overrideOf(context.command());
        if (override == null || (Boolean) context.command().getField(override)) {
            return null;
        }
        StoreView before = context.viewBeforeChanges();
        Finding finding = findCutLink(context);
        if (finding == null && context.changes().stream().anyMatch(change -> mayLockOut(before, change))) {
            finding = compare(context, before, context.view());
        }
        return finding == null
                ? null
                : Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        override.getJsonName(),
                        "after this change, " + finding.problem(),
                        finding.remedy() + " To proceed anyway, add " + optionOf(context.command()) + ", or set "
                                + override.getJsonName() + ".");
    }

    private record Finding(String problem, String remedy) {}

    /** Every RPC that can take an administrator's rights away has one of these fields. */
    private static @Nullable FieldDescriptor overrideOf(Message request) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("allow_lockout");
        return field == null ? request.getDescriptorForType().findFieldByName("force") : field;
    }

    private static String optionOf(Message request) {
        return request.getDescriptorForType().findFieldByName("allow_lockout") == null ? "--force" : "--allow-lockout";
    }

    /** A region that cannot read the primary receives no revocation, so nobody would administer its access. */
    private static @Nullable Finding findCutLink(CommandContext context) {
        return context.changes().stream()
                .filter(change ->
                        change.getBefore().hasBinding() && change.getName().startsWith(ReplicatedScope.REGION_BINDING))
                .map(change -> change.getName().substring(ReplicatedScope.REGION_BINDING.length()))
                .filter(region -> Topology.of(context.view()).region(region).isPresent())
                .findFirst()
                .map(region -> new Finding(
                        "region " + region + " might no longer replicate, because its link needs this binding",
                        "To take a follower region out, run omnirelay mesh replication remove REGION."))
                .orElse(null);
    }

    private static boolean mayLockOut(StoreView before, RecordChange change) {
        RegistryRecord after = change.getAfter();
        return after.hasAccessEnd()
                || after.hasRevocation()
                || after.getBinding().getBlocked()
                || after.getActionPolicy().getRequiredApprovals() > 0
                || AdminAccess.mayDependOn(before, change.getBefore());
    }

    private static @Nullable Finding compare(CommandContext context, StoreView before, StoreView after) {
        if (!AdminAccess.isBound(after) && AdminAccess.isBound(before)) {
            return new Finding(
                    "no binding would grant administrator access",
                    "Grant mesh.admin to another principal first, in a binding without limits or an expiry time.");
        }
        long horizonMs = context.timeMs() + MIN_REMAINING_MS;
        List<Administrator> earlier = Administrator.findAll(before, context.timeMs(), context.caller());
        List<Administrator> remaining = Administrator.findAll(after, context.timeMs(), context.caller());
        long untilMs = lastMoment(remaining, horizonMs, _ -> true);
        if (untilMs < lastMoment(earlier, horizonMs, _ -> true)) {
            return new Finding(
                    "no administrator would have a valid credential" + describeTime(untilMs),
                    "First issue an administrator token that is valid for more than a week. An administrator with a"
                            + " JWT or a certificate counts for 30 days after using it.");
        }
        if (context.region().isReplicated() && losesOtherRegions(context, before, after)) {
            return new Finding(
                    "no administrator would be known who can authenticate in the other regions",
                    "First bind mesh.admin to a principal with a JWT or a certificate, and have it call the primary.");
        }
        untilMs = lastMoment(remaining, horizonMs, canRemovePolicies(after));
        return untilMs < lastMoment(earlier, horizonMs, canRemovePolicies(before))
                ? new Finding(
                        "no administrator could get the approvals that are needed to change the policies"
                                + describeTime(untilMs),
                        "The requester and the approvers must be administrators, each with a token that is valid for"
                                + " more than a week, or with a JWT or a certificate that was used in the last 30 days.")
                : null;
    }

    /** The primary does not know the local administrators of the other regions, so it cannot rely on them. */
    private static boolean losesOtherRegions(CommandContext context, StoreView before, StoreView after) {
        return Administrator.findInAllRegions(after, context.timeMs(), context.caller())
                        .isEmpty()
                && !Administrator.findInAllRegions(before, context.timeMs(), context.caller())
                        .isEmpty();
    }

    private static String describeTime(long untilMs) {
        return untilMs == 0 ? "" : " after " + Instant.ofEpochMilli(untilMs);
    }

    /** Returns until when, up to the horizon, the administrators that remain meet the condition; 0 if they do not now. */
    private static long lastMoment(List<Administrator> all, long horizonMs, Predicate<List<Administrator>> condition) {
        return all.stream()
                .map(each -> Math.min(each.untilMs(), horizonMs))
                .distinct()
                .sorted(Comparator.reverseOrder())
                .filter(timeMs -> condition.test(
                        all.stream().filter(each -> each.untilMs() >= timeMs).toList()))
                .findFirst()
                .orElse(0L);
    }

    /** Whoever may grant access and issue tokens can also create the approvers that are missing. */
    private static Predicate<List<Administrator>> canRemovePolicies(StoreView view) {
        List<ActionPolicy> onRemoval = ActionPolicies.covering(view, "DeleteActionPolicy", NO_RECORD);
        List<ActionPolicy> onNewApprovers = Stream.of("GrantAccess", "IssueToken")
                .flatMap(rpcName -> ActionPolicies.covering(view, rpcName, NO_RECORD).stream())
                .toList();
        return all -> all.stream()
                .map(Administrator::principal)
                .distinct()
                .anyMatch(requester ->
                        canSatisfy(onRemoval, requester, all) || canSatisfy(onNewApprovers, requester, all));
    }

    private static boolean canSatisfy(List<ActionPolicy> policies, String requester, List<Administrator> all) {
        return policies.stream()
                .allMatch(policy -> all.stream()
                                .filter(each -> !each.principal().equals(requester)
                                        && Approvals.isApprover(policy, each.principal(), each.groups()))
                                .map(Administrator::principal)
                                .distinct()
                                .limit(policy.getRequiredApprovals())
                                .count()
                        == policy.getRequiredApprovals());
    }
}
