package io.meshkit.domain.access;

import static io.meshkit.domain.access.RoleKind.ROLE;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.DeleteRoleRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.Role;
import io.meshkit.v1.RoleMutationResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles PutRole and DeleteRole for user-defined access roles, which are named sets of permissions. A change that
 * would lock out all administrators is rejected unless the request sets {@code force}. A role cannot be deleted while a
 * binding grants it to a principal.
 */
public final class RoleHandlers {
    private RoleHandlers() {}

    public static List<CommandHandler<?>> all() {
        return List.of(
                RecordHandler.creating(
                        ROLE,
                        PutRoleRequest.getDefaultInstance(),
                        RoleMutationResponse.getDefaultInstance(),
                        request -> ROLE.ref(request.getRole().getName()),
                        (request, check) -> AccessChecks.checkRole(request.getRole(), check),
                        RoleHandlers::put),
                RecordHandler.changing(
                        ROLE,
                        DeleteRoleRequest.getDefaultInstance(),
                        RoleMutationResponse.getDefaultInstance(),
                        request -> ROLE.ref(request.getName()),
                        (request, check) -> check.id("name", request.getName()),
                        RoleHandlers::delete));
    }

    private static Decision<Role> put(CommandContext context, PutRoleRequest request, @Nullable Role current) {
        ErrorDetail lockout = current == null || !EarlierLockoutCheck.applies(context, request.getForce())
                ? null
                : EarlierLockoutCheck.checkRoleChange(context, current, request.getRole());
        return lockout == null ? Decision.put(request.getRole()) : Decision.refuse(lockout);
    }

    private static Decision<Role> delete(CommandContext context, DeleteRoleRequest request, Role current) {
        int bindingCount = IndexScans.count(context.view(), BindingKind.byRolePrefix(current.getName()));
        return bindingCount == 0
                ? Decision.remove()
                : Decision.refuse(Errors.precondition(
                        "role " + current.getName() + " is still used by "
                                + IndexScans.formatCount(bindingCount, "binding"),
                        "Revoke its bindings first. To list them, run: omnirelay mesh access bindings list --role "
                                + current.getName()));
    }
}
