package io.meshkit.domain.access;

import static io.meshkit.domain.access.BindingKind.BINDING;
import static io.meshkit.domain.access.RoleKind.ROLE;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Binding;
import io.meshkit.v1.BindingMutationResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles the GrantAccess and RevokeAccess mutations, which create and remove bindings. A binding grants a role to a
 * principal or a group. Unless the request sets {@code force}, a change is rejected if the binding would grant nothing
 * (checked from the feature level STRICT_ACCESS on), or if it would lock all administrators out.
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
        ErrorDetail refusal = null;
        if (!request.getForce() && !unchanged) {
            refusal = context.featureLevel() < FeatureLevel.STRICT_ACCESS
                    ? null
                    : EmptyGrants.checkNotEmpty(context, binding);
            if (refusal == null && existingBinding != null) {
                refusal = Lockout.checkBindingChange(context, existingBinding, binding);
            }
        }
        if (refusal == null && binding.getBlocked()) {
            refusal = Blocks.checkHasNoRights(context.view(), binding.getPrincipal());
        } else if (refusal == null) {
            Blocks.lift(context, binding);
        }
        return refusal == null ? Decision.put(binding) : Decision.refuse(refusal);
    }

    private static Decision<Binding> revoke(
            CommandContext context, RevokeAccessRequest request, Binding existingBinding) {
        ErrorDetail lockout = request.getForce() ? null : Lockout.checkBindingChange(context, existingBinding, null);
        return lockout == null ? Decision.remove() : Decision.refuse(lockout);
    }
}
