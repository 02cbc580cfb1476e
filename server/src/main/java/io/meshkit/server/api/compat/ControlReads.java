package io.meshkit.server.api.compat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.api.ReadHeap;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.security.admission.MessageSizes;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.DiffShardsResponse;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListLeadershipsRequest;
import io.meshkit.v1.ListLeadershipsResponse;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ShardDiff;
import io.meshkit.v1.SimulateShardsRequest;
import io.meshkit.v1.SimulateShardsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Performs the registry reads behind the legacy OmniRelay control API, which the server supports for existing clients.
 * Where a legacy RPC has no pagination, it collects all pages, up to {@link #RESPONSE_ITEMS_MAX} items. Thread-safe; methods
 * block.
 */
final class ControlReads {
    /** The maximum number of peers, leaderships or diffs in one response. */
    static final int RESPONSE_ITEMS_MAX = 10_000;

    private static final int PAGE_SIZE = 500;
    private static final int LEASES_PER_CALL = 1_000;

    private final Reader reads;
    private final Leases leases;

    ControlReads(Reader reads, Leases leases) {
        this.reads = reads;
        this.leases = leases;
    }

    /** Calls a read RPC of the current API, {@code meshkit.v1}. {@code response} is a prototype of the result. */
    @FunctionalInterface
    interface Reader {
        <R extends Message> R read(Message request, R response, Deadline deadline);
    }

    /** Fetches the remaining time of leases from the Raft leader. */
    @FunctionalInterface
    interface Leases {
        ListLeasesResponse list(ListLeasesRequest request, Deadline deadline);
    }

    ListShardsResponse shards(ShardFilter filter, int pageSize, String cursor, Deadline deadline) {
        return reads.read(filter.toListRequest(pageSize, cursor), ListShardsResponse.getDefaultInstance(), deadline);
    }

    /**
     * Returns the shard changes between two positions (revisions), inclusive. Each change carries a position from which
     * a client can resume without skipping any.
     *
     * @throws RegistryException LIMIT_EXCEEDED if there are too many
     */
    List<ShardDiff> diffs(ShardFilter filter, long fromPosition, long toPosition, Deadline deadline) {
        DiffShardsRequest request = filter.toDiffRequest(fromPosition, toPosition);
        List<ShardDiff> diffs = collectPages(
                page -> request.toBuilder().setPage(page).build(),
                DiffShardsResponse.getDefaultInstance(),
                DiffShardsResponse::getNextCursor,
                page -> page.getDiffsList().stream(),
                "Narrow the range, or use the paginated endpoint /meshkit/shards/diff",
                deadline);
        return ShardDiffStream.withResumablePositions(diffs);
    }

    SimulateShardsResponse simulate(SimulateShardsRequest request, Deadline deadline) {
        return reads.read(request, SimulateShardsResponse.getDefaultInstance(), deadline);
    }

    /**
     * Returns all peers, without their annotations.
     *
     * @throws RegistryException LIMIT_EXCEEDED if there are too many
     */
    List<Peer> peers(Deadline deadline) {
        return collectPages(
                page -> ListPeersRequest.newBuilder().setPage(page).build(),
                ListPeersResponse.getDefaultInstance(),
                ListPeersResponse::getNextCursor,
                page -> page.getPeersList().stream().map(ControlReads::withoutAnnotations),
                "Use the paginated endpoint /meshkit/peers",
                deadline);
    }

    private static Peer withoutAnnotations(Peer peer) {
        return peer.toBuilder()
                .setMeta(peer.getMeta().toBuilder().clearAnnotations())
                .build();
    }

    /** Returns the matching leaderships (records of application leader elections) that currently have a leader. */
    List<Leadership> leaders(ScopeFilter filter, Deadline deadline) {
        return collectPages(
                page -> ListLeadershipsRequest.newBuilder().setPage(page).build(),
                ListLeadershipsResponse.getDefaultInstance(),
                ListLeadershipsResponse::getNextCursor,
                page -> page.getLeadershipsList().stream()
                        .filter(leadership -> LeadershipFeed.hasLeader(leadership) && filter.matches(leadership))
                        .map(leadership ->
                                leadership.toBuilder().clearCandidates().build()),
                "Filter the request by scope.",
                deadline);
    }

    /** Returns the status of the leaderships' leases by lease id, omitting those that have ended. */
    Map<Long, LeaseStatus> leases(List<Leadership> leaderships, Deadline deadline) {
        Map<Long, LeaseStatus> byId = new TreeMap<>();
        for (int i = 0; i < leaderships.size(); i += LEASES_PER_CALL) {
            List<Long> ids = leaderships.subList(i, Math.min(leaderships.size(), i + LEASES_PER_CALL)).stream()
                    .map(Leadership::getLeaseId)
                    .toList();
            leases.list(ListLeasesRequest.newBuilder().addAllIds(ids).build(), deadline).getLeasesList().stream()
                    .filter(LeaseStatus::hasRemaining)
                    .forEach(lease -> byId.put(lease.getId(), lease));
        }
        return byId;
    }

    private <R extends Message, T extends Message> List<T> collectPages(
            Function<PageRequest, Message> request,
            R response,
            Function<R, String> nextCursor,
            Function<R, Stream<T>> itemsOfPage,
            String hint,
            Deadline deadline) {
        String cursor = "";
        List<T> items = new ArrayList<>();
        try (ReadHeap memory = new ReadHeap()) {
            do {
                PageRequest pageRequest = PageRequest.newBuilder()
                        .setSize(PAGE_SIZE)
                        .setCursor(cursor)
                        .build();
                R page = reads.read(request.apply(pageRequest), response, deadline);
                List<T> pageItems = itemsOfPage.apply(page).toList();
                pageItems.forEach(
                        item -> memory.hold(2L * item.getSerializedSize() + MessageSizes.objectOverhead(item)));
                addWithinLimit(pageItems, items, hint);
                cursor = nextCursor.apply(page);
            } while (!cursor.isEmpty());
        }
        return items;
    }

    private static <T> void addWithinLimit(List<T> page, List<T> items, String hint) {
        items.addAll(page);
        if (items.size() > RESPONSE_ITEMS_MAX) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the response would have more than " + RESPONSE_ITEMS_MAX + " elements",
                    hint);
        }
    }
}
