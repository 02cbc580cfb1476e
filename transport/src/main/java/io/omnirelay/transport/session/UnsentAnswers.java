package io.omnirelay.transport.session;

import io.omnirelay.session.v1.SessionAnswer;
import io.omnirelay.session.v1.SessionFrame;
import io.omnirelay.transport.internal.call.SharedPool.Claim;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answers of a session that have not reached the network. All of them are counted somewhere. A call with a large
 * response does not complete until that has left, so its service counts it. Other answers are charged to the connection.
 *
 * <p>Not thread-safe; the session's lock guards it.
 */
final class UnsentAnswers {
    /** A call with a smaller response completes without waiting for the writer. */
    private static final int LARGE_ANSWER_BYTES = 4 << 10;

    private static final int ANSWER_OVERHEAD_BYTES = 128;

    /** @param waiting the call, if it completes only when the answer has left */
    private record Entry(SessionAnswer answer, @Nullable InnerCall<?, ?> waiting) {
        int chargedBytes() {
            return waiting == null ? answer.getSerializedSize() + ANSWER_OVERHEAD_BYTES : 0;
        }
    }

    private final Claim memory;
    private final Deque<Entry> queue = new ArrayDeque<>();
    private long queuedBytes;

    // These describe the answers that are in the stream's buffers.
    private final List<InnerCall<?, ?>> writtenCalls = new ArrayList<>();
    private long writtenChargedBytes;

    UnsentAnswers(Claim memory) {
        this.memory = memory;
    }

    /** Returns true if the call must wait until another method returns it. */
    boolean add(SessionAnswer answer, @Nullable InnerCall<?, ?> call) {
        Entry entry = new Entry(answer, answer.getPayload().size() >= LARGE_ANSWER_BYTES ? call : null);
        queue.add(entry);
        queuedBytes += answer.getSerializedSize();
        memory.addOrEvict(entry.chargedBytes());
        return entry.waiting() != null;
    }

    int queued() {
        return queue.size();
    }

    long queuedBytes() {
        return queuedBytes;
    }

    boolean isEmpty() {
        return queue.isEmpty() && writtenCalls.isEmpty();
    }

    /** Moves at least one answer into a frame, if there is one. */
    void moveInto(SessionFrame.Builder frame, int bytesMax) {
        int bytes = 0;
        while (!queue.isEmpty()) {
            int size = queue.getFirst().answer().getSerializedSize();
            if (frame.getAnswersCount() > 0 && bytes + size > bytesMax) {
                return;
            }
            Entry entry = queue.removeFirst();
            frame.addAnswers(entry.answer());
            queuedBytes -= size;
            bytes += size;
            writtenChargedBytes += entry.chargedBytes();
            if (entry.waiting() != null) {
                writtenCalls.add(entry.waiting());
            }
        }
    }

    boolean hasWritten() {
        return writtenChargedBytes > 0 || !writtenCalls.isEmpty();
    }

    /** Call this when the stream's buffers are empty. Returns the calls that can complete. */
    List<InnerCall<?, ?>> takeWritten() {
        memory.subtract(writtenChargedBytes);
        writtenChargedBytes = 0;
        List<InnerCall<?, ?>> calls = List.copyOf(writtenCalls);
        writtenCalls.clear();
        return calls;
    }

    /** Call this when the stream has ended. Returns the calls that can complete. */
    List<InnerCall<?, ?>> close() {
        memory.close();
        return takeWritten();
    }

    /** Drops the answers that are in no frame yet. Returns the calls that can complete. */
    List<InnerCall<?, ?>> dropQueued() {
        List<InnerCall<?, ?>> calls = new ArrayList<>();
        for (Entry entry : queue) {
            memory.subtract(entry.chargedBytes());
            if (entry.waiting() != null) {
                calls.add(entry.waiting());
            }
        }
        queue.clear();
        queuedBytes = 0;
        return calls;
    }
}
