package io.meshkit.raft.ratis;

import io.meshkit.domain.LogPosition;
import io.meshkit.raft.AppliedRow;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.PeerRpc;
import io.meshkit.raft.ReplicaConfig;
import io.meshkit.raft.StoreOpener;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.Table;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads a checkpoint (a copy of another member's store) when the leader has purged log entries that this member
 * lacks. It tries the leader first and then the other members, and backs off between attempts.
 *
 * <p>When {@link #fetch} returns, a restart would already open the fetched store. Only then may Ratis learn of the
 * install, since it can purge the older log at any time afterwards. Not thread-safe.
 */
final class SnapshotInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);

    private static final long BACKOFF_MS_MIN = 250;
    private static final long BACKOFF_MS_MAX = 10_000;

    private final StoreDirectories directories;
    private final StoreOpener opener;
    private final List<Table> tables;
    private final PeerRpc peers;
    private volatile boolean fetching;

    /** The members whose checkpoints failed verification after download, since the last successful fetch. */
    private final Set<NodeId> damagedCheckpointSources = new HashSet<>();

    /** The backoff before the next attempt. Ratis would retry at once. */
    private long backoffMs;

    SnapshotInstaller(StoreDirectories directories, StoreOpener opener, List<Table> tables, PeerRpc peers) {
        this.directories = directories;
        this.opener = opener;
        this.tables = tables;
        this.peers = peers;
    }

    /**
     * A fetched store that a restart would open.
     *
     * @param replacedDirectory directory of the store that it replaces
     */
    record FetchedStore(Path directory, Path replacedDirectory, LogPosition position) {}

    /**
     * Fetches a checkpoint, verifies it, and makes it the store that the next start opens.
     *
     * @param sources the members to ask, in this order, until one has sent a usable checkpoint
     * @param applied this member's position; the fetched state must be beyond it
     * @param leaderFirstIndex first entry that the leader's log still has; the fetched state must reach up to it
     * @throws IOException if no member sent a usable checkpoint; nothing has changed then
     * @throws CorruptionException if the checkpoints of two members were damaged, which points to this member's disk
     */
    FetchedStore fetch(List<NodeId> sources, LogPosition applied, long leaderFirstIndex) throws IOException {
        fetching = true;
        try {
            backOff();
            for (NodeId source : sources) {
                Path downloadDirectory = directories.createDownloadDirectory();
                LogPosition position;
                try {
                    position = download(source, downloadDirectory, applied, leaderFirstIndex);
                } catch (IOException e) {
                    LOG.warn(
                            "Failed to download a usable snapshot from {}, and discarded the download: {}."
                                    + " This node stays behind the leader until a download succeeds, and"
                                    + " retries automatically",
                            source,
                            e.toString());
                    DurableFiles.deleteTree(downloadDirectory);
                    if (damagedCheckpointSources.size() > 1) {
                        throw new CorruptionException(
                                DurableFiles.parentOf(downloadDirectory),
                                "the snapshots from " + damagedCheckpointSources
                                        + " were both damaged after the download, which points to this node's disk");
                    }
                    continue;
                }
                backoffMs = 0;
                damagedCheckpointSources.clear();
                Path replacedDirectory = directories.liveDirectory();
                return new FetchedStore(directories.makeLive(downloadDirectory), replacedDirectory, position);
            }
            throw new IOException("failed to download a usable snapshot from any of the members " + sources);
        } finally {
            fetching = false;
        }
    }

    private void backOff() throws InterruptedIOException {
        try {
            Thread.sleep(backoffMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted before fetching a checkpoint");
        }
        backoffMs = Math.clamp(2 * backoffMs, BACKOFF_MS_MIN, BACKOFF_MS_MAX);
    }

    /**
     * Returns the members to download from, leader first. A joining member has no membership yet, and uses its
     * configuration.
     */
    static List<NodeId> sources(NodeId leader, Membership membership, ReplicaConfig config) {
        List<Member> members = membership.members().isEmpty() ? config.members() : membership.members();
        return Stream.concat(Stream.of(leader), members.stream().map(Member::id))
                .filter(member -> !member.equals(config.self()))
                .distinct()
                .toList();
    }

    boolean isFetching() {
        return fetching;
    }

    private LogPosition download(NodeId source, Path downloadDirectory, LogPosition applied, long leaderFirstIndex)
            throws IOException {
        LOG.info(
                "Fetching a checkpoint from {}: this node has applied {}, but the leader's log begins at {}",
                source,
                applied,
                leaderFirstIndex);
        peers.fetchCheckpoint(source, downloadDirectory);
        LogPosition position = verify(source, downloadDirectory);
        if (position.index() < leaderFirstIndex - 1 || position.index() <= applied.index()) {
            throw new IOException("the snapshot from " + source + " is too old: it is at " + position
                    + ", but log index " + Math.max(leaderFirstIndex - 1, applied.index() + 1) + " or later is needed");
        }
        // Sync again, because opening the store for verification has written new files.
        DurableFiles.syncTree(downloadDirectory);
        return position;
    }

    OrderedStore open(Path directory) {
        return opener.open(directory, tables);
    }

    /**
     * Verifies the store's own checksums, and returns its log position. The download's checksums prove only that the
     * files match the sender's, which may themselves be damaged.
     */
    private LogPosition verify(NodeId source, Path directory) throws IOException {
        try (OrderedStore store = opener.open(directory, tables)) {
            store.verify(bytes -> {});
            return AppliedRow.read(store);
        } catch (RuntimeException e) {
            if (CorruptionException.findIn(e).isPresent()) {
                damagedCheckpointSources.add(source);
            }
            // Omit the cause, because a CorruptionException in the chain would be taken for damage to this member's own
            // data.
            throw new IOException(e.getMessage());
        }
    }
}
