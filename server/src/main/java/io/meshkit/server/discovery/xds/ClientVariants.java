package io.meshkit.server.discovery.xds;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A cache of the encoded xDS resources that depend on what a client reports about itself, such as its zone. Clients can
 * report arbitrary values, so the cache is limited to 1/32 of the heap and evicts the least recently used entry.
 * Thread-safe.
 */
final class ClientVariants {
    /** The estimated heap overhead of an entry, including the region and zone strings in its key. */
    private static final int ENTRY_BYTES = 256 + 4 * XdsStream.CLIENT_TEXT_LENGTH_MAX;

    private final Cache<Object, EncodedResource> cache = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(Runtime.getRuntime().maxMemory() / 32)
            .<Object, EncodedResource>weigher((key, resource) ->
                    ENTRY_BYTES + 2 * resource.body().getValue().size())
            .build();

    EncodedResource get(Object key, Supplier<EncodedResource> encoder) {
        return cache.asMap().computeIfAbsent(key, unusedKey -> encoder.get());
    }

    void removeIf(Predicate<Object> isObsoleteKey) {
        cache.asMap().keySet().removeIf(isObsoleteKey);
    }
}
