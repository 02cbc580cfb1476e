package io.omnirelay.transport.internal.connections;

import io.netty.channel.Channel;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.TransportEvents;
import io.omnirelay.transport.TransportLimits;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The open connections under one limit, and the choice of the connection to close when that limit is reached.
 *
 * <p>A connection is <em>owned</em> by the first identity that authenticates on it. At most {@code ownedMax} are owned,
 * and the table has {@code spare} further places, so a full table always has unowned connections. A new connection
 * replaces one of those, and never an owned one. It replaces the oldest of the largest group with the same address and
 * stage, so that a flood replaces its own connections. An identity that finds all owned places taken gets one from the
 * identity that has the most. Without spare places, a full table refuses new connections instead.
 *
 * <p>A table can be part of a wider one, such as that of all TCP listeners. Thread-safe; such tables share a lock, which
 * only I/O threads take.
 */
public final class ConnectionTable {
    /** An idle connection takes about 9 KiB, so this keeps all of them within half of the heap. */
    private static final int HEAP_BYTES_PER_CONNECTION = 20 << 10;

    final ClosingSockets closingSockets;

    private final int ownedMax;
    private final int spare;
    private final String description;
    private final TransportEvents events;
    private final Object lock;

    /** This table, followed by the wider ones. */
    private final List<ConnectionTable> tables = new ArrayList<>();

    private final SlotGroups<String> owned = new SlotGroups<>();
    private final SlotGroups<ConnectionSlot.Origin> unowned = new SlotGroups<>();

    /** @param limitName names the limit in the report of a closed connection */
    public ConnectionTable(int ownedMax, int spare, String limitName, TransportEvents events) {
        this(ownedMax, spare, limitName, events, null);
    }

    private ConnectionTable(
            int ownedMax, int spare, String limitName, TransportEvents events, @Nullable ConnectionTable wider) {
        this.ownedMax = ownedMax;
        this.spare = spare;
        this.description = "more than " + (ownedMax == 0 ? spare : ownedMax) + " connections (" + limitName + ")";
        this.events = events;
        this.lock = wider == null ? new Object() : wider.lock;
        this.closingSockets = wider == null ? new ClosingSockets(closingMax(spare)) : wider.closingSockets;
        tables.add(this);
        if (wider != null) {
            tables.addAll(wider.tables);
        }
    }

    /** Returns how many evicted connections may still hold a file descriptor, in addition to those in the table. */
    public static int closingMax(int spare) {
        return Math.max(4, spare / 8);
    }

    /** Creates the table for all listeners of a server. */
    public static ConnectionTable ofServer(TransportLimits limits, TransportEvents events) {
        long fitIntoHeap = Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONNECTION);
        int max = limits.spareConnections() == 0
                ? Integer.MAX_VALUE
                : Math.max(limits.connectionsMax(), (int) fitIntoHeap);
        return new ConnectionTable(max, limits.spareConnections(), "the limit for this heap size", events);
    }

    /** Creates a table whose connections also count in this one. */
    public ConnectionTable part(int partOwnedMax, String limitName) {
        return new ConnectionTable(partOwnedMax, spare, limitName, events, this);
    }

    public int spare() {
        return spare;
    }

    /**
     * Adds a new connection, and evicts another one if necessary.
     *
     * @param remote supplies the client's address, or null while it is unknown
     * @param evict starts closing the connection; is called on any I/O thread, and must not block
     * @return null if the connection is refused, in which case the caller must close it
     */
    public @Nullable ConnectionSlot add(Channel channel, Supplier<@Nullable SocketAddress> remote, Runnable evict) {
        ConnectionSlot slot = new ConnectionSlot(this, channel, remote, evict);
        synchronized (lock) {
            for (ConnectionTable table : tables) {
                if (table.owned.size() + table.unowned.size() - spare < table.ownedMax) {
                    continue;
                }
                if (spare == 0) {
                    events.connectionRefused(slot.remote(), Refusal.TOO_MANY, table.description);
                    return null;
                }
                table.evict(table.unowned.largest().iterator().next(), "this connection was closed to admit a new one");
            }
            enter(slot);
        }
        channel.attr(ConnectionSlot.CHANNEL_KEY).set(slot);
        channel.closeFuture().addListener(closed -> remove(slot));
        return slot;
    }

    /** Makes an unowned connection the newest of the given stage. */
    void advance(ConnectionSlot slot, ConnectionSlot.Stage stage) {
        synchronized (lock) {
            if (slot.owner == null && stage.compareTo(slot.origin.stage()) >= 0 && remove(slot)) {
                slot.origin = slot.originAt(stage);
                enter(slot);
            }
        }
    }

    /** Gives the connection to the identity, unless all places are taken and it already has its share of them. */
    void assign(ConnectionSlot slot, String identity) {
        synchronized (lock) {
            if (slot.owner != null || !slot.isListed) {
                return;
            }
            for (ConnectionTable table : tables) {
                if (!table.makeRoomFor(identity)) {
                    advance(slot, ConnectionSlot.Stage.OVER_SHARE);
                    return;
                }
            }
            remove(slot);
            slot.owner = identity;
            enter(slot);
        }
    }

    private boolean makeRoomFor(String identity) {
        if (owned.size() < ownedMax) {
            return true;
        }
        Set<ConnectionSlot> largest = owned.largest();
        // With a difference of one, two identities would take the same place from each other forever.
        if (largest.size() <= owned.sizeOf(identity) + 1) {
            return false;
        }
        ConnectionSlot victim = Collections.min(largest, ConnectionSlot.LEAST_USED_FIRST);
        evict(victim, "this connection was closed because " + victim.owner + " has " + largest.size() + " of them");
        return true;
    }

    private void evict(ConnectionSlot victim, String reason) {
        victim.table.remove(victim);
        events.connectionRefused(victim.remote(), Refusal.TOO_MANY, description + "; " + reason);
        victim.evict.run();
    }

    private void enter(ConnectionSlot slot) {
        slot.isListed = true;
        String owner = slot.owner;
        for (ConnectionTable table : tables) {
            if (owner == null) {
                table.unowned.add(slot.origin, slot);
            } else {
                table.owned.add(owner, slot);
            }
        }
    }

    /** Frees the connection's place. Returns false if it had none. */
    boolean remove(ConnectionSlot slot) {
        synchronized (lock) {
            if (!slot.isListed) {
                return false;
            }
            slot.isListed = false;
            String owner = slot.owner;
            for (ConnectionTable table : tables) {
                if (owner == null) {
                    table.unowned.remove(slot.origin, slot);
                } else {
                    table.owned.remove(owner, slot);
                }
            }
            return true;
        }
    }
}
