package io.meshkit.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class BlockedThreadTest {
    private final BlockedThread blocked = new BlockedThread();

    private Thread start(Callable<?> work) {
        return Thread.ofPlatform().daemon().start(new FutureTask<>(() -> {
            blocked.attach();
            return work.call();
        }));
    }

    @Test
    void systemCallThatHasNotReturned_countsUntilThereIsProgress() throws IOException {
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source();
                Pipe.SinkChannel unused = pipe.sink()) {
            start(() -> source.read(ByteBuffer.allocate(1)));

            Await.until("the read to count", () -> blocked.sample(1) >= 3 * HandoverPolicy.TICK_MS);

            assertThat(blocked.sample(2)).isZero();
        }
    }

    @Test
    void threadThatWaitsForWork_doesNotCount() {
        Thread idle = start(() -> {
            Thread.sleep(Long.MAX_VALUE);
            return "";
        });
        Await.until("the thread to wait", () -> idle.getState() == Thread.State.TIMED_WAITING);

        assertThat(blocked.sample(1) + blocked.sample(1) + blocked.sample(1)).isZero();
        idle.interrupt();
    }
}
