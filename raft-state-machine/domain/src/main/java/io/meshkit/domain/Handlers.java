package io.meshkit.domain;

import io.meshkit.domain.access.SystemHandlers;
import io.meshkit.domain.audit.AuditQueries;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.failover.FailoverHandler;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.leases.SettleLeasesHandler;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.restore.RecoverHandler;
import io.meshkit.domain.restore.RestoreHandler;
import io.meshkit.domain.transactions.TransactHandler;
import io.meshkit.domain.upkeep.UpkeepHandlers;

/**
 * Builds the table of all mutation and query handlers of the state machine. Each record type (kind) registers its own
 * handlers, and this class adds those that belong to no single type, such as transactions and restore.
 */
final class Handlers {
    static final HandlerTable ALL = new HandlerTable(RecordKinds.CATALOG);

    static {
        RecordKinds.ALL.forEach(kind -> kind.register(ALL));
        ALL.addMutation(new SettleLeasesHandler());
        ALL.addMutations(SystemHandlers.all());
        ALL.addMutations(UpkeepHandlers.all());
        ALL.addMutation(FailoverHandler.HANDLER);
        ALL.addMutation(new RestoreHandler());
        ALL.addMutation(new RecoverHandler());
        ALL.addMutation(new TransactHandler(operation -> (RecordHandler<?, ?>) ALL.mutation(operation)));
        ALL.addQueries(AuditQueries.all());
        ALL.addQueries(StateQueries.all());
    }

    private Handlers() {}
}
