package io.meshkit.server.quorum.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.ServerCallStreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.CheckpointPart;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.api.Peers;
import io.meshkit.testing.Await;
import io.omnirelay.transport.GrpcErrors;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One member fetches at a time, but a receiver that is gone keeps nobody from it. */
class CheckpointSenderTest {
    private static final long FOR_EVER_MS = TimeUnit.DAYS.toMillis(1);

    @TempDir
    Path directory;

    private final FakeReplica replica = new FakeReplica();

    /** The other end of a call, as gRPC shows it to the sender. */
    private static final class Receiver extends ServerCallStreamObserver<CheckpointPart> {
        final BlockingQueue<CheckpointPart> parts = new LinkedBlockingQueue<>();
        final CompletableFuture<ErrorCode> end = new CompletableFuture<>();
        private final boolean takes;
        private volatile boolean cancelled;
        private Runnable onCancel = () -> {};

        Receiver(boolean takes) {
            this.takes = takes;
        }

        void cancel() {
            cancelled = true;
            onCancel.run();
        }

        ErrorCode ended() throws Exception {
            return end.get(30, TimeUnit.SECONDS);
        }

        @Override
        public boolean isReady() {
            return takes && !cancelled;
        }

        @Override
        public boolean isCancelled() {
            return cancelled;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {
            onCancel = handler;
        }

        @Override
        public void onNext(CheckpointPart part) {
            parts.add(part);
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(GrpcErrors.of(failure).code());
        }

        @Override
        public void onCompleted() {
            end.complete(null);
        }

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}
    }

    @BeforeEach
    void fill() {
        replica.apply(Peers.register("p-1"));
    }

    /** What was sent lies in the directory until its sender has ended. */
    @AfterEach
    void close() throws Exception {
        Await.until(() -> directory.resolve("sending").toFile().list().length == 0);
        replica.close();
    }

    /** Asks until the one before has ended. */
    private static void assertNextIsServed(CheckpointSender sender) throws Exception {
        long start = System.nanoTime();
        ErrorCode end = ErrorCode.OVERLOADED;
        while (end == ErrorCode.OVERLOADED && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(30)) {
            Receiver next = new Receiver(true);
            sender.send(FeatureLevel.NEWEST, next);
            end = next.ended();
        }
        assertThat(end).isNull();
    }

    @Test
    void firstPart_saysHowMuchWillCome() throws Exception {
        Receiver receiver = new Receiver(true);
        new CheckpointSender(replica, directory.resolve("sending"), () -> 0).send(FeatureLevel.NEWEST, receiver);

        assertThat(receiver.ended()).isNull();
        List<CheckpointPart> parts = List.copyOf(receiver.parts);
        assertThat(parts.getFirst().getBegin().getRemainingBytes())
                .isPositive()
                .isEqualTo(parts.getLast().getManifest().getSizeBytes());
    }

    @Test
    void receiverOfAnOlderVersion_isNotifiedThatItsVersionCannotReadTheState() throws Exception {
        replica.raiseToNewestFeatureLevel();
        CheckpointSender sender = new CheckpointSender(replica, directory.resolve("sending"), () -> 0);
        Receiver old = new Receiver(true);
        sender.send(0, old);
        assertThat(old.ended()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(old.parts).isEmpty();
        assertNextIsServed(sender);
    }

    @Test
    void receiverThatTakesNothing_isGivenUp() throws Exception {
        CheckpointSender sender = new CheckpointSender(replica, directory.resolve("sending"), () -> 0, 50);
        Receiver silent = new Receiver(false);
        sender.send(FeatureLevel.NEWEST, silent);

        assertThat(silent.ended()).isEqualTo(ErrorCode.INTERNAL);
        assertNextIsServed(sender);
    }

    @Test
    void receiverThatGoes_endsItsTransfer_alsoBetweenTwoParts() throws Exception {
        CheckpointSender slow = new CheckpointSender(replica, directory.resolve("sending"), () -> 1, FOR_EVER_MS);
        Receiver goes = new Receiver(true);
        slow.send(FeatureLevel.NEWEST, goes);
        while (!goes.parts.take().hasData()) {
            // The pause comes after the first data.
        }
        Receiver other = new Receiver(true);
        slow.send(FeatureLevel.NEWEST, other);
        assertThat(other.ended()).isEqualTo(ErrorCode.OVERLOADED);

        goes.cancel();

        long start = System.nanoTime();
        CheckpointPart first = null;
        while (first == null && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(30)) {
            Receiver next = new Receiver(true);
            slow.send(FeatureLevel.NEWEST, next);
            first = next.parts.poll(100, TimeUnit.MILLISECONDS);
            next.cancel();
        }
        assertThat(first).isNotNull();
    }
}
