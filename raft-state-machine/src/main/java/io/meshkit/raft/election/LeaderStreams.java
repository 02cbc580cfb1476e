package io.meshkit.raft.election;

import io.meshkit.raft.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.jspecify.annotations.Nullable;

/**
 * The streams on which other members append to this one, by member. When a process ends, its kernel resets them at
 * once, so the end of the last one is the first sign that a leader is gone, but no proof.
 *
 * <p>Thread: any number; each {@link Stream} belongs to one call.
 */
public final class LeaderStreams {
    private final Map<NodeId, Integer> open = new HashMap<>();
    private volatile Consumer<NodeId> onBroken = member -> {};

    /** @param action called on a thread of the Raft port with the member whose last stream has ended */
    public void onBroken(Consumer<NodeId> action) {
        onBroken = action;
    }

    public Stream begin() {
        return new Stream();
    }

    /** Whether the member has an open stream to this one that has carried an append. */
    public synchronized boolean isOpen(NodeId member) {
        return open.containsKey(member);
    }

    private synchronized void opened(NodeId member) {
        open.merge(member, 1, Integer::sum);
    }

    /** True if it was the member's last stream. */
    private synchronized boolean closed(NodeId member) {
        return open.computeIfPresent(member, (id, count) -> count == 1 ? null : count - 1) == null;
    }

    /** One call. */
    public final class Stream {
        private @Nullable NodeId from;
        private boolean ended;

        public void carries(AppendEntriesRequestProto append) {
            if (from == null && !ended) {
                from = new NodeId(append.getServerRequest().getRequestorId().toStringUtf8());
                opened(from);
            }
        }

        /** May be called more than once. */
        public void ended() {
            NodeId member = from;
            if (ended || member == null) {
                ended = true;
                return;
            }
            ended = true;
            if (closed(member)) {
                onBroken.accept(member);
            }
        }
    }
}
