package io.meshkit.server.quorum.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.NodeId;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.Table;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.testing.Await;
import io.meshkit.v1.Scrub;
import io.meshkit.v1.Scrub.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {
    private static final Table TABLE = new Table("rows");
    private static final long DAY_MS = 86_400_000;

    private final AtomicLong nowMs = new AtomicLong(20_000 * DAY_MS);
    private final AtomicLong passedMs = new AtomicLong();
    private final AtomicLong rate = new AtomicLong();
    private final CountDownLatch hasEnded = new CountDownLatch(1);
    private final Reports reports = new Reports();
    private final MetricRegistry metrics = new MetricRegistry();

    @TempDir
    Path directory;

    private RocksDbStore store;
    private Scrubber scrubber;

    private final class StoreData implements Scrubber.Data {
        @Override
        public void verify(LongConsumer bytesRead) {
            try {
                store.verify(bytesRead);
            } finally {
                hasEnded.countDown();
            }
        }

        @Override
        public long lastSuccessMs() {
            return passedMs.get();
        }

        @Override
        public void recordSuccess(long timeMs) {
            passedMs.set(timeMs);
        }
    }

    @BeforeEach
    void start() {
        store = RocksDbStore.open(directory, List.of(TABLE));
        store.write(new WriteBatch().put(TABLE, new byte[] {1}, new byte[] {2}));
        store.flush();
        scrubber = new Scrubber(
                        new NodeId("node-1"),
                        new StoreData(),
                        () -> new ScrubSchedule(DAY_MS, 0, 1),
                        rate::get,
                        new SuppliedClock(nowMs::get, () -> TimeUnit.MILLISECONDS.toNanos(nowMs.get())),
                        reports,
                        metrics)
                .start();
    }

    @AfterEach
    void stop() {
        scrubber.close();
        store.close();
    }

    @Test
    void turnHasCome_scrubsAndRecordsIt() {
        nowMs.addAndGet(DAY_MS);
        Await.until(() -> passedMs.get() == nowMs.get());

        Scrub scrub = ended(0);
        assertThat(scrub.getState()).isEqualTo(State.PASSED);
        assertThat(metrics.counter("meshkit_scrub_read_bytes_total").getCount())
                .isPositive()
                .isEqualTo(scrub.getBytesRead());
        assertThat(metrics.getGauges()
                        .get("meshkit_scrub_last_success_timestamp_seconds")
                        .getValue())
                .isEqualTo(nowMs.get() / 1_000);
    }

    @Test
    void damage_isShownAndReported() throws IOException {
        Path file = DurableFiles.list(directory).stream()
                .filter(each -> each.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        Files.write(file, new byte[(int) Files.size(file)]);

        Scrub scrub = ended(scrubber.request());

        assertThat(scrub.getState()).isEqualTo(State.CORRUPTED);
        assertThat(scrub.getFile()).isEqualTo(file.toString());
        Await.until(() -> !reports.causes.isEmpty());
        assertThat(reports.causes).singleElement().isInstanceOf(CorruptionException.class);
        assertThat(passedMs).hasValue(0);
    }

    @Test
    void otherFailure_isNotCorruption() {
        store.close();

        assertThat(ended(scrubber.request()).getState()).isEqualTo(State.FAILED);
        assertThat(reports.causes).isEmpty();
        assertThat(passedMs).hasValue(0);
    }

    @Test
    void slowScrub_queuesOneMore_andEndsWhenClosed() throws InterruptedException {
        rate.set(1);
        long first = scrubber.request();
        Await.until(() -> scrubber.await(first, Deadline.inMs(0)).getBytesRead() > 0);

        long second = scrubber.request();

        assertThat(scrubber.request()).isEqualTo(second).isNotEqualTo(first);
        assertThat(scrubber.await(second, Deadline.inMs(50)).getState()).isEqualTo(State.QUEUED);
        assertThat(scrubber.await(first, Deadline.inMs(0)).getState()).isEqualTo(State.RUNNING);
        scrubber.close();
        assertThat(hasEnded.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(passedMs).hasValue(0);
    }

    @Test
    void unknownScrub_isNotFound() {
        assertThatThrownBy(() -> ended(0)).hasMessageContaining("not run a scrub since it started");
        long id = scrubber.request();
        assertThatThrownBy(() -> ended(id - 1)).hasMessageContaining("not run scrub " + (id - 1));
        assertThatThrownBy(() -> ended(id + 1)).hasMessageContaining("not run scrub " + (id + 1));
    }

    private Scrub ended(long id) {
        return scrubber.await(id, Deadline.inMs(60_000));
    }
}
