package io.meshkit.domain.access;

import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Permission;
import java.util.List;

/**
 * The built-in role {@code mesh.lock}, which every role binding that is limited to named locks must use. A lock is a
 * leader election among client processes.
 *
 * <p>A separate role is needed because an older release does not know a binding's list of lock names and drops it, for
 * example from an export. With any other role, a binding without that list would cover all locks and leases. With this
 * role, such a binding is rejected or grants nothing.
 */
final class LockRole {
    static final String NAME = "mesh.lock";

    static final List<Permission> PERMISSIONS = List.of(Permission.newBuilder()
            .setScope(Scope.SCOPE_OPERATE)
            .addAllVerbs(List.of(
                    "Campaign",
                    "DeleteLeadership",
                    "GetLeadership",
                    "KeepAlive",
                    "ListLeases",
                    "Resign",
                    "WatchLeaderships"))
            .build());

    private LockRole() {}

    static boolean isBoundBy(Binding binding) {
        return binding.getRole().equals(NAME);
    }

    /** Returns true if the binding has lost its lock names, which is possible because a restore does not validate. */
    static boolean lacksLocks(Binding binding) {
        return isBoundBy(binding) && binding.getLocksCount() == 0;
    }

    static void check(Binding binding, Check check) {
        check.that(
                        !lacksLocks(binding),
                        () -> Errors.invalid(
                                "binding.locks",
                                "a binding of the role " + NAME + " must list its locks",
                                "Specify the locks. If release 0.3.0 exported this binding, export it again with a"
                                        + " newer CLI."))
                .that(
                        isBoundBy(binding) || binding.getLocksCount() == 0,
                        () -> Errors.invalid(
                                "binding.role",
                                "a binding that is limited to locks needs the role " + NAME,
                                "Use the role " + NAME + ". To allow less, limit the binding's verbs."));
    }
}
