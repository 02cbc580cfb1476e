package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The bindings that block a principal. The registry cannot revoke a JWT, a certificate of another issuer or the
 * membership of a group, so ending such a principal's access needs a record of its own.
 */
final class Blocks {
    private Blocks() {}

    static void check(Binding block, Check check) {
        Binding.Builder others =
                block.toBuilder().clearId().clearMeta().clearPrincipal().clearBlocked();
        check.that(
                others.build().equals(Binding.getDefaultInstance()),
                () -> Errors.invalid(
                        "binding.blocked",
                        "a binding that blocks must have a principal, and no role, restriction or expiry",
                        "Remove the other fields."));
    }

    static boolean isBlocked(StoreView view, String principal) {
        return bindingsOf(view, principal).stream().anyMatch(Binding::getBlocked);
    }

    /** Returns an error if the principal still has rights of its own. Revoking those is checked for a lockout. */
    static @Nullable ErrorDetail checkHasNoRights(StoreView view, String principal) {
        return bindingsOf(view, principal).stream()
                .filter(binding -> !binding.getBlocked())
                .findFirst()
                .map(Blocks::blockBesideBinding)
                .orElse(null);
    }

    /** Returns an error if the new binding would replace a block, or stand beside one. */
    static @Nullable ErrorDetail checkGrant(StoreView view, Binding binding, @Nullable Binding replaced) {
        if (replaced != null
                && replaced.getBlocked()
                && !(binding.getBlocked() && binding.getPrincipal().equals(replaced.getPrincipal()))) {
            return stillBlocked(replaced.getPrincipal(), "its block cannot be replaced");
        }
        if (binding.getBlocked()) {
            return checkHasNoRights(view, binding.getPrincipal());
        }
        return binding.hasPrincipal() && isBlocked(view, binding.getPrincipal())
                ? stillBlocked(binding.getPrincipal(), "it can get no binding")
                : null;
    }

    static ErrorDetail stillBlocked(String principal, String consequence) {
        return Errors.precondition(
                principal + " is blocked, and " + consequence,
                "To unblock it, which also gives it back the rights of its groups, run: omnirelay mesh access unblock PRINCIPAL");
    }

    /** Revokes the principal's bindings and blocks it. A follower leaves the replicated bindings to the primary. */
    static void onAccessEnded(CommandContext context, AccessEnd end) {
        Predicate<Binding> isOwn =
                binding -> !context.caller().isSystem() || !context.region().isRecordReplicated(BINDING.refOf(binding));
        for (Binding binding : bindingsOf(context.view(), end.getPrincipal())) {
            if (!binding.getBlocked()
                    && isOwn.test(binding)
                    && AccessEndKind.precedes(context, binding.getMeta(), end)) {
                context.remove(BINDING.refOf(binding), binding);
            }
        }
        Binding block = BindingHandlers.withId(Binding.newBuilder()
                .setPrincipal(end.getPrincipal())
                .setBlocked(true)
                .build());
        // Any binding may have the id that the block would get.
        while (BINDING.exists(context.view(), BINDING.refOf(block)) || context.hasChanged(BINDING.refOf(block))) {
            block = block.toBuilder().setId(block.getId() + "0").build();
        }
        if (end.getBlocked()
                && isOwn.test(block)
                && bindingsOf(context.view(), end.getPrincipal()).stream().noneMatch(Binding::getBlocked)) {
            context.create(BINDING.refOf(block), block);
        }
    }

    /** Removes the blocks of the principal to which the binding grants a role. */
    static void lift(CommandContext context, Binding granted) {
        if (!granted.hasPrincipal()) {
            return;
        }
        for (Binding binding : bindingsOf(context.view(), granted.getPrincipal())) {
            if (binding.getBlocked() && !binding.getId().equals(granted.getId())) {
                context.remove(BINDING.refOf(binding), binding);
            }
        }
    }

    static List<Binding> bindingsOf(StoreView view, String principal) {
        return IndexScans.names(view, BindingKind.byPrincipalPrefix(principal)).stream()
                .map(id -> BINDING.get(view, BINDING.ref(id)))
                .filter(Objects::nonNull)
                .toList();
    }

    private static ErrorDetail blockBesideBinding(Binding binding) {
        return Errors.precondition(
                binding.getPrincipal() + " cannot be blocked while it has the binding " + binding.getId(),
                "Revoke its bindings first, or run: omnirelay mesh access end PRINCIPAL");
    }
}
