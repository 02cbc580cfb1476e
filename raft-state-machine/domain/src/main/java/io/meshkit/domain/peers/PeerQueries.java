package io.meshkit.domain.peers;

import static io.meshkit.domain.peers.PeerKind.PEER;

import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordList;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.query.SortFields;
import io.meshkit.domain.query.Sorting;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.LabelSelector;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.Peer;
import java.util.List;
import java.util.function.Predicate;

/**
 * Serves GetPeer and ListPeers, with filtering, sorting and paging. A peer is a registered instance of a service. A
 * list scans the most selective index on cluster, role or label that its filter allows.
 */
public final class PeerQueries {
    private static final SortFields<Peer> SORT_FIELDS = SortFields.<Peer>withKey("id")
            .text("id", Peer::getId)
            .text("role", Peer::getRole)
            .text("clusterId", Peer::getClusterId)
            .text("region", Peer::getRegion)
            .text("zone", Peer::getZone)
            .text("meshVersion", Peer::getMeshVersion)
            .number("status", Peer::getStatusValue)
            .number("adminState", Peer::getAdminStateValue)
            .meta(Peer::getMeta);

    private PeerQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                RecordLookup.byId(
                        PEER, GetPeerRequest.getDefaultInstance(), "id", GetPeerResponse.getDefaultInstance()),
                QueryHandler.collecting(ListPeersRequest.getDefaultInstance(), PeerQueries::list));
    }

    private static QueryResult list(StoreView view, ListPeersRequest request, Check check, ReadMemory memory) {
        Predicate<Peer> filter = filter(request, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Sorting<Peer> sorting = Sorting.parse(request.getOrderBy(), SORT_FIELDS, check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        // Scan the most selective index, or all peers if no index applies.
        return new RecordList<>(
                        PEER,
                        Pagination.narrowestIndex(view, request, prefixes(view, request))
                                .orElse(Range.ofRecordKind(RowKeys.PEER)),
                        PeerQueries::refFromIndexKey,
                        // The scanned range already enforces the cluster, so records need no parsing if that is the
                        // only filter.
                        Filters.isUnfiltered(request, "cluster_id") ? Filters.all() : filter,
                        sorting)
                .respond(view, request, request.getPage(), ListPeersResponse.newBuilder(), check, memory);
    }

    public static Predicate<Peer> filter(ListPeersRequest request, Check check) {
        Filters.checkKnown("statuses", request.getStatusesList(), check);
        Filters.checkKnown("adminStates", request.getAdminStatesList(), check);
        check.optionalId("clusterId", request.getClusterId());
        String search = Filters.parseSearch(request.getSearch(), check);
        LabelSelector selector = LabelSelector.parse("labelSelector", request.getLabelSelector(), check);
        return peer -> Filters.oneOf(request.getStatusesList(), peer.getStatus())
                && Filters.oneOf(request.getAdminStatesList(), peer.getAdminState())
                && Filters.equal(request.getRole(), peer.getRole())
                && Filters.equal(request.getClusterId(), peer.getClusterId())
                && Filters.equal(request.getRegion(), peer.getRegion())
                && Filters.containsIgnoringCase(search, peer.getId())
                && selector.matches(peer.getMeta().getLabelsMap());
    }

    /** Returns the key prefixes of the indexes that can serve the valid request. */
    public static List<byte[]> prefixes(StoreView view, ListPeersRequest request) {
        return PeerIndexes.prefixes(
                view,
                request.getClusterId(),
                request.getRole(),
                LabelSelector.parseValidated(request.getLabelSelector()));
    }

    /** Returns the key range of all peers, or of one cluster's index rows. Both are sorted by peer id. */
    static Range range(String clusterId) {
        return clusterId.isEmpty()
                ? Range.ofRecordKind(RowKeys.PEER)
                : Range.prefix(Tables.INDEX, PeerKind.byClusterPrefix(clusterId));
    }

    /** Returns the peer for a row in the result of {@link #range}. */
    static Peer read(StoreView view, String clusterId, byte[] key, byte[] value) {
        if (clusterId.isEmpty()) {
            return Bytes.parse(Peer.parser(), value);
        }
        return RecordLookup.readIndexedRecord(view, refFromIndexKey(key));
    }

    private static RecordRef<Peer> refFromIndexKey(byte[] key) {
        return PEER.ref(PeerIndexes.idOf(key));
    }
}
