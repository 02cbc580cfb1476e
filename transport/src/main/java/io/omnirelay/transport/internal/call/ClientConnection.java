package io.omnirelay.transport.internal.call;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.omnirelay.transport.internal.call.SharedPool.Claim;
import io.omnirelay.transport.internal.connections.ConnectionSlot;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of the server's shared memory pools ({@link ClientPools}) one client connection uses, and how many of
 * its calls are in flight, so that one connection cannot starve the others.
 *
 * <p>Each request, stream or output backlog reserves its memory through a {@link Claim}, whose {@code onEvicted}
 * callback runs if the pool takes that memory back. Thread-safe.
 */
public final class ClientConnection {
    private static final int NO_EXEMPT_BYTES = 0;

    private static final AttributeKey<ClientConnection> KEY = AttributeKey.valueOf(ClientConnection.class, "share");

    /** Requests up to this size, such as keep-alives, are never refused for lack of memory. */
    public static final int SMALL_REQUEST_BYTES = 4 << 10;

    /** Unread output up to this size is not counted. */
    private static final int SMALL_BACKLOG_BYTES = 4 << 10;

    /** The estimated size of the objects that an open stream needs, apart from its headers. */
    private static final int STREAM_BYTES = 2 << 10;

    private static final int HEADER_OVERHEAD_BYTES = 32;

    private final ClientPools pools;
    private final @Nullable ConnectionSlot slot;
    private final BooleanSupplier isAnonymous;
    private final AtomicLong requestBytes = new AtomicLong();
    private final AtomicLong streamBytes = new AtomicLong();
    private final AtomicLong callsInFlight = new AtomicLong();

    public ClientConnection(ClientPools pools) {
        this(pools, null);
    }

    private ClientConnection(ClientPools pools, @Nullable ConnectionSlot slot) {
        this.pools = pools;
        this.slot = slot;
        this.isAnonymous = () -> slot != null && slot.isAnonymous();
        if (slot != null) {
            slot.trackOpenStreams(() -> streamBytes.get() > 0);
        }
    }

    /** Returns the instance for a TCP or QUIC connection. Must be called on its event loop. */
    public static ClientConnection of(Channel connection, ClientPools pools) {
        Attribute<ClientConnection> attribute = connection.attr(KEY);
        if (attribute.get() == null) {
            attribute.set(new ClientConnection(pools, ConnectionSlot.of(connection)));
        }
        return attribute.get();
    }

    /** Returns an instance without limits, for a stream that does not come from one of the server's listeners. */
    public static ClientConnection unlimited() {
        return new ClientConnection(ClientPools.of(Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /** Estimates the memory of an open stream with these headers. */
    public static long estimateStreamBytes(
            Iterable<? extends Map.Entry<? extends CharSequence, ? extends CharSequence>> headers) {
        long bytes = STREAM_BYTES;
        for (Map.Entry<? extends CharSequence, ? extends CharSequence> header : headers) {
            bytes += (long) header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return bytes;
    }

    public Claim claimRequest(Runnable onEvicted) {
        return pools.requests().claim(requestBytes, SMALL_REQUEST_BYTES, isAnonymous, onEvicted);
    }

    public Claim claimStream(Runnable onEvicted) {
        return pools.streams().claim(streamBytes, NO_EXEMPT_BYTES, isAnonymous, onEvicted);
    }

    /** Returns a claim for output that the client has not read. */
    public Claim claimBacklog(Runnable onEvicted) {
        return pools.streams().claim(streamBytes, SMALL_BACKLOG_BYTES, isAnonymous, onEvicted);
    }

    /** Returns the connection's place among the open ones, or null if it does not come from a listener. */
    public @Nullable ConnectionSlot slot() {
        return slot;
    }

    /** Starts the attributes of a call on this connection. */
    public Attributes.Builder newAttributes() {
        return slot == null ? Attributes.newBuilder() : Attributes.newBuilder().set(ConnectionSlot.KEY, slot);
    }

    /** Returns the counter of the connection's calls in flight. */
    public AtomicLong callsInFlight() {
        return callsInFlight;
    }
}
