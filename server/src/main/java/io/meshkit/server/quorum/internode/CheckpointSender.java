package io.meshkit.server.quorum.internode;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.stub.ServerCallStreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.CheckpointPart;
import io.meshkit.raft.Replica;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.transport.GrpcErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a checkpoint (a copy of the store's files) and streams it to a member that is too far behind to catch up from
 * the Raft log. It sends one at a time, rate-limited and with flow control, so that the quorum is barely affected.
 *
 * <p>Thread-safe. Each transfer has its own thread, because gRPC signals readiness on the call's thread. It is a
 * platform thread, because verifying the store would keep a virtual thread's carrier busy.
 */
final class CheckpointSender {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointSender.class);
    private static final int CHUNK_BYTES_MAX = 256 * 1024;
    private static final int CHUNK_BYTES_MIN = 4 * 1024;

    /** How long a receiver may read nothing. Syncing a file takes time, but a dead receiver must not block others. */
    private static final long RECEIVER_STALL_MS = 60_000;

    private final Replica replica;
    private final Path workDirectory;
    private final LongSupplier rate;
    private final long receiverStallMs;
    private final Semaphore transferPermit = new Semaphore(1);

    /**
     * @param workDirectory a directory on the store's file system, so that a checkpoint can consist of hard links
     * @param rate supplies the rate limit of each transfer in bytes per second, or 0 for no limit
     */
    CheckpointSender(Replica replica, Path workDirectory, LongSupplier rate) {
        this(replica, workDirectory, rate, RECEIVER_STALL_MS);
    }

    CheckpointSender(Replica replica, Path workDirectory, LongSupplier rate, long receiverStallMs) {
        this.replica = replica;
        this.workDirectory = workDirectory;
        this.rate = rate;
        this.receiverStallMs = receiverStallMs;
    }

    /**
     * Starts a transfer.
     *
     * @param receiverFeatureLevel the highest feature level (version of the replicated behaviour) that the receiver's
     *     version supports
     */
    void send(int receiverFeatureLevel, ServerCallStreamObserver<CheckpointPart> observer) {
        int level = replica.featureLevel();
        if (FeatureLevel.ofMember(receiverFeatureLevel) < level) {
            observer.onError(GrpcErrors.toGrpc(RegistryException.precondition(
                    "the quorum has reached feature level " + level + ", which this member's version does not support",
                    "Upgrade this member to the version of the others.")));
            return;
        }
        Transfer transfer = new Transfer(observer);
        observer.setOnReadyHandler(transfer.ready::release);
        observer.setOnCancelHandler(transfer::onCancel);
        Thread.ofPlatform().name("checkpoint-sender").daemon().start(() -> run(transfer));
    }

    private void run(Transfer transfer) {
        if (!transferPermit.tryAcquire()) {
            transfer.observer.onError(GrpcErrors.toGrpc(RegistryException.of(
                    ErrorCode.OVERLOADED,
                    "the node sends one checkpoint (a copy of its data) at a time, and another member is fetching one",
                    "Retry when that transfer has finished.")));
            return;
        }
        try {
            Files.createDirectories(workDirectory);
            Path directory = workDirectory.resolve("sending-" + System.nanoTime());
            try {
                replica.checkpoint(directory);
                transfer.sendAll(directory);
            } finally {
                DurableFiles.deleteTree(directory);
            }
            transfer.observer.onCompleted();
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "Failed to send a checkpoint (a copy of this node's data) to another member, which"
                            + " cannot catch up until a transfer succeeds. If this repeats, check this node's disk"
                            + " and the network",
                    e);
            transfer.fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            transferPermit.release();
        }
    }

    /** One checkpoint transfer. */
    private final class Transfer {
        private final ServerCallStreamObserver<CheckpointPart> observer;
        private final Semaphore ready = new Semaphore(0);
        private final CountDownLatch disconnected = new CountDownLatch(1);
        private final MessageDigest manifestDigest = Sha256.newDigest();
        private final long bytesPerSecond = rate.getAsLong();
        // Use smaller chunks at a low rate, so that the receiver does not time out between them.
        private final int chunkBytes =
                bytesPerSecond == 0 ? CHUNK_BYTES_MAX : Math.clamp(bytesPerSecond, CHUNK_BYTES_MIN, CHUNK_BYTES_MAX);
        private final long startedNanos = System.nanoTime();
        private long sentBytes;

        Transfer(ServerCallStreamObserver<CheckpointPart> observer) {
            this.observer = observer;
        }

        void onCancel() {
            disconnected.countDown();
            ready.release();
        }

        void sendAll(Path directory) throws IOException, InterruptedException {
            List<Path> files;
            try (Stream<Path> walk = Files.walk(directory)) {
                files = walk.filter(Files::isRegularFile).sorted().toList();
            }
            long remainingBytes = 0;
            for (Path file : files) {
                remainingBytes += Files.size(file);
            }
            for (Path file : files) {
                sendFile(directory.relativize(file).toString(), file, remainingBytes);
                remainingBytes -= Files.size(file);
            }
            send(CheckpointPart.newBuilder()
                    .setManifest(CheckpointPart.Manifest.newBuilder()
                            .setFiles(files.size())
                            .setSizeBytes(sentBytes)
                            .setSha256(ByteString.copyFrom(manifestDigest.digest())))
                    .build());
            LOG.info("Sent a checkpoint of {} files, {} bytes", files.size(), sentBytes);
        }

        private void sendFile(String path, Path file, long remainingBytes) throws IOException, InterruptedException {
            send(CheckpointPart.newBuilder()
                    .setBegin(CheckpointPart.FileBegin.newBuilder()
                            .setPath(path)
                            .setSizeBytes(Files.size(file))
                            .setRemainingBytes(remainingBytes))
                    .build());
            MessageDigest contentDigest = Sha256.newDigest();
            try (InputStream in = Files.newInputStream(file)) {
                for (byte[] chunk = in.readNBytes(chunkBytes); chunk.length > 0; chunk = in.readNBytes(chunkBytes)) {
                    contentDigest.update(chunk);
                    send(CheckpointPart.newBuilder()
                            .setData(UnsafeByteOperations.unsafeWrap(chunk))
                            .build());
                    sentBytes += chunk.length;
                    throttle();
                }
            }
            byte[] hash = contentDigest.digest();
            manifestDigest.update(path.getBytes(StandardCharsets.UTF_8));
            manifestDigest.update(hash);
            send(CheckpointPart.newBuilder()
                    .setEnd(CheckpointPart.FileEnd.newBuilder().setSha256(ByteString.copyFrom(hash)))
                    .build());
        }

        private void send(CheckpointPart part) throws IOException, InterruptedException {
            while (!observer.isReady()) {
                if (observer.isCancelled()) {
                    throw new IOException("the receiver has disconnected");
                }
                if (!ready.tryAcquire(receiverStallMs, TimeUnit.MILLISECONDS)) {
                    throw new IOException("the receiver has read nothing for " + receiverStallMs + " ms");
                }
            }
            observer.onNext(part);
        }

        private void throttle() throws IOException, InterruptedException {
            if (bytesPerSecond > 0) {
                double dueNanos = sentBytes * 1e9 / bytesPerSecond;
                long aheadNanos = (long) dueNanos - (System.nanoTime() - startedNanos);
                if (aheadNanos > 0 && disconnected.await(aheadNanos, TimeUnit.NANOSECONDS)) {
                    throw new IOException("the receiver has disconnected");
                }
            }
        }

        void fail(Exception cause) {
            if (!observer.isCancelled()) {
                observer.onError(GrpcErrors.toGrpc(toRegistryException(cause)));
            }
        }
    }

    private static RegistryException toRegistryException(Exception cause) {
        if (cause instanceof RegistryException registryException) {
            return registryException;
        }
        return CorruptionException.findIn(cause).isPresent()
                ? RegistryException.of(
                        ErrorCode.CORRUPTION,
                        "the sending member's store is corrupted",
                        "Fetch the checkpoint from another member.")
                : RegistryException.of(
                        ErrorCode.INTERNAL,
                        "the checkpoint (a copy of the data for a member that is catching up) could not be sent",
                        "See the log of the sending member.",
                        cause);
    }
}
