package io.meshkit.domain.peers;

import static io.meshkit.domain.peers.PeerKind.PEER;

import com.google.protobuf.Message;
import io.meshkit.domain.query.Filters;
import io.meshkit.domain.query.Pagination;
import io.meshkit.domain.query.QueryHandler;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.query.Range;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.query.RecordLookup;
import io.meshkit.domain.query.SortFields;
import io.meshkit.domain.query.Sorting;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.Check;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.GetVersionsRequest;
import io.meshkit.v1.GetVersionsResponse;
import io.meshkit.v1.ListVersionsRequest;
import io.meshkit.v1.ListVersionsResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerVersions;
import io.meshkit.v1.SummarizeVersionsRequest;
import io.meshkit.v1.SummarizeVersionsResponse;
import io.meshkit.v1.VersionCount;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Serves the RPCs that report which software and protocol versions the peers (service instances) support, per peer and
 * summarized over all. The data comes from the peer records.
 */
public final class VersionQueries {
    /** The heap of one counted version, without its text. */
    private static final int VERSION_BYTES = 160;

    private static final SortFields<PeerVersions> SORT_FIELDS = SortFields.<PeerVersions>withKey("peerId")
            .text("peerId", PeerVersions::getPeerId)
            .text("role", PeerVersions::getRole)
            .text("clusterId", PeerVersions::getClusterId)
            .text("meshVersion", PeerVersions::getMeshVersion);

    private VersionQueries() {}

    public static List<QueryHandler<?>> all() {
        return List.of(
                new QueryHandler<>(GetVersionsRequest.getDefaultInstance(), VersionQueries::get),
                QueryHandler.collecting(ListVersionsRequest.getDefaultInstance(), VersionQueries::list),
                QueryHandler.collecting(SummarizeVersionsRequest.getDefaultInstance(), VersionQueries::summarize));
    }

    private static QueryResult get(StoreView view, GetVersionsRequest request, Check check) {
        check.id("peerId", request.getPeerId());
        return RecordLookup.respond(
                view,
                check,
                () -> PEER.ref(request.getPeerId()),
                peer -> GetVersionsResponse.newBuilder()
                        .setVersions(versions(peer))
                        .build());
    }

    private static QueryResult list(StoreView view, ListVersionsRequest request, Check check, ReadMemory memory) {
        check.optionalId("clusterId", request.getClusterId());
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Sorting<PeerVersions> sorting = Sorting.parse(request.getOrderBy(), SORT_FIELDS, check);
        // Scans the index of the cluster's peers if a cluster is given, and otherwise all peer records.
        Pagination pages =
                Pagination.of(view, request, request.getPage(), PeerQueries.range(request.getClusterId()), check);
        if (!check.isClean()) {
            return RecordLookup.invalidRequest(check);
        }
        Pagination.Page<PeerVersions> page = pages.read(
                view,
                (key, value) -> {
                    Peer peer = PeerQueries.read(view, request.getClusterId(), key, value);
                    boolean matches = Filters.equal(request.getMeshVersion(), peer.getMeshVersion())
                            && Filters.equal(request.getRole(), peer.getRole());
                    return matches ? versions(peer) : null;
                },
                Message::getSerializedSize,
                sorting,
                memory);
        return new QueryResult.Answered(ListVersionsResponse.newBuilder()
                .addAllVersions(page.items())
                .setNextCursor(page.nextCursor())
                .build());
    }

    private static QueryResult summarize(
            StoreView view, SummarizeVersionsRequest request, Check check, ReadMemory memory) {
        long peerCount = 0;
        TreeMap<String, Long> meshVersionCounts = new TreeMap<>();
        TreeMap<String, Long> wireVersionCounts = new TreeMap<>();
        TreeMap<String, Long> apiVersionCounts = new TreeMap<>();
        try (Cursor cursor = Range.ofRecordKind(RowKeys.PEER).scan(view)) {
            while (cursor.next()) {
                Peer peer = Bytes.parse(Peer.parser(), cursor.value());
                peerCount++;
                countOnce(meshVersionCounts, List.of(peer.getMeshVersion()), memory);
                countOnce(wireVersionCounts, peer.getWireVersionsList(), memory);
                countOnce(apiVersionCounts, peer.getApiVersionsList(), memory);
            }
        }
        return new QueryResult.Answered(SummarizeVersionsResponse.newBuilder()
                .setPeers(peerCount)
                .addAllMeshVersions(counts(meshVersionCounts))
                .addAllWireVersions(counts(wireVersionCounts))
                .addAllApiVersions(counts(apiVersionCounts))
                .addAllCommonWireVersions(supportedByAll(peerCount, wireVersionCounts))
                .addAllCommonApiVersions(supportedByAll(peerCount, apiVersionCounts))
                .build());
    }

    private static PeerVersions versions(Peer peer) {
        return PeerVersions.newBuilder()
                .setPeerId(peer.getId())
                .setRole(peer.getRole())
                .setClusterId(peer.getClusterId())
                .setMeshVersion(peer.getMeshVersion())
                .addAllWireVersions(peer.getWireVersionsList())
                .addAllApiVersions(peer.getApiVersionsList())
                .addAllCapabilities(peer.getCapabilitiesList())
                .build();
    }

    /** Counts a version once per peer, even if the peer lists it twice. */
    private static void countOnce(TreeMap<String, Long> counts, List<String> versions, ReadMemory memory) {
        for (String version : new TreeSet<>(versions)) {
            if (counts.merge(version, 1L, Long::sum) == 1) {
                memory.hold(VERSION_BYTES + ReadMemory.textBytes(version));
            }
        }
    }

    private static List<VersionCount> counts(TreeMap<String, Long> counts) {
        return counts.entrySet().stream()
                .map(count -> VersionCount.newBuilder()
                        .setVersion(count.getKey())
                        .setPeers(count.getValue())
                        .build())
                .toList();
    }

    private static List<String> supportedByAll(long peerCount, TreeMap<String, Long> counts) {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() == peerCount)
                .map(Map.Entry::getKey)
                .toList();
    }
}
