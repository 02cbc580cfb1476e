package io.meshkit.domain.access;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.AccessEnd;
import io.meshkit.v1.Binding;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how bindings are stored: keyed by id, and indexed by subject and by role. A binding grants an access role to
 * its subject, a principal or a group. Restoring a backup adds its bindings to the existing ones.
 */
public final class BindingKind extends AbstractRecordKind<Binding> {
    public static final BindingKind BINDING = new BindingKind();

    private static final int PRINCIPAL_SUBJECT = 1;
    private static final int GROUP_SUBJECT = 2;

    private BindingKind() {
        super(
                RegistryRecord.RecordCase.BINDING,
                Binding.getDefaultInstance(),
                Binding::getId,
                Binding::getMeta,
                (binding, meta) -> binding.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setBinding,
                OnRestore.ADD);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(BindingHandlers.all());
        handlers.addQueries(AccessQueries.bindingQueries());
    }

    /**
     * Returns true if the binding is copied to other regions: always for ids "region.*", never for "local.*", and
     * otherwise if the replication scope includes bindings.
     */
    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return name.startsWith(ReplicatedScope.REGION_BINDING)
                || (ReplicatedScope.includesKind(scope, "binding") && !name.startsWith(ReplicatedScope.LOCAL_BINDING));
    }

    /** Returns the key prefix of the index rows of a principal's own bindings; the binding's id follows. */
    public static byte[] byPrincipalPrefix(String principal) {
        return bySubject(PRINCIPAL_SUBJECT, principal).toBytes();
    }

    /** Returns the key prefix of the index rows of a group's bindings; the binding's id follows. */
    public static byte[] byGroupPrefix(String group) {
        return bySubject(GROUP_SUBJECT, group).toBytes();
    }

    /** Returns the key prefix of the index rows of the bindings to a role; the binding's id follows. */
    public static byte[] byRolePrefix(String role) {
        return new KeyWriter().tag(RowKeys.BINDINGS_BY_ROLE).text(role).toBytes();
    }

    private static KeyWriter bySubject(int subjectType, String name) {
        return new KeyWriter().tag(RowKeys.BINDINGS_BY_SUBJECT).tag(subjectType).text(name);
    }

    @Override
    public List<byte[]> indexKeys(Binding binding) {
        KeyWriter subject = binding.hasGroup()
                ? bySubject(GROUP_SUBJECT, binding.getGroup())
                : bySubject(PRINCIPAL_SUBJECT, binding.getPrincipal());
        return List.of(
                subject.text(binding.getId()).toBytes(),
                new KeyWriter()
                        .tag(RowKeys.BINDINGS_BY_ROLE)
                        .text(binding.getRole())
                        .text(binding.getId())
                        .toBytes());
    }

    @Override
    public boolean affectsAccess() {
        return true;
    }

    /** An approval from before the principal's access has ended must neither grant it a role nor unblock it. */
    @Override
    public void onChange(
            CommandContext context, RecordRef<Binding> ref, @Nullable Binding before, @Nullable Binding after) {
        Binding binding = after == null ? before : after;
        if (binding != null && binding.hasPrincipal()) {
            context.addBase(AccessEndKind.ACCESS_END.ref(binding.getPrincipal()));
        }
    }

    @Override
    public void onAccessEnded(CommandContext context, AccessEnd end) {
        Blocks.onAccessEnded(context, end);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.accessRecordsMax();
    }
}
