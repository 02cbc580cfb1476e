package io.meshkit.client.internal.calls;

import io.meshkit.client.DowngradeEvent;
import io.meshkit.client.TransportKind;
import io.meshkit.client.TransportStats;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One transport, whatever happens. */
final class FixedTransport implements NodeTransport {
    private final NodeChannels channels;
    private final TransportKind kind;
    private final @Nullable DowngradeEvent downgrade;

    /**
     * @param downgrade why a better transport is ruled out for good; null if this is the one that was asked for
     * @throws RuntimeException as {@link NodeChannels#channel}
     */
    FixedTransport(NodeChannels channels, TransportKind kind, @Nullable DowngradeEvent downgrade) {
        this.channels = channels;
        this.kind = kind;
        this.downgrade = downgrade;
        var unused = channels.channel(kind);
    }

    @Override
    public void choose(Consumer<Route> then) {
        then.accept(new Route(kind, channels.calls(kind), downgrade));
    }

    @Override
    public void answered(Route route) {}

    @Override
    public void failed(Route route, boolean connected) {}

    @Override
    public TransportStats.Node stats(TransportCounts counts) {
        return new TransportStats.Node(
                channels.endpoint().node(),
                kind,
                downgrade,
                counts.calls(),
                counts.downgrades(),
                counts.upgrades(),
                null);
    }

    @Override
    public void close() {}
}
