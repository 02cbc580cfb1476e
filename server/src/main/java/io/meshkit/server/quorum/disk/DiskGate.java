package io.meshkit.server.quorum.disk;

import com.codahale.metrics.Counter;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.Command;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects mutations that add data while the leader's disk is low, or while other members' low disks leave no majority
 * with free space. This matters because a node halts when a write to its disk fails. {@link DiskWatch} supplies the
 * measurements.
 *
 * <p>A disk is low when its free space is below the configured minimum plus the temporary space for the next
 * compactions. It stays low until another quarter of the minimum is free, so that the state does not flap. Thread-safe.
 */
public final class DiskGate {
    private static final Logger LOG = LoggerFactory.getLogger(DiskGate.class);
    private static final long RETRY_DELAY_MS = 1_000;
    private static final long HYSTERESIS_DIVISOR = 4;

    private final String node;
    private final LongSupplier freeBytesMin;
    private final Counter rejectedCommands;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile long compactionBytes;
    private volatile boolean low;
    private volatile int lowDiskMemberCount;
    private volatile boolean majorityHasRoom = true;

    /**
     * @param node this node's id, for messages
     * @param freeBytesMin the minimum free space; 0 disables the check
     * @param rejectedCommands counts rejected commands
     */
    public DiskGate(String node, LongSupplier freeBytesMin, Counter rejectedCommands) {
        this.node = node;
        this.freeBytesMin = freeBytesMin;
        this.rejectedCommands = rejectedCommands;
    }

    /**
     * Updates the state of this node's own disk.
     *
     * @param currentFreeBytes the free space, in bytes
     * @param currentCompactionBytes the temporary space that the store's next compactions need, in bytes
     */
    public synchronized void updateLocal(long currentFreeBytes, long currentCompactionBytes) {
        boolean wasLow = low;
        freeBytes = currentFreeBytes;
        compactionBytes = currentCompactionBytes;
        long min = freeBytesMin.getAsLong();
        long limit = wasLow ? min + min / HYSTERESIS_DIVISOR : min;
        low = min > 0 && currentFreeBytes < limit + currentCompactionBytes;
        if (low && !wasLow) {
            LOG.warn(
                    "Disk space is low ({}); while this node is the leader, mutations that add data are"
                            + " refused. Free up or add disk space",
                    describeShortage());
        } else if (wasLow && !low) {
            LOG.info("Disk space is no longer low: {} bytes free", currentFreeBytes);
        }
    }

    /**
     * Updates the state of the other members' disks, which only a leader polls.
     *
     * @param membersWithSpace the number of members with enough space, including this one
     * @param membersWithLowDisk the number of other members whose disk is low
     * @param majority the size of a majority
     */
    synchronized void updateMembers(int membersWithSpace, int membersWithLowDisk, int majority) {
        boolean hadRoom = majorityHasRoom;
        lowDiskMemberCount = membersWithLowDisk;
        majorityHasRoom = membersWithLowDisk == 0 || membersWithSpace >= majority;
        if (hadRoom && !majorityHasRoom) {
            LOG.warn(
                    "Disk space is low on {} other members; mutations that add data are refused until a"
                            + " majority has enough space. Free up or add disk space there. To find the members,"
                            + " run: omnirelay doctor",
                    membersWithLowDisk);
        } else if (!hadRoom && majorityHasRoom) {
            LOG.info("A majority of the members has enough disk space again");
        }
    }

    /** Forgets the state of the other members' disks. */
    void resetMembers() {
        updateMembers(0, 0, 0);
    }

    private String describeShortage() {
        return Quantities.formatMiB(freeBytes) + " free, less than storage.free-bytes-min ("
                + Quantities.formatMiB(freeBytesMin.getAsLong()) + ") plus " + Quantities.formatMiB(compactionBytes)
                + " for compactions";
    }

    /** Returns the bytes reserved for compactions, in addition to the configured minimum. */
    public long compactionBytes() {
        return compactionBytes;
    }

    /** Returns the amount of free space below which the disk is low. */
    public long reserveBytes() {
        return freeBytesMin.getAsLong() + compactionBytes;
    }

    /** Returns the free space on this node's disk at the last check. */
    public long freeBytes() {
        return freeBytes;
    }

    public boolean isLow() {
        return low;
    }

    /** Returns the number of other members whose disk is low. Only a leader polls this. */
    public int membersLow() {
        return lowDiskMemberCount;
    }

    /**
     * Called on the leader before it proposes a client's command.
     *
     * @throws RegistryException OVERLOADED if there is no room for it; nothing was appended
     */
    public void check(Command command) {
        if ((!low && majorityHasRoom) || isAllowedWhenLow(command)) {
            return;
        }
        rejectedCommands.inc();
        String reason = low
                ? "the disk of the leader " + node + " has " + describeShortage()
                : lowDiskMemberCount + " other members are low on disk space, and no majority has enough";
        throw new RegistryException(RegistryException.detail(
                        ErrorCode.OVERLOADED,
                        "mutations that add data are refused, because " + reason,
                        "Free disk space, or remove records. Reads and removals still work, and writes resume"
                                + " automatically.")
                .setRetryDelay(RegistryException.millis(RETRY_DELAY_MS))
                .build());
    }

    /** Returns true for commands that must work on a low disk, such as removals. Transactions do not qualify. */
    private static boolean isAllowedWhenLow(Command command) {
        return switch (command.getOperationCase()) {
            case DEREGISTER_PEER,
                    LEAVE_PEER,
                    DELETE_CLUSTER,
                    DELETE_SHARD,
                    DELETE_CONFIG,
                    ABORT_CONFIG_RELEASE,
                    DELETE_SERVICE,
                    STOP_EXPERIMENT,
                    END_EXPERIMENT,
                    DELETE_LEADERSHIP,
                    RESIGN,
                    DELETE_ROLE,
                    END_ACCESS,
                    REVOKE_ACCESS,
                    REVOKE_TOKEN,
                    REVOKE_TOKEN_BATCH,
                    REVOKE_JOIN_TOKEN,
                    REVOKE_JOIN_TOKEN_BATCH,
                    REVOKE_CERTIFICATES,
                    DELETE_ISSUING_POLICY -> true;
            // A purge frees space, and each node checks that its own rewrite fits.
            case PURGE_CONFIG, CONTINUE_PURGE -> true;
            // Failover to another region must keep working, because a full disk is a reason for one.
            case PROMOTE_REGION, SHARE_CREDENTIALS, FENCE_WRITES, UNFENCE_WRITES -> true;
            default -> false;
        };
    }
}
