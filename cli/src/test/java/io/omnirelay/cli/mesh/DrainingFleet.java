package io.omnirelay.cli.mesh;

import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.ListRebalanceStatusResponse;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.ListShardsResponse;
import io.meshkit.v1.ListWorkersResponse;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ResumePeerRequest;
import io.meshkit.v1.Shard;
import io.omnirelay.cli.FakeRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Peers of a fake registry that hand over a shard whenever somebody looks. */
final class DrainingFleet {
    private final Map<String, Peer> peers = new TreeMap<>();
    private final Map<String, Integer> shards = new TreeMap<>();
    private final List<AuditEntry> journal = new ArrayList<>();

    /** The largest number of peers that were out of service at one moment. */
    private int outMost;

    private boolean stuck;
    private ErrorCode missingPeerCode = ErrorCode.NOT_FOUND;
    private String requiredSelector = "";
    private boolean isRenewing = true;
    private long remainingMs = 5_000;
    private Predicate<String> isReplaced = id -> false;
    private UnaryOperator<Peer.Builder> onResume = UnaryOperator.identity();

    DrainingFleet(FakeRegistry registry) {
        registry.on("ListPeers", q -> list((ListPeersRequest) q));
        registry.on("GetPeer", q -> get(((GetPeerRequest) q).getId()));
        registry.on("DrainPeer", q -> drain((DrainPeerRequest) q));
        registry.on("ResumePeer", q -> resume(((ResumePeerRequest) q).getId()));
        registry.on("ListShards", q -> shards((ListShardsRequest) q));
        registry.on(
                "ListRebalanceStatus",
                q -> ListRebalanceStatusResponse.newBuilder()
                        .addStatuses(RebalanceStatus.newBuilder().setDetail("no node can take them"))
                        .build());
        registry.on("ListWorkers", q -> ListWorkersResponse.getDefaultInstance());
        registry.on("ListLeases", q -> lease());
        registry.on("ListAuditHeads", q -> journal((ListAuditHeadsRequest) q));
    }

    synchronized DrainingFleet with(String id, String zone, PeerAdminState state, int count) {
        peers.put(
                id,
                Peer.newBuilder()
                        .setId(id)
                        .setZone(zone)
                        .setMeta(RecordMeta.newBuilder().setCreateRevision(journal.isEmpty() ? 0 : journal.size() + 1))
                        .setLease(PeerLease.newBuilder().setId(1))
                        .setStatus(PeerStatus.PEER_STATUS_ALIVE)
                        .setAdminState(state)
                        .build());
        shards.put(id, count);
        return this;
    }

    /** From now on nobody lets go of anything. */
    synchronized DrainingFleet stuck() {
        stuck = true;
        return this;
    }

    /** Responds as if the caller's binding were limited to these labels, which all peers have. */
    synchronized void limitTo(String selector) {
        requiredSelector = selector;
        missingPeerCode = ErrorCode.FORBIDDEN;
    }

    synchronized void setTtlHours(long hours) {
        peers.replaceAll((id, peer) -> peer.toBuilder()
                .setLease(peer.getLease().toBuilder().setTtl(Durations.fromHours(hours)))
                .build());
    }

    /** Stops the keep-alives, but leaves the peers ALIVE. */
    synchronized void kill() {
        isRenewing = false;
    }

    /** Changes each peer's record when it is returned to service. */
    synchronized void onResume(UnaryOperator<Peer.Builder> change) {
        onResume = change;
    }

    /** Deletes each peer once it meets the condition, and registers one with a new id. */
    synchronized void replaceWhen(Predicate<String> condition) {
        isReplaced = condition;
    }

    private synchronized ListLeasesResponse lease() {
        remainingMs += isRenewing ? 1 : -1;
        return ListLeasesResponse.newBuilder()
                .addLeases(LeaseStatus.newBuilder()
                        .setState(LeaseState.LEASE_STATE_ALIVE)
                        .setRemaining(Durations.fromMillis(remainingMs)))
                .build();
    }

    synchronized String state(String id) {
        return peers.get(id).getAdminState().name().substring("PEER_ADMIN_STATE_".length());
    }

    synchronized int outMost() {
        return outMost;
    }

    private synchronized ListPeersResponse list(ListPeersRequest request) {
        if (!request.getLabelSelector().startsWith(requiredSelector)) {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "team may not list all peers", "Use a selector.");
        }
        peers.keySet().forEach(this::handOver);
        return ListPeersResponse.newBuilder()
                .addAllPeers(peers.values().stream()
                        .filter(peer -> request.getAdminStatesCount() == 0
                                || request.getAdminStatesList().contains(peer.getAdminState()))
                        .toList())
                .build();
    }

    private synchronized GetPeerResponse get(String id) {
        if (peers.containsKey(id) && isReplaced.test(id)) {
            with("new-" + id, peers.remove(id).getZone(), PeerAdminState.PEER_ADMIN_STATE_ACTIVE, 0);
        }
        if (!peers.containsKey(id)) {
            throw RegistryException.of(missingPeerCode, "peer " + id + " does not exist", "List the peers.");
        }
        handOver(id);
        return GetPeerResponse.newBuilder().setPeer(peers.get(id)).build();
    }

    private void handOver(String id) {
        Peer peer = peers.get(id);
        if (peer.getHandsOver() && !stuck && shards.merge(id, -1, Integer::sum) < 0) {
            peers.put(
                    id,
                    peer.toBuilder()
                            .setAdminState(PeerAdminState.PEER_ADMIN_STATE_DRAINED)
                            .clearHandsOver()
                            .build());
        }
    }

    private synchronized PeerMutationResponse drain(DrainPeerRequest request) {
        Peer peer = peers.get(request.getId());
        if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
            throw RegistryException.of(ErrorCode.PRECONDITION_FAILED, "peer is DRAINED", "resume it first");
        }
        return change(
                "DrainPeer",
                peer.toBuilder()
                        .setAdminState(PeerAdminState.PEER_ADMIN_STATE_DRAINING)
                        .setHandsOver(request.getHandOver())
                        .build(),
                request.getOptions().getDryRun());
    }

    private synchronized PeerMutationResponse resume(String id) {
        return change(
                "ResumePeer",
                onResume.apply(peers.get(id).toBuilder())
                        .setAdminState(PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                        .build(),
                false);
    }

    private PeerMutationResponse change(String verb, Peer after, boolean dryRun) {
        MutationResult.Builder result = MutationResult.newBuilder().setChanged(true);
        if (dryRun) {
            return PeerMutationResponse.newBuilder()
                    .setPeer(after)
                    .setResult(result.setDryRun(true))
                    .build();
        }
        peers.put(after.getId(), after);
        outMost = Math.max(outMost, (int) peers.values().stream()
                .filter(peer -> peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_ACTIVE)
                .count());
        journal.add(AuditEntry.newBuilder()
                .setRevision(journal.size() + 1)
                .setVerb(verb)
                .addChanges(RecordChange.newBuilder().setKind("peer").setName(after.getId()))
                .build());
        return PeerMutationResponse.newBuilder()
                .setPeer(after)
                .setResult(result.setRevision(journal.size()))
                .build();
    }

    /** The peer's, and one that it still works on though another shall own it. */
    private synchronized ListShardsResponse shards(ListShardsRequest request) {
        ListShardsResponse.Builder response = ListShardsResponse.newBuilder();
        String owner = request.getOwnerNodeId();
        for (int i = 0; i < (owner.isEmpty() ? 1 : shards.get(owner)); i++) {
            response.addShards(Shard.newBuilder().setNamespace("orders").setShardId("s-" + i));
        }
        return response.build();
    }

    private synchronized ListAuditResponse journal(ListAuditHeadsRequest request) {
        return ListAuditResponse.newBuilder()
                .addAllEntries(journal.stream()
                        .filter(entry -> entry.getRevision() >= request.getFromRevision()
                                && entry.getVerb().equals(request.getVerb()))
                        .toList())
                .build();
    }
}
