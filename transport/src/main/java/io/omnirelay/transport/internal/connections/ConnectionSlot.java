package io.omnirelay.transport.internal.connections;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Comparator;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The place of one connection in a {@link ConnectionTable}. Thread-safe. */
public final class ConnectionSlot {
    /** The attribute under which a call finds the slot of its connection. */
    public static final Attributes.Key<ConnectionSlot> KEY = Attributes.Key.create("connection-slot");

    static final AttributeKey<ConnectionSlot> CHANNEL_KEY = AttributeKey.valueOf(ConnectionSlot.class, "slot");

    /** A connection with an open watch may make no call for days, but is not idle. */
    static final Comparator<ConnectionSlot> LEAST_USED_FIRST = Comparator.<ConnectionSlot, Boolean>comparing(
                    slot -> slot.hasOpenStreams.getAsBoolean())
            .thenComparing((first, second) -> Long.signum(first.lastCallNanos - second.lastCallNanos));

    /** How far an unowned connection has come. */
    enum Stage {
        SILENT,
        HANDSHAKING,
        ESTABLISHED,
        /** It has made calls that need no credential, such as health checks. */
        ANONYMOUS_CALLS,
        /** It has presented a trusted certificate, but has made no call with it. */
        CERTIFIED,
        /** It has authenticated, but its identity already has its share of a full table. */
        OVER_SHARE
    }

    record Origin(@Nullable InetAddress address, Stage stage) {}

    final ConnectionTable table;
    final Runnable evict;

    // The table writes these three fields under its lock.
    volatile @Nullable String owner;
    volatile Origin origin;
    boolean isListed;

    private final Channel channel;
    private final Supplier<@Nullable SocketAddress> remote;
    private volatile long lastCallNanos;
    private volatile BooleanSupplier hasOpenStreams = () -> false;

    ConnectionSlot(ConnectionTable table, Channel channel, Supplier<@Nullable SocketAddress> remote, Runnable evict) {
        this.table = table;
        this.channel = channel;
        this.remote = remote;
        this.evict = evict;
        this.origin = originAt(Stage.SILENT);
    }

    /** Returns the slot of a TCP or QUIC connection, or null if it is in no table. */
    public static @Nullable ConnectionSlot of(Channel connection) {
        return connection.attr(CHANNEL_KEY).get();
    }

    /** Reports the end of a successful TLS handshake. Must be called on the event loop. */
    public void onEstablished(@Nullable SSLSession session) {
        table.advance(this, hasCertificate(session) ? Stage.CERTIFIED : Stage.ESTABLISHED);
    }

    /** Reports a call of an authenticated identity. */
    public void onCall(String identity) {
        lastCallNanos = System.nanoTime();
        updateIfUnowned(() -> table.assign(this, identity));
    }

    /** Reports a call that needs no credential. */
    public void onAnonymousCall() {
        updateIfUnowned(() -> table.advance(this, Stage.ANONYMOUS_CALLS));
    }

    /** Returns true if the server reports identities, and none has authenticated on this connection. */
    public boolean isAnonymous() {
        return table.spare() > 0 && owner == null && origin.stage() != Stage.OVER_SHARE;
    }

    public void trackOpenStreams(BooleanSupplier hasAny) {
        hasOpenStreams = hasAny;
    }

    /** Uses the event loop, because a virtual thread that waits for the table's lock could hold up the I/O threads. */
    private void updateIfUnowned(Runnable update) {
        if (owner == null) {
            try {
                channel.eventLoop().execute(update);
            } catch (RejectedExecutionException e) {
                // The server has stopped, and has closed the connection.
            }
        }
    }

    Origin originAt(Stage stage) {
        return new Origin(remote() instanceof InetSocketAddress address ? address.getAddress() : null, stage);
    }

    SocketAddress remote() {
        SocketAddress address = remote.get();
        return address == null ? InetSocketAddress.createUnresolved("unknown", 0) : address;
    }

    private static boolean hasCertificate(@Nullable SSLSession session) {
        try {
            return session != null && session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }
}
