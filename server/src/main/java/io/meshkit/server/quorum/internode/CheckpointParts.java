package io.meshkit.server.quorum.internode;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.CheckpointPart;
import io.omnirelay.transport.GrpcErrors;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A blocking iterator over the stream in which another member sends a checkpoint, a copy of its store's files for a
 * member that is too far behind to catch up from the Raft log.
 *
 * <p>The transfer may take any time, but each part must arrive within a timeout, which detects a sender whose disk
 * hangs. It must be closed; otherwise the sender stays blocked and serves no other member. Not thread-safe.
 */
final class CheckpointParts implements Iterator<CheckpointPart>, AutoCloseable {
    private final BlockingClientCall<?, CheckpointPart> call;
    private final long partTimeoutMs;
    private @Nullable CheckpointPart next;

    /** @param partTimeoutMs the timeout for each part; it must cover the sender's creation of the checkpoint */
    CheckpointParts(BlockingClientCall<?, CheckpointPart> call, long partTimeoutMs) {
        this.call = call;
        this.partTimeoutMs = partTimeoutMs;
    }

    /** @throws RegistryException if the member fails, or no part arrives in time */
    @Override
    public boolean hasNext() {
        if (next == null) {
            next = read();
        }
        return next != null;
    }

    private @Nullable CheckpointPart read() {
        try {
            return call.read(partTimeoutMs, TimeUnit.MILLISECONDS);
        } catch (StatusException e) {
            throw GrpcErrors.of(e);
        } catch (TimeoutException e) {
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "the checkpoint transfer timed out: no data was received for " + partTimeoutMs / 1_000 + " s",
                    "Check the network, and the disk of the sending member.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED, "this node is shutting down", "Retry on another node.");
        }
    }

    @Override
    public CheckpointPart next() {
        CheckpointPart part = next == null ? read() : next;
        next = null;
        if (part == null) {
            throw new NoSuchElementException();
        }
        return part;
    }

    @Override
    public void close() {
        call.cancel("the receiver has closed the checkpoint transfer", null);
    }
}
