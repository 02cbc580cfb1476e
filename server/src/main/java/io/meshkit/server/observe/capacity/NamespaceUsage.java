package io.meshkit.server.observe.capacity;

import static io.meshkit.domain.quotas.NamespaceQuotaKind.DEFAULT_QUOTA_NAME;
import static io.meshkit.domain.quotas.NamespaceQuotaKind.NAMESPACE_QUOTA;

import io.meshkit.domain.quotas.NamespaceCounts;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.KeyWriter;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.NamespaceCapacity;
import io.meshkit.v1.NamespaceQuota;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds the shard count and the shard quota of each namespace (a named group of shards) to a {@code GetCapacity}
 * response. A namespace without a quota of its own uses the default quota, which is stored under the name
 * {@code OTHERS}.
 */
final class NamespaceUsage {
    static final int NAMESPACES_MAX = 500;

    private static final byte[] QUOTA_KEY_PREFIX =
            new KeyWriter().tag(NAMESPACE_QUOTA.tag()).toBytes();

    private NamespaceUsage() {}

    /**
     * Adds up to {@link #NAMESPACES_MAX} namespaces, starting with those that have a quota of their own. The registry
     * counts shards by namespace only once some quota has been set.
     */
    static void add(StoreView view, GetCapacityResponse.Builder capacity) {
        TreeMap<String, NamespaceQuota> explicitQuotas = new TreeMap<>();
        try (Cursor cursor = view.scan(Tables.RECORDS, QUOTA_KEY_PREFIX, Keys.prefixEnd(QUOTA_KEY_PREFIX))) {
            while (explicitQuotas.size() <= NAMESPACES_MAX && cursor.next()) {
                NamespaceQuota quota = Bytes.parse(NAMESPACE_QUOTA.parser(), cursor.value());
                if (!quota.getNamespace().equals(DEFAULT_QUOTA_NAME)) {
                    explicitQuotas.put(quota.getNamespace(), quota);
                }
            }
        }
        explicitQuotas.forEach((namespace, quota) -> add(view, namespace, quota, true, capacity));
        NamespaceQuota defaultQuota = NAMESPACE_QUOTA.get(view, NAMESPACE_QUOTA.ref(DEFAULT_QUOTA_NAME));
        NamespaceCounts.forEach(view, namespace -> {
            if (!NAMESPACE_QUOTA.exists(view, NAMESPACE_QUOTA.ref(namespace))) {
                add(view, namespace, defaultQuota, false, capacity);
            }
            // Continues until there is one namespace too many, which shows that the list is truncated.
            return capacity.getNamespacesCount() <= NAMESPACES_MAX;
        });
        if (capacity.getNamespacesCount() > NAMESPACES_MAX) {
            List<NamespaceCapacity> firstNamespaces =
                    List.copyOf(capacity.getNamespacesList().subList(0, NAMESPACES_MAX));
            capacity.clearNamespaces().addAllNamespaces(firstNamespaces).setMoreNamespaces(true);
        }
    }

    private static void add(
            StoreView view,
            String namespace,
            @Nullable NamespaceQuota quota,
            boolean hasOwnQuota,
            GetCapacityResponse.Builder capacity) {
        capacity.addNamespaces(NamespaceCapacity.newBuilder()
                .setNamespace(namespace)
                .setShards(NamespaceCounts.shards(view, namespace))
                .setShardsMax(quota == null ? DomainLimits.DEFAULTS.shardsMax() : quota.getShardsMax())
                .setHasOwnQuota(hasOwnQuota));
    }
}
