package io.meshkit.server.leader.replication;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.BlockingWatch;
import io.meshkit.client.WatchSignal;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.replication.BackfillDiff;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.v1.BackfillRequest;
import io.meshkit.v1.ChangeOrigin;
import io.meshkit.v1.CopiedRecord;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Replication;
import io.meshkit.v1.WatchResponse;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * A full copy of another region's replicated records, used when this region cannot catch up from the stream of changes.
 * {@link #fetch} downloads the records of one revision to a temporary file, and {@link #apply} proposes the differences
 * to this region's Raft log.
 *
 * <p>The file is needed because the source retains a past revision only for a while. Downloading first also leaves this
 * region intact if the source fails during the transfer. Not thread-safe.
 */
final class Backfill implements AutoCloseable {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final String id = UUID.randomUUID().toString();
    private final FileChannel file;
    private ChangeOrigin origin = ChangeOrigin.getDefaultInstance();
    /** The replication settings, which are among the copied records. Their scope says which records are replicated. */
    private Replication replication = Replication.getDefaultInstance();

    private long recordCount;

    Backfill(Path directory) throws IOException {
        // On Unix the file is unlinked at once, so nothing is left after kill -9.
        this.file = FileChannel.open(
                directory.resolve("backfill-" + id),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Writes the initial state that the watch delivers, which is all replicated records, to the temporary file. */
    void fetch(BlockingWatch watch) throws InterruptedException, IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        WatchResponse message = readNext(watch);
        if (!message.getOpened().hasOrigin()) {
            // The origin is the source region's position in the change stream. It is missing if its records are
            // incomplete.
            throw RegistryException.of(
                    ErrorCode.NO_QUORUM,
                    "the source region does not have a complete copy of the records",
                    "Replication retries automatically. To check the source, run: omnirelay mesh replication status");
        }
        origin = message.getOpened().getOrigin();
        while (!message.hasSynced()) {
            for (RegistryRecord record : message.getState().getRecordsList()) {
                ChecksummedRecords.write(out, record);
                recordCount++;
                replication = record.hasReplication() ? record.getReplication() : replication;
            }
            message = readNext(watch);
        }
        out.flush();
    }

    private WatchResponse readNext(BlockingWatch watch) throws InterruptedException {
        while (true) {
            long bytesBefore = watch.bytesReceived();
            WatchSignal signal = watch.next(READ_TIMEOUT);
            if (signal instanceof WatchSignal.Received(WatchResponse message)) {
                return message;
            }
            if (signal instanceof WatchSignal.Disconnected(RegistryException cause)) {
                throw cause;
            }
            boolean isArriving = signal == null && watch.bytesReceived() > bytesBefore;
            if (!isArriving && !(signal instanceof WatchSignal.Connected)) {
                throw RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        "the copy from the source region was interrupted after " + recordCount
                                + (recordCount == 1 ? " record" : " records"),
                        "Replication retries automatically. If this repeats, check the network between the regions.");
            }
        }
    }

    /** Proposes the differences in batches, and passes the size of each applied batch to {@code progress}. */
    void apply(LeaderLog log, IntConsumer progress) throws InterruptedException, IOException {
        ProposalWindow window = new ProposalWindow(log);
        // The begin step blocks all other changes to the replicated records. Once it is applied, this node has also
        // applied all earlier changes, so the local records that are compared below are stable.
        proposeAndWait(window, newRequest().setBegin(replication));
        DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
        BackfillDiff diff = new BackfillDiff(
                RecordKinds.CATALOG,
                replication.getScope(),
                Stream.generate(() -> read(in)).limit(recordCount).iterator());
        for (List<CopiedRecord> batch = readNext(diff, log); !batch.isEmpty(); batch = readNext(diff, log)) {
            int batchSize = batch.size();
            window.propose(
                    Replicator.command(newRequest().addAllRecords(batch).build()), () -> progress.accept(batchSize));
        }
        proposeAndWait(window, newRequest().setEnd(origin));
    }

    /** Waits for all earlier proposals, proposes the step if they succeeded, and waits for its outcome. */
    private static void proposeAndWait(ProposalWindow window, BackfillRequest.Builder step)
            throws InterruptedException {
        window.drain();
        window.propose(Replicator.command(step.build()), () -> {});
        window.drain();
        window.throwIfFailed();
    }

    private static List<CopiedRecord> readNext(BackfillDiff diff, LeaderLog log) {
        return log.replica().read(diff::next);
    }

    private BackfillRequest.Builder newRequest() {
        return BackfillRequest.newBuilder()
                .setBackfillId(id)
                .setOptions(MutationOptions.newBuilder()
                        .setReason("as in " + origin.getRegion() + " at revision " + origin.getRevision()));
    }

    private static RegistryRecord read(DataInputStream in) {
        try {
            return ChecksummedRecords.read(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
