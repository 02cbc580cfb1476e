package io.meshkit.server.api.compat;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchShardsRequest;
import io.meshkit.v1.WatchStart;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The shard filter of a request to the legacy OmniRelay control API. It normalizes the legacy parameters and builds the
 * equivalent {@code meshkit.v1} list, diff and watch requests.
 *
 * @param statuses numbers of {@code meshkit.v1.ShardStatus}, which the legacy gRPC API shares
 */
record ShardFilter(String namespace, String owner, List<Integer> statuses, String search) {
    private static final int PAGE_MAX = 500;
    private static final int ACTIVE = 1;

    /** Maps status names and the legacy REST numbers (from 0) to {@code ShardStatus} numbers (from 1). */
    private static final Map<String, Integer> STATUSES = new TreeMap<>(
            Map.of("active", 1, "draining", 2, "paused", 3, "disabled", 4, "0", 1, "1", 2, "2", 3, "3", 4));

    /** As in the legacy API, surrounding whitespace is ignored, and an unknown status counts as ACTIVE. */
    ShardFilter {
        namespace = namespace.strip();
        owner = owner.strip();
        search = search.strip();
        statuses = statuses.stream()
                .map(status -> STATUSES.containsValue(status) ? status : ACTIVE)
                .toList();
    }

    /**
     * Parses REST query parameters. Each may list several statuses, by name or legacy number, in any case.
     *
     * @throws RegistryException INVALID_REQUEST
     */
    static ShardFilter ofQuery(String namespace, String owner, List<String> statuses, String search) {
        List<Integer> numbers = statuses.stream()
                .flatMap(text -> Stream.of(text.split("[ ,;]+")))
                .filter(text -> !text.isEmpty())
                .map(ShardFilter::parseStatus)
                .toList();
        return new ShardFilter(namespace, owner, numbers, search);
    }

    private static int parseStatus(String text) {
        Integer number = STATUSES.get(text.toLowerCase(Locale.ROOT));
        if (number == null) {
            throw RegistryException.invalidField(
                    "status",
                    "unknown status: " + (text.length() > 64 ? text.substring(0, 64) + "…" : text),
                    "Use active, draining, paused or disabled.");
        }
        return number;
    }

    /** Builds the list request. A page size ≤ 0 selects the default, and a large one is capped. */
    ListShardsRequest toListRequest(int pageSize, String cursor) {
        int size = Math.clamp(pageSize, 0, PAGE_MAX);
        return ListShardsRequest.newBuilder()
                .setPage(PageRequest.newBuilder().setSize(size).setCursor(cursor.strip()))
                .setNamespace(namespace)
                .setOwnerNodeId(owner)
                .addAllStatusesValue(statuses)
                .setSearch(search)
                .build();
    }

    /**
     * Builds the request for the changes in a range of revisions.
     *
     * @param from inclusive; ≤ 1 means the oldest retained revision
     * @param to inclusive; ≤ 0 means the newest
     */
    DiffShardsRequest toDiffRequest(long from, long to) {
        return DiffShardsRequest.newBuilder()
                .setNamespace(namespace)
                .setOwnerNodeId(owner)
                .addAllStatusesValue(statuses)
                .setSearch(search)
                .setFromVersion(Math.max(0, from - 1))
                .setToVersion(Math.max(0, to))
                .build();
    }

    /** Builds a watch that resumes after the given revision or, if that is ≤ 0, begins with the current state. */
    WatchShardsRequest toWatchRequest(long revision) {
        WatchOptions options = revision <= 0
                ? WatchOptions.getDefaultInstance()
                : WatchOptions.newBuilder()
                        .setStart(WatchStart.WATCH_START_REVISION)
                        .setFromRevision(revision + 1)
                        .build();
        return WatchShardsRequest.newBuilder()
                .setWatch(options)
                .setNamespace(namespace)
                .setOwnerNodeId(owner)
                .addAllStatusesValue(statuses)
                .setSearch(search)
                .build();
    }
}
