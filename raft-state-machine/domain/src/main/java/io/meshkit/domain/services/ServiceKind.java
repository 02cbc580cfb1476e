package io.meshkit.domain.services;

import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.domain.records.AbstractRecordKind;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Binding;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.Service;
import org.jspecify.annotations.Nullable;

/**
 * Defines how service records are stored, keyed by name. A service is a name that clients resolve to a set of peers
 * through xDS, DNS or the API.
 */
public final class ServiceKind extends AbstractRecordKind<Service> {
    public static final ServiceKind SERVICE = new ServiceKind();

    private ServiceKind() {
        super(
                RegistryRecord.RecordCase.SERVICE,
                Service.getDefaultInstance(),
                Service::getName,
                Service::getMeta,
                (service, meta) -> service.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setService,
                OnRestore.replace());
    }

    /** Returns true if any binding is limited to certain peer roles. */
    public static boolean isAnyBindingLimitedToRoles(StoreView view) {
        byte[] prefix = {(byte) RowKeys.BINDING};
        try (Cursor cursor = view.scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            while (cursor.next()) {
                if (ServiceRules.limitsPeerRoles(Bytes.parse(Binding.parser(), cursor.value()))) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(ServiceHandlers.all());
        handlers.addQueries(ServiceQueries.all());
    }

    @Override
    public boolean isReplicated(ReplicationScope scope, String name) {
        return ReplicatedScope.includesKind(scope, "peer") || ReplicatedScope.includesKind(scope, "shard");
    }

    @Override
    public boolean hasPeerRole() {
        return true;
    }

    /**
     * Returns the peer role on which a caller needs permission to change this service, which is the service's name. If
     * the record's role field were used, a caller could redirect any service name to its own peers.
     */
    @Override
    public String peerRole(Service service) {
        return service.getName();
    }

    @Override
    public void onChange(
            CommandContext context, RecordRef<Service> ref, @Nullable Service before, @Nullable Service after) {
        // DNS ignores case, so record which spelling of the name owns the DNS name, or release it on deletion.
        DnsNames.recordChanged(context, ref.name(), after != null);
    }

    @Override
    public long countMax(DomainLimits limits) {
        return DomainLimits.SERVICES_MAX;
    }
}
