package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.RoleKind.ROLE;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.BindingMutationResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the GrantAccess and RevokeAccess mutations, which create and remove bindings. A binding grants a role to a
 * principal or a group.
 */
public final class BindingHandlers {
    private static final int ID_HASH_BYTES = 8;

    private BindingHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        BINDING,
                        GrantAccessRequest.getDefaultInstance(),
                        BindingMutationResponse.getDefaultInstance(),
                        request -> ref(request.getBinding()),
                        (request, check) -> AccessChecks.checkBinding(request.getBinding(), check),
                        BindingHandlers::grant),
                RecordHandler.changing(
                        BINDING,
                        RevokeAccessRequest.getDefaultInstance(),
                        BindingMutationResponse.getDefaultInstance(),
                        request -> BINDING.ref(request.getId()),
                        (request, check) -> check.id("id", request.getId()),
                        BindingHandlers::revoke));
    }

    private static RecordRef<Binding> ref(Binding binding) {
        return BINDING.ref(withId(binding).getId());
    }

    /** Derives a missing id from the binding's content, so that repeating a grant is a no-op. */
    static Binding withId(Binding binding) {
        if (!binding.getId().isEmpty()) {
            return binding;
        }
        byte[] hash =
                Bytes.sha256().digest(Bytes.of(binding.toBuilder().clearMeta().build()));
        return binding.toBuilder()
                .setId("b-" + HexFormat.of().formatHex(Arrays.copyOf(hash, ID_HASH_BYTES)))
                .build();
    }

    private static Decision<Binding> grant(
            CommandContext context, GrantAccessRequest request, @Nullable Binding existingBinding) {
        Binding binding = withId(request.getBinding());
        String role = binding.getRole();
        if (!binding.getBlocked()
                && !AccessChecks.hasBuiltInRole(binding)
                && !ROLE.exists(context.view(), ROLE.ref(role))) {
            return Decision.refuse(Errors.missingReference(
                    "binding.role",
                    "role",
                    role,
                    "Create the role first, or use mesh.observe, mesh.read, mesh.operate or mesh.admin."));
        }
        boolean unchanged = existingBinding != null && BINDING.sameContent(existingBinding, binding);
        if (context.featureLevel() < FeatureLevel.ACCESS_GUARDS) {
            ErrorDetail refusal = grantByEarlierRules(context, request, binding, existingBinding, unchanged);
            return refusal == null ? Decision.put(binding) : Decision.refuse(refusal);
        }
        if (existingBinding != null && request.getBinding().getId().isEmpty()) {
            return repeat(existingBinding, binding);
        }
        ErrorDetail refusal = unchanged ? null : checkChange(context, request, binding, existingBinding);
        return refusal == null ? Decision.put(binding) : Decision.refuse(refusal);
    }

    /** A request without an id names no record, so it must not undo what someone has changed in the one that it finds. */
    private static Decision<Binding> repeat(Binding existingBinding, Binding binding) {
        RecordMeta meta = existingBinding.getMeta();
        return existingBinding.equals(BINDING.withMeta(binding, meta))
                ? Decision.put(BINDING.withMeta(
                        binding,
                        meta.toBuilder()
                                .putAllLabels(binding.getMeta().getLabelsMap())
                                .putAllAnnotations(binding.getMeta().getAnnotationsMap())
                                .build()))
                : Decision.refuse(Errors.of(
                        ErrorCode.ALREADY_EXISTS,
                        "the same binding was granted before as " + binding.getId() + ", and has been changed since",
                        "To replace it, specify that id. To keep both, specify another."));
    }

    private static @Nullable ErrorDetail checkChange(
            CommandContext context, GrantAccessRequest request, Binding binding, @Nullable Binding existingBinding) {
        StoreView view = context.view();
        ErrorDetail refusal = Blocks.checkGrant(view, binding, existingBinding);
        if (refusal == null && !request.getForce()) {
            refusal = EmptyGrants.checkNotEmpty(context, binding);
        }
        boolean keepsSubject = existingBinding != null
                && existingBinding.getPrincipal().equals(binding.getPrincipal())
                && existingBinding.getGroup().equals(binding.getGroup());
        if (refusal == null && !request.getAllowUnknownSubject() && !keepsSubject) {
            refusal = Subjects.checkBinding(view, binding);
        }
        return refusal == null ? OpenServices.checkGrant(view, binding) : refusal;
    }

    private static @Nullable ErrorDetail grantByEarlierRules(
            CommandContext context,
            GrantAccessRequest request,
            Binding binding,
            @Nullable Binding replaced,
            boolean unchanged) {
        ErrorDetail refusal = null;
        if (!request.getForce() && !unchanged) {
            refusal = context.featureLevel() < FeatureLevel.STRICT_ACCESS
                    ? null
                    : EmptyGrants.checkNotEmpty(context, binding);
            if (refusal == null && replaced != null) {
                refusal = EarlierLockoutCheck.checkBindingChange(context, replaced, binding);
            }
        }
        if (refusal == null && binding.getBlocked()) {
            refusal = Blocks.checkHasNoRights(context.view(), binding.getPrincipal());
        } else if (refusal == null) {
            Blocks.lift(context, binding);
        }
        return refusal;
    }

    private static Decision<Binding> revoke(
            CommandContext context, RevokeAccessRequest request, Binding existingBinding) {
        if (existingBinding.getBlocked() && context.options().getFileMode() != FileMode.FILE_MODE_UNSPECIFIED) {
            return Decision.refuse(
                    Blocks.stillBlocked(existingBinding.getPrincipal(), "a file cannot remove the block"));
        }
        ErrorDetail lockout = EarlierLockoutCheck.applies(context, request.getForce())
                ? EarlierLockoutCheck.checkBindingChange(context, existingBinding, null)
                : null;
        return lockout == null ? Decision.remove() : Decision.refuse(lockout);
    }
}
