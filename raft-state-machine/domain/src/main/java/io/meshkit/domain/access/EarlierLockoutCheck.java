package io.meshkit.domain.access;

import io.meshkit.domain.access.AdminAccess.ProposedChange;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Role;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The lockout check below {@link FeatureLevel#ACCESS_GUARDS}, from which on {@code LockoutGuard} replaces it. It rejects
 * a change to a binding, a role or a token that would leave the registry without an administrator within a week.
 */
final class EarlierLockoutCheck {
    /** Admin access must last at least this long after a change, so that an operator has time to renew it. */
    static final long MIN_REMAINING_ADMIN_ACCESS_MS = 7L * 24 * 3_600 * 1_000;

    private EarlierLockoutCheck() {}

    /** Returns true if a request with this value of {@code force} must pass the check. */
    static boolean applies(CommandContext context, boolean force) {
        return !force && context.featureLevel() < FeatureLevel.ACCESS_GUARDS;
    }

    /**
     * Returns an error if the change to the binding would cause a lockout, otherwise null.
     *
     * @param after the new binding, or null if it is removed
     */
    static @Nullable ErrorDetail checkBindingChange(CommandContext context, Binding before, @Nullable Binding after) {
        if (!AdminAccess.grantsFullAdmin(before, AccessResolver.permissions(context.view(), before.getRole()))) {
            return null;
        }
        boolean stillGrantsAdmin = after != null
                && AdminAccess.grantsFullAdmin(after, AccessResolver.permissions(context.view(), after.getRole()));
        return checkAdminRemains(
                context,
                ProposedChange.replacingBinding(before.getId(), stillGrantsAdmin ? after : null),
                "binding " + before.getId());
    }

    /** Returns an error if the change to the role would cause a lockout, otherwise null. */
    static @Nullable ErrorDetail checkRoleChange(CommandContext context, Role before, Role after) {
        return AdminAccess.grantsFullAdmin(before.getPermissionsList())
                        && !AdminAccess.grantsFullAdmin(after.getPermissionsList())
                ? checkAdminRemains(context, ProposedChange.demotingRole(before.getName()), "role " + before.getName())
                : null;
    }

    /** Returns an error if revoking the token would cause a lockout, otherwise null. */
    static @Nullable ErrorDetail checkTokenRevocation(CommandContext context, AccessToken token) {
        return AdminAccess.isUnrestricted(token)
                        && (context.featureLevel() < FeatureLevel.ADMIN_TOKEN_CHECK
                                || AdminAccess.namesHolderOf(context.view(), token))
                ? checkAdminExpiry(context, ProposedChange.revokingToken(token.getId()), "token " + token.getId())
                : null;
    }

    /** Returns an error if no admin binding would remain, or if admin access would expire too soon, otherwise null. */
    private static @Nullable ErrorDetail checkAdminRemains(
            CommandContext context, ProposedChange change, String recordDescription) {
        return AdminAccess.adminBindings(context.view(), change).isEmpty()
                ? Errors.precondition(
                        recordDescription + " is the last one that grants administrator access",
                        "Grant mesh.admin to another principal first, in a binding without limits or an expiry time, or"
                                + " use --force.")
                : checkAdminExpiry(context, change, recordDescription);
    }

    /**
     * Returns an error if the change makes the last admin access expire sooner than before and in less than a week,
     * otherwise null. {@code AdminAccess.NONE} as an expiry time means that nobody has admin access.
     */
    private static @Nullable ErrorDetail checkAdminExpiry(
            CommandContext context, ProposedChange change, String recordDescription) {
        // Older servers lack this check, so it applies only once the whole cluster has reached the feature level that
        // adds it.
        if (context.featureLevel() < FeatureLevel.STRICT_ACCESS) {
            return null;
        }
        long before = AdminAccess.expiresAtMs(context.view(), context.timeMs(), ProposedChange.NOTHING);
        if (before == AdminAccess.NONE) {
            return null;
        }
        long after = AdminAccess.expiresAtMs(context.view(), context.timeMs(), change);
        if (after >= Math.min(before, context.timeMs() + MIN_REMAINING_ADMIN_ACCESS_MS)) {
            return null;
        }
        return Errors.precondition(
                "without " + recordDescription + ", no administrator would have a valid credential"
                        + (after == AdminAccess.NONE ? "" : " after " + Instant.ofEpochMilli(after)),
                "First issue an administrator token that is valid for more than a week, or bind mesh.admin to the"
                        + " SPIFFE id of a client certificate. To proceed anyway, use --force.");
    }
}
