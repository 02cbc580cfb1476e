package io.meshkit.raft.identity;

import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Announces this start to each other member until it has answered, and again from time to time. The others remember
 * the start, and object if this member's directory lacks an earlier one. The leader also reports what this member has
 * acknowledged, which reveals a copy that was taken since the last start.
 *
 * <p>Thread: {@link #sweep} the sweeper's; answers come on any.
 */
final class IncarnationAnnouncer {
    private static final long TIMEOUT_MS = 1_000;

    /** Interval between checks while the vote gate is closed; {@link #LOOK_OPEN_MS} applies once it is open. */
    private static final long LOOK_MS = 100;

    private static final long LOOK_OPEN_MS = 5_000;

    /** Starts are announced again after this time, because a member that has lost its data has forgotten them. */
    private static final long AGAIN_MS = 60_000;

    private final NodeId self;
    private final Incarnations starts;
    private final VoteGate gate;
    private final PeerRpc peers;
    private final Supplier<Membership> membership;
    private final LongSupplier lastHeldIndex;
    private final BiConsumer<NodeId, String> onObjection;
    private final Map<NodeId, Long> notifiedNanos = new HashMap<>();
    private final Set<NodeId> asked = new HashSet<>();
    private boolean hasLooked;
    private long lookedNanos;

    /** @param onObjection called with the member that knows the directory as an old copy, and its reason */
    IncarnationAnnouncer(
            NodeId self,
            Incarnations starts,
            VoteGate gate,
            PeerRpc peers,
            Supplier<Membership> membership,
            LongSupplier lastHeldIndex,
            BiConsumer<NodeId, String> onObjection) {
        this.self = self;
        this.starts = starts;
        this.gate = gate;
        this.peers = peers;
        this.membership = membership;
        this.lastHeldIndex = lastHeldIndex;
        this.onObjection = onObjection;
    }

    void sweep(long nowNanos) {
        long sinceMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - lookedNanos);
        if (hasLooked && (sinceMs < LOOK_MS || (sinceMs < LOOK_OPEN_MS && gate.isOpen()))) {
            return;
        }
        hasLooked = true;
        lookedNanos = nowNanos;
        for (Member member : membership.get().members()) {
            NodeId id = member.id();
            if (!id.equals(self) && begin(id, nowNanos)) {
                var unused = peers.greet(id, starts, TIMEOUT_MS)
                        .whenComplete((reply, failure) -> answered(id, nowNanos, reply, failure));
            }
        }
    }

    private synchronized boolean begin(NodeId member, long nowNanos) {
        Long notified = notifiedNanos.get(member);
        boolean isDue = notified == null || nowNanos - notified >= TimeUnit.MILLISECONDS.toNanos(AGAIN_MS);
        return isDue && asked.add(member);
    }

    private void answered(NodeId member, long askedNanos, @Nullable GreetingReply reply, @Nullable Throwable failure) {
        synchronized (this) {
            asked.remove(member);
            if (failure == null) {
                notifiedNanos.put(member, askedNanos);
            }
        }
        if (failure != null || reply == null) {
            return;
        }
        Optional<String> objection = reply.objection().or(() -> missingEntries(reply.acknowledgedIndex()));
        if (objection.isPresent()) {
            onObjection.accept(member, objection.get());
        } else {
            gate.known(member);
        }
    }

    /** Compared here, after the reply, because the log may have grown since the announcement was sent. */
    private Optional<String> missingEntries(long acknowledgedIndex) {
        // A returning member has given up its former acknowledgements.
        if (acknowledgedIndex == 0 || gate.isReturning()) {
            return Optional.empty();
        }
        long held = lastHeldIndex.getAsLong();
        return held >= acknowledgedIndex
                ? Optional.empty()
                : Optional.of("it has acknowledged log entry " + acknowledgedIndex + ", but its log ends at " + held);
    }
}
