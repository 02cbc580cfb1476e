package io.meshkit.domain.access;

import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.Role;

/**
 * Defines how user-defined access roles (named sets of permissions) are stored, keyed by name. A restore adds the
 * backup's roles to the existing ones.
 */
public final class RoleKind extends AbstractRecordKind<Role> {
    public static final RoleKind ROLE = new RoleKind();

    private RoleKind() {
        super(
                RegistryRecord.RecordCase.ROLE,
                Role.getDefaultInstance(),
                Role::getName,
                Role::getMeta,
                (role, meta) -> role.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setRole,
                OnRestore.ADD);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(RoleHandlers.all());
        handlers.addQueries(AccessQueries.roleQueries());
    }

    /** Roles are copied to other regions whenever bindings are. */
    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return ReplicatedScope.includesKind(scope, "binding");
    }

    @Override
    public boolean affectsAccess() {
        return true;
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.accessRecordsMax();
    }
}
