package io.meshkit.raft.identity;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.FutureFailures;
import io.meshkit.raft.Acknowledgement;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this member's start history to every other member, to find out whether its data directory was restored from an
 * old copy. The history has one random id for each start (incarnation) of the member. It is sent until each member has
 * responded, and again periodically.
 *
 * <p>The others record the start, and object if the history lacks a start that they have recorded. They also report the
 * last log entry that this member acknowledged, which reveals a copy taken since its last start. The {@link VoteGate}
 * keeps this member from voting until a majority has accepted its directory. A single slow member may be the only one
 * that knows the acknowledged entry, so acceptances are passed to the gate only after all requests in flight have
 * completed.
 *
 * <p>One background thread calls {@link #sweep} periodically; responses arrive on any thread.
 */
final class IncarnationAnnouncer {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationAnnouncer.class);
    private static final long TIMEOUT_MS = 1_000;

    /** The interval between checks while the vote gate is closed. */
    private static final long CHECK_INTERVAL_MS = 100;

    private static final long OPEN_CHECK_INTERVAL_MS = 5_000;

    /** Starts are announced again after this time, because a member that has lost its data has forgotten them. */
    private static final long REPEAT_INTERVAL_MS = 60_000;

    private final NodeId self;
    private final Incarnations startHistory;
    private final VoteGate gate;
    private final PeerRpc peers;
    private final Supplier<Membership> membership;
    private final BiConsumer<NodeId, Acknowledgement> onAcknowledged;
    private final BiConsumer<NodeId, String> onObjection;
    private final Map<NodeId, Long> announcedNanos = new ConcurrentHashMap<>();
    private final Map<NodeId, String> refusals = new ConcurrentHashMap<>();

    /** The latest announcement to each member; completes with whether the member accepts the directory. */
    private final Map<NodeId, CompletableFuture<Boolean>> announcements = new HashMap<>();

    private boolean hasChecked;
    private long checkedNanos;

    /**
     * Creates the announcer.
     *
     * @param onAcknowledged called with each responding member and the last entry that it knows this member to have
     *     stored
     * @param onObjection called with the member that considers the directory an old copy, and its reason
     */
    IncarnationAnnouncer(
            NodeId self,
            Incarnations startHistory,
            VoteGate gate,
            PeerRpc peers,
            Supplier<Membership> membership,
            BiConsumer<NodeId, Acknowledgement> onAcknowledged,
            BiConsumer<NodeId, String> onObjection) {
        this.self = self;
        this.startHistory = startHistory;
        this.gate = gate;
        this.peers = peers;
        this.membership = membership;
        this.onAcknowledged = onAcknowledged;
        this.onObjection = onObjection;
    }

    void sweep(long nowNanos) {
        long sinceLastCheckMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - checkedNanos);
        if (hasChecked
                && (sinceLastCheckMs < CHECK_INTERVAL_MS
                        || (sinceLastCheckMs < OPEN_CHECK_INTERVAL_MS && gate.isOpen()))) {
            return;
        }
        hasChecked = true;
        checkedNanos = nowNanos;
        List<NodeId> dueMembers = membership.get().ids().stream()
                .filter(id -> !id.equals(self) && isDue(id, nowNanos))
                .toList();
        for (NodeId id : dueMembers) {
            announcements.put(
                    id,
                    peers.greet(id, startHistory, TIMEOUT_MS)
                            .thenApply(reply -> handleReply(id, nowNanos, reply))
                            .exceptionally(failure -> {
                                recordIfForbidden(id, failure);
                                return false;
                            }));
        }
        CompletableFuture<Void> allResponses =
                CompletableFuture.allOf(announcements.values().toArray(CompletableFuture<?>[]::new));
        for (NodeId id : dueMembers) {
            var unused = allResponses.thenAcceptBoth(announcements.get(id), (done, isAccepted) -> {
                if (isAccepted) {
                    gate.recordAcceptance(id);
                }
            });
        }
    }

    private boolean isDue(NodeId member, long nowNanos) {
        CompletableFuture<Boolean> latestAnnouncement = announcements.get(member);
        if (latestAnnouncement != null && !latestAnnouncement.isDone()) {
            return false;
        }
        Long lastAnnouncedNanos = announcedNanos.get(member);
        return lastAnnouncedNanos == null
                || nowNanos - lastAnnouncedNanos >= TimeUnit.MILLISECONDS.toNanos(REPEAT_INTERVAL_MS);
    }

    /** Returns why another member rejects this node as FORBIDDEN, with the remedy; empty if none does. */
    Optional<String> refusal() {
        return refusals.values().stream().sorted().findFirst();
    }

    private void recordIfForbidden(NodeId member, Throwable failure) {
        Throwable cause = FutureFailures.unwrap(failure);
        if (cause instanceof RegistryException error && error.code() == ErrorCode.FORBIDDEN) {
            String text = error.detail().getMessage() + ". " + error.detail().getHint();
            if (refusals.put(member, text) == null) {
                LOG.error("Member {} refuses this node's requests: {}", member, text);
            }
        }
    }

    private boolean handleReply(NodeId member, long sentNanos, GreetingReply reply) {
        refusals.remove(member);
        announcedNanos.put(member, sentNanos);
        reply.objection().ifPresent(reason -> onObjection.accept(member, reason));
        onAcknowledged.accept(member, reply.acknowledged());
        return reply.objection().isEmpty();
    }
}
