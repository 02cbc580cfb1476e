package io.meshkit.client.internal.calls;

import io.grpc.Channel;
import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.TransportKind;
import io.meshkit.client.TransportStats;
import io.omnirelay.transport.client.session.SessionChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Decides by which transport the attempts at one node go. Thread-safe. */
public interface NodeTransport {
    /**
     * What an attempt uses.
     *
     * @param downgrade why it is not the preferred transport; null if it is
     */
    record Route(
            TransportKind kind, Channel channel, @Nullable DowngradeEvent downgrade) {
        /** For calls that sessions do not carry. */
        Channel withoutSession() {
            return channel instanceof SessionChannel session ? session.plain() : channel;
        }
    }

    /**
     * Finds the route of an attempt, before anything of it is sent: an attempt is never moved from one to another.
     *
     * @param then called once, now or when a transport is set up, on a thread where it must not block
     */
    void choose(Consumer<Route> then);

    /** The node has answered on the route. */
    void answered(Route route);

    /**
     * The node could not be reached, or fell silent.
     *
     * @param connected false if there was not even a connection
     */
    void failed(Route route, boolean connected);

    /** What is known; without the counts of calls. */
    TransportStats.Node stats(TransportCounts counts);

    /** No route changes any more. */
    void close();
}
