package io.omnirelay.transport.internal.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.omnirelay.transport.TransportEvents;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Limits the concurrent TLS handshakes from one client IP address on a TCP port of the server. Further ones are queued
 * and cost no CPU time. The limit is higher for an address that has many established connections, and a stalled
 * handshake frees its slot.
 *
 * <p>Without the limit, a client host that opens thousands of connections at once would delay the handshakes of all
 * other hosts. That host would also be so busy verifying the server's certificate that its existing connections would
 * starve. Thread-safe.
 */
public final class HandshakeQueue {

    /** After this time a handshake is considered stalled. It continues, but does not count as in flight. */
    static final Duration STALLED_AFTER = Duration.ofSeconds(2);

    /** The most that a queued connection may send. A valid client sends only its ClientHello, which has a few KiB. */
    static final int WAITING_BYTES_MAX = 64 << 10;

    /**
     * Each stalled handshake is replaced by one or two queued ones, so that the number in flight grows by the initial
     * limit within this many stall periods. It must grow because behind a proxy all clients share one address, and
     * stalled clients would hold up the healthy ones. It grows only linearly, because the stalls may instead come from
     * an overloaded client host, which more handshakes would slow down further.
     */
    static final int STALL_PERIODS_TO_GROW = 4;

    /**
     * An address may have one handshake in flight per this many established connections, if that exceeds the initial
     * limit. When one of three servers fails, the connections to each of the others grow by 50%, which at this ratio
     * takes about four batches of handshakes.
     */
    static final int CONNECTIONS_PER_HANDSHAKE = 8;

    /**
     * A connection counts as established after this time. Otherwise many clients that start on one host would raise
     * their own limit, until that host was too busy with handshakes to send the keep-alives of those already running.
     */
    static final Duration ESTABLISHED_AFTER = Duration.ofSeconds(20);

    /**
     * An address is taken to abandon its handshakes when this many times the initial limit have stalled, and no slow one
     * has succeeded meanwhile, as it would on a host that is merely overloaded. Its newest handshakes then go first, and
     * each gives up its slot after {@link #ABANDONED_AFTER}, so that a healthy client does not wait behind thousands.
     */
    static final int STALLED_LIMITS_MAX = 3;

    static final Duration ABANDONED_AFTER = Duration.ofMillis(50);

    private final int initialLimit;
    private final TransportEvents events;
    private final Map<InetAddress, Host> hosts = new HashMap<>();
    private long nextSequence;

    /** Creates a queue. {@code initialLimit} applies to an address that has few established connections. */
    public HandshakeQueue(int initialLimit, TransportEvents events) {
        this.initialLimit = initialLimit;
        this.events = events;
    }

    /** The handshakes and established connections of one client address. */
    private final class Host {
        final Set<Handshake> inFlight = new HashSet<>();
        final TreeSet<Handshake> waiting = new TreeSet<>(Comparator.comparingLong(entry -> entry.sequence));

        /** The open handshakes that have stalled since a slow one last succeeded. */
        final Set<Handshake> stalled = new HashSet<>();

        double accruedSlots;
        int establishedConnections;

        void start(int count) {
            for (int i = 0; i < count && !waiting.isEmpty(); i++) {
                Handshake next = abandonsHandshakes() ? waiting.last() : waiting.first();
                waiting.remove(next);
                giveSlot(next);
                next.gateContext.executor().execute(next::start);
            }
        }

        /**
         * Returns how many queued handshakes replace a stalled one: two once a whole extra slot has accrued, else one.
         */
        int replacementsForStall() {
            // Spreads the growth of one stall period, a fraction of initialLimit, over the handshakes that are in
            // flight.
            accruedSlots += (double) initialLimit / STALL_PERIODS_TO_GROW / Math.max(initialLimit, inFlight.size() + 1);
            if (accruedSlots < 1) {
                return 1;
            }
            accruedSlots--;
            return 2;
        }

        void giveSlot(Handshake entry) {
            inFlight.add(entry);
            entry.hasShortSlot = abandonsHandshakes();
        }

        boolean abandonsHandshakes() {
            return stalled.size() / STALLED_LIMITS_MAX >= limit();
        }

        int limit() {
            return Math.max(initialLimit, establishedConnections / CONNECTIONS_PER_HANDSHAKE);
        }

        int freeSlots() {
            return limit() - inFlight.size();
        }
    }

    /**
     * Returns a handler for one connection, to be placed directly before its {@link SslHandler}. The connection is
     * queued when its first bytes arrive, so a probe that only connects uses no slot.
     *
     * @param handshake completes when the handshake has succeeded or failed
     */
    public ChannelHandler newHandler(Future<?> handshake) {
        return new Gate(handshake);
    }

    synchronized int addressCount() {
        return hosts.size();
    }

    /** Queues the handshake, and returns true if it may start immediately. */
    private synchronized boolean enqueue(Handshake entry) {
        Host host = hosts.computeIfAbsent(entry.address, address -> new Host());
        boolean canStart = host.freeSlots() > 0;
        entry.sequence = nextSequence++;
        if (canStart) {
            host.giveSlot(entry);
        } else {
            host.waiting.add(entry);
        }
        return canStart;
    }

    private synchronized void releaseSlot(Handshake entry, boolean stalled) {
        Host host = hosts.get(entry.address);
        if (host == null) {
            return;
        }
        host.waiting.remove(entry);
        if (stalled) {
            host.stalled.add(entry);
        } else if (entry.isSlow && entry.handshake.isSuccess()) {
            host.stalled.clear();
        } else {
            host.stalled.remove(entry);
        }
        if (host.inFlight.remove(entry)) {
            host.start(Math.max(
                    host.freeSlots(), stalled && !host.abandonsHandshakes() ? host.replacementsForStall() : 0));
        }
        removeIfUnused(entry.address, host);
    }

    private synchronized void countEstablished(InetAddress address, int delta) {
        Host host = hosts.computeIfAbsent(address, _ -> new Host());
        host.establishedConnections += delta;
        host.start(host.freeSlots());
        removeIfUnused(address, host);
    }

    private void removeIfUnused(InetAddress address, Host host) {
        if (host.inFlight.isEmpty() && host.stalled.isEmpty() && host.establishedConnections == 0) {
            hosts.remove(address);
        }
    }

    private final class Handshake {
        private final ChannelHandlerContext gateContext;
        private final Future<?> handshake;
        private final InetAddress address;
        private long sequence;
        private boolean hasShortSlot;
        private boolean isSlow;

        Handshake(ChannelHandlerContext gateContext, Future<?> handshake) {
            this.gateContext = gateContext;
            this.handshake = handshake;
            this.address = ((InetSocketAddress) gateContext.channel().remoteAddress()).getAddress();
        }

        void start() {
            if (!handshake.isDone()) {
                unlessDoneAfter(STALLED_AFTER, () -> isSlow = true);
                unlessDoneAfter(hasShortSlot ? ABANDONED_AFTER : STALLED_AFTER, () -> releaseSlot(this, true));
                // Removing the gate passes the buffered ClientHello to the TLS handler, which starts the handshake.
                gateContext.pipeline().remove(gateContext.handler());
            }
        }

        private void unlessDoneAfter(Duration delay, Runnable action) {
            Future<?> timer = gateContext.executor().schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
            handshake.addListener(done -> timer.cancel(false));
        }

        void finish() {
            events.handshakeEnded();
            if (handshake.isSuccess()) {
                Future<?> timer = gateContext
                        .executor()
                        .schedule(this::markEstablished, ESTABLISHED_AFTER.toMillis(), TimeUnit.MILLISECONDS);
                gateContext.channel().closeFuture().addListener(closed -> timer.cancel(false));
            }
            releaseSlot(this, false);
        }

        private void markEstablished() {
            countEstablished(address, 1);
            gateContext.channel().closeFuture().addListener(closed -> countEstablished(address, -1));
        }
    }

    /** Buffers a queued connection's bytes. Removing it from the pipeline passes them on to the TLS handler. */
    private final class Gate extends ByteToMessageDecoder {
        private final Future<?> handshake;
        private boolean enqueued;

        Gate(Future<?> handshake) {
            this.handshake = handshake;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> out) {
            if (received.readableBytes() > WAITING_BYTES_MAX) {
                ctx.close();
            } else if (!enqueued) {
                enqueued = true;
                events.handshakeStarted();
                Handshake entry = new Handshake(ctx, handshake);
                if (enqueue(entry)) {
                    entry.start();
                }
                handshake.addListener(done -> entry.finish());
            }
        }
    }
}
