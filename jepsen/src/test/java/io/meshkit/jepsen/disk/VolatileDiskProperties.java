package io.meshkit.jepsen.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.jepsen.disk.TearingDisk.TornWriteCounts;
import io.meshkit.process.ConditionPoller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** What was synced is there after the power failed; what was not is there or not, sector by sector. */
class VolatileDiskProperties {
    private static final int SIZE = 64 << 10;
    private static final int SECTOR = 512;

    /** @param length 0: a sync */
    record Access(int offset, int length, byte value) {}

    @Provide
    Arbitrary<List<Access>> accesses() {
        Arbitrary<Access> writes = Combinators.combine(
                        Arbitraries.integers().between(0, SIZE - 1),
                        Arbitraries.integers().between(1, 10_000),
                        Arbitraries.bytes())
                .as((offset, length, value) -> new Access(offset, Math.min(length, SIZE - offset), value));
        return Arbitraries.frequencyOf(
                        net.jqwik.api.Tuple.of(4, writes),
                        net.jqwik.api.Tuple.of(1, Arbitraries.just(new Access(0, 0, (byte) 0))))
                .list()
                .ofMaxSize(20);
    }

    @Property(tries = 200, seed = "1")
    void power_losesOnlyWhatWasNotSynced(@ForAll("accesses") List<Access> accesses, @ForAll long seed)
            throws IOException {
        Path image = Files.createTempFile("volatile", ".img");
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(SIZE));
            VolatileDisk disk = new VolatileDisk(file);
            long handle = disk.open();
            byte[] written = new byte[SIZE];
            byte[] synced = new byte[SIZE];
            for (Access access : accesses) {
                if (access.length() == 0) {
                    disk.sync(handle);
                    synced = written.clone();
                } else {
                    Arrays.fill(written, access.offset(), access.offset() + access.length(), access.value());
                    disk.write(handle, access.offset(), ByteBuffer.wrap(written, access.offset(), access.length()));
                }
            }
            assertThat(read(disk, handle)).isEqualTo(written);

            disk.cutPower();
            assertThatThrownBy(() -> disk.sync(handle)).isInstanceOf(IOException.class);
            assertThatThrownBy(disk::open).isInstanceOf(IOException.class);
            TornWriteCounts torn = disk.restorePower(new Random(seed));

            assertThatThrownBy(() -> disk.write(handle, 0, ByteBuffer.allocate(1)))
                    .as("whoever opened it before")
                    .isInstanceOf(IOException.class);
            byte[] now = read(disk, disk.open());
            int unsynced = 0;
            int lost = 0;
            for (int from = 0; from < SIZE; from += SECTOR) {
                int to = from + SECTOR;
                boolean isOld = Arrays.equals(now, from, to, synced, from, to);
                boolean isNew = Arrays.equals(now, from, to, written, from, to);
                assertThat(isOld || isNew).as("sector at %d", from).isTrue();
                unsynced += Arrays.equals(synced, from, to, written, from, to) ? 0 : 1;
                lost += isNew ? 0 : 1;
            }
            assertThat(torn.lost() > 0 && torn.kept() > 0).isEqualTo(unsynced > 1);
            assertThat(lost > 0).isEqualTo(torn.lost() > 0);
        } finally {
            Files.delete(image);
        }
    }

    /** Somebody waits for a sync when the power fails: he never learns that it was done. */
    @Example
    void failSoon_takesTheNextSyncThatHasSomethingToLose() throws Exception {
        Path image = Files.createTempFile("volatile", ".img");
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(SIZE));
            VolatileDisk disk = new VolatileDisk(file);
            long handle = disk.open();

            disk.failAtNextSync();
            disk.sync(handle);
            disk.write(handle, 0, ByteBuffer.wrap(new byte[] {1}));
            disk.sync(handle);
            disk.write(handle, 0, ByteBuffer.wrap(new byte[] {2}));
            disk.write(handle, SECTOR, ByteBuffer.wrap(new byte[] {2}));
            Thread fails = Thread.ofPlatform().start(() -> {
                while (!disk.isFailing()) {
                    Thread.onSpinWait();
                }
                disk.cutPower();
            });
            assertThatThrownBy(() -> disk.sync(handle)).isInstanceOf(IOException.class);
            fails.join();

            assertThat(disk.restorePower(new Random(1))).isEqualTo(new TornWriteCounts(1, 1));
        } finally {
            Files.delete(image);
        }
    }

    private static byte[] read(VolatileDisk disk, long handle) throws IOException {
        ByteBuffer all = ByteBuffer.allocate(SIZE);
        disk.read(handle, 0, all);
        return all.array();
    }

    @Example
    void hangingSync_returnsOnlyWhenTheDelayEnds() throws Exception {
        Path image = Files.createTempFile("volatile", ".img");
        try (FileChannel file = FileChannel.open(image, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(SIZE));
            VolatileDisk disk = new VolatileDisk(file);
            long handle = disk.open();
            disk.write(handle, 0, ByteBuffer.wrap(new byte[] {7}));
            disk.delaySyncs(Long.MAX_VALUE);
            FutureTask<Boolean> sync = new FutureTask<>(() -> {
                disk.sync(handle);
                return true;
            });
            Thread.ofPlatform().daemon().start(sync);

            assertThat(ConditionPoller.await(30_000, 1, () -> disk.delayedSyncs() == 1))
                    .isTrue();
            assertThat(Files.readAllBytes(image)[0]).isZero();
            disk.delaySyncs(0);

            assertThat(sync.get(30, TimeUnit.SECONDS)).isTrue();
            assertThat(Files.readAllBytes(image)[0]).isEqualTo((byte) 7);
        } finally {
            Files.delete(image);
        }
    }
}
