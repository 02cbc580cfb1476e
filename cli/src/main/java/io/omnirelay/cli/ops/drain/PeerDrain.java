package io.omnirelay.cli.ops.drain;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.DrainPeerRequest;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListRebalanceStatusRequest;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RebalanceServiceGrpc;
import io.meshkit.v1.RebalanceStatus;
import io.meshkit.v1.Shard;
import io.meshkit.v1.ShardServiceGrpc;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Poller.UnmetCondition;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Progress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Starts to drain peers (service instances), so that the registry moves their shards to other peers, and waits until
 * they have none. While it waits, it shows the shards that each peer still owns (is assigned) or holds (works on).
 */
public final class PeerDrain {
    /** With more peers than these, their number is shown instead of their names. */
    private static final int NAMES_SHOWN_MAX = 3;

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The maximum number of shards to count for the progress text. */
    private static final int SHARD_COUNT_MAX = 5_000;

    private static final PageRequest PAGE =
            PageRequest.newBuilder().setSize(500).build();

    private final Session session;
    private final Poller poller;
    private final OptionalChecks checks;
    private boolean mayListAllPeers = true;

    public PeerDrain(Session session, Poller poller) {
        this.session = session;
        this.poller = poller;
        this.checks = new OptionalChecks(poller);
    }

    /**
     * Starts to drain a peer, unless it is already drained.
     *
     * @param selector the selector that matched the peer, or "" if it is drained alone
     * @return the response. Its peer has {@code hands_over} set only if the registry is moving the shards, so that
     *     there is something to wait for
     */
    public PeerMutationResponse begin(String id, String selector, MutationOptions options) {
        DrainPeerRequest request = DrainPeerRequest.newBuilder()
                .setId(id)
                .setHandOver(true)
                .setSelectedBy(selector)
                .build();
        try {
            return session.call(PeerServiceGrpc.getDrainPeerMethod(), request, options);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                throw e;
            }
            Peer peer = get(id);
            if (peer.getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
                return PeerMutationResponse.newBuilder()
                        .setPeer(peer)
                        .setResult(MutationResult.newBuilder()
                                .setRevision(peer.getMeta().getModRevision())
                                .setDryRun(options.getDryRun()))
                        .build();
            }
            throw e;
        }
    }

    public Peer get(String id) {
        return session.call(
                        PeerServiceGrpc.getGetPeerMethod(),
                        GetPeerRequest.newBuilder().setId(id).build())
                .getPeer();
    }

    /**
     * Waits until all the peers are drained.
     *
     * @return false if the wait was stopped
     * @throws RegistryException PRECONDITION_FAILED on timeout, or if a peer was returned to service
     */
    public boolean await(Collection<String> ids) {
        String label = "draining " + (ids.size() > NAMES_SHOWN_MAX ? ids.size() + " peers" : String.join(", ", ids));
        DrainProgress progress = new DrainProgress(label, ids.size());
        boolean isDone = poller.await(() -> {
            List<String> drainingIds = stillDraining(ids);
            return drainingIds.isEmpty() ? Optional.empty() : Optional.of(progress.current(drainingIds));
        });
        if (isDone) {
            ids.forEach(this::requireDrained);
        }
        return isDone;
    }

    private List<String> stillDraining(Collection<String> ids) {
        if (ids.size() > 1 && mayListAllPeers) {
            try {
                return listDraining(ids);
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.FORBIDDEN) {
                    throw e;
                }
                mayListAllPeers = false;
            }
        }
        return ids.stream()
                .filter(id -> get(id).getAdminState() == PeerAdminState.PEER_ADMIN_STATE_DRAINING)
                .toList();
    }

    private List<String> listDraining(Collection<String> ids) {
        return session.visible()
                .list(
                        PeerServiceGrpc.getListPeersMethod(),
                        ListPeersRequest.newBuilder()
                                .setPage(PAGE)
                                .addAdminStates(PeerAdminState.PEER_ADMIN_STATE_DRAINING)
                                .build(),
                        Peer.class)
                .map(Peer::getId)
                .filter(Set.copyOf(ids)::contains)
                .toList();
    }

    /** Computes the progress text. That takes several calls, so the result is cached between polls. */
    private final class DrainProgress {
        private final String label;
        private final int peerCount;
        private long totalWork;
        private long refreshedNanos;
        private UnmetCondition cachedProgress = new UnmetCondition("", "");

        DrainProgress(String label, int peerCount) {
            this.label = label;
            this.peerCount = peerCount;
        }

        UnmetCondition current(List<String> drainingIds) {
            long now = System.nanoTime();
            if (cachedProgress.progressText().isEmpty() || now - refreshedNanos >= REFRESH_NANOS) {
                refreshedNanos = now;
                cachedProgress = checks.read("which shards are left", () -> fetchProgress(drainingIds))
                        .orElseGet(() -> progressWithoutShards(drainingIds));
            }
            return cachedProgress;
        }

        private UnmetCondition progressWithoutShards(List<String> drainingIds) {
            return new UnmetCondition(
                    Progress.formatBar(label, peerCount - drainingIds.size(), peerCount),
                    drainingIds.getFirst() + " is out of service, but is not drained yet");
        }

        /** For several peers, reports how many are left, and what the first of them still has. */
        private UnmetCondition fetchProgress(List<String> drainingIds) {
            String firstPeer = drainingIds.getFirst();
            Map<String, Long> ownedCounts =
                    countShards(ListShardsRequest.newBuilder().setOwnerNodeId(firstPeer), shard -> true);
            Map<String, Long> heldCounts = countShards(
                    ListShardsRequest.newBuilder().setHolderNodeId(firstPeer),
                    shard -> !shard.getOwnerNodeId().equals(firstPeer));
            long remainingWork = peerCount > 1 ? drainingIds.size() : sum(ownedCounts) + sum(heldCounts);
            totalWork = peerCount > 1 ? peerCount : Math.max(totalWork, remainingWork);
            StringJoiner text = new StringJoiner("; ");
            heldCounts.forEach((namespace, count) ->
                    text.add(firstPeer + " has not released " + formatShardCount(count) + " of " + namespace + " yet"));
            ownedCounts.forEach((namespace, count) ->
                    text.add("no other owner yet for " + formatShardCount(count) + " of " + namespace
                            + checks.read("the rebalancing of " + namespace, () -> rebalanceDetail(namespace))
                                    .orElse("")));
            return new UnmetCondition(
                    Progress.formatBar(label, totalWork - remainingWork, totalWork) + "  " + text,
                    text.length() == 0 ? firstPeer + " has no shards, and is not drained yet" : text.toString());
        }
    }

    private static String formatShardCount(long shards) {
        return shards + (shards == 1 ? " shard" : " shards");
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Counts the matching shards by namespace. */
    private Map<String, Long> countShards(ListShardsRequest.Builder request, Predicate<Shard> filter) {
        return session.visible()
                .list(
                        ShardServiceGrpc.getListShardsMethod(),
                        request.setPage(PAGE).build(),
                        Shard.class)
                .limit(SHARD_COUNT_MAX)
                .filter(filter)
                .collect(Collectors.groupingBy(Shard::getNamespace, TreeMap::new, Collectors.counting()));
    }

    private String rebalanceDetail(String namespace) {
        String detail = session
                .call(
                        RebalanceServiceGrpc.getListRebalanceStatusMethod(),
                        ListRebalanceStatusRequest.newBuilder()
                                .setNamespace(namespace)
                                .build())
                .getStatusesList()
                .stream()
                .map(RebalanceStatus::getDetail)
                .collect(Collectors.joining());
        return detail.isEmpty() ? "" : " (" + detail + ")";
    }

    private void requireDrained(String id) {
        Peer peer = get(id);
        if (peer.getAdminState() != PeerAdminState.PEER_ADMIN_STATE_DRAINED) {
            throw RegistryException.precondition(
                    "peer " + peer.getId() + " was returned to service by "
                            + peer.getMeta().getUpdatedBy() + " before its drain had finished",
                    "Check with that user, and then drain the peer again.");
        }
    }

    static boolean needsApproval(RegistryException error) {
        return error.code() == ErrorCode.FORBIDDEN && error.detail().getField().equals("options.approvalId");
    }

    static RegistryException approvalRequired(RegistryException refusal) {
        return new RegistryException(
                refusal.detail().toBuilder()
                        .setHint("An approval covers one change, so drain and resume each peer by its id, without"
                                + " --selector. For example, run `omnirelay mesh peers drain ID --request-approval`,"
                                + " and once that is approved, `omnirelay mesh peers drain ID --approval APPROVAL`."
                                + " This command may have left peers drained; `omnirelay mesh peers list` shows them.")
                        .build(),
                refusal);
    }
}
