package io.meshkit.domain.rebalance;

import static io.meshkit.domain.rebalance.policy.RebalancePolicyKind.REBALANCE_POLICY;

import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.shards.ShardKind;
import io.meshkit.domain.workers.WorkerKind;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.RebalancePolicy;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;

/** Finds what the registry has created for a namespace that no longer has shards or workers. */
public final class EmptyNamespaces {
    private EmptyNamespaces() {}

    /** Returns the namespace's plans, and its policy unless somebody has set it. Returns nothing if it is in use. */
    public static List<RegistryRecord> leftovers(StoreView view, String namespace) {
        if (hasRecords(view, ShardKind.namespacePrefix(namespace))
                || hasRecords(view, WorkerKind.namespacePrefix(namespace))) {
            return List.of();
        }
        List<RegistryRecord> records = new ArrayList<>();
        Plans.list(view, namespace).forEach(plan -> records.add(RebalancePlanKind.REBALANCE_PLAN.wrap(plan)));
        RebalancePolicy policy = REBALANCE_POLICY.get(view, REBALANCE_POLICY.ref(namespace));
        if (policy != null && RebalancePolicyKind.isAsFirstWorkerCreatedIt(policy)) {
            records.add(REBALANCE_POLICY.wrap(policy));
        }
        return records;
    }

    private static boolean hasRecords(StoreView view, byte[] prefix) {
        try (Cursor cursor = view.scan(Tables.RECORDS, prefix, Keys.prefixEnd(prefix))) {
            return cursor.next();
        }
    }
}
