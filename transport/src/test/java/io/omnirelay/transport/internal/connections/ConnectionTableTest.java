package io.omnirelay.transport.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.omnirelay.transport.TransportEvents;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionTableTest {
    private final ConnectionTable server = new ConnectionTable(6, 3, "server", TransportEvents.NONE);
    private final ConnectionTable https = server.part(4, "https");
    private final ConnectionTable grpc = server.part(4, "grpc");

    private static final class Connection extends EmbeddedChannel {
        final ConnectionSlot slot;

        Connection(ConnectionTable table, String host) {
            slot = Objects.requireNonNull(
                    table.add(this, () -> new InetSocketAddress(host, 1), this::finishAndReleaseAll));
        }

        Connection call(String identity) {
            slot.onCall(identity);
            runPendingTasks();
            return this;
        }
    }

    private static Connection connect(ConnectionTable table) {
        return new Connection(table, "192.0.2.1");
    }

    private static List<Connection> times(int count, Supplier<Connection> connect) {
        return Stream.generate(connect).limit(count).toList();
    }

    @Test
    void fleetWithinTheLimit_losesNothing_andClosingFreesItsPlaces() {
        for (int round = 0; round < 3; round++) {
            List<Connection> fleet = times(4, () -> connect(https));
            fleet.forEach(each -> each.call("fleet"));
            times(50, () -> connect(https));

            assertThat(fleet).allMatch(Connection::isOpen);
            fleet.forEach(Connection::finishAndReleaseAll);
        }
    }

    @Test
    void flood_replacesOnlyConnectionsOfItsOwnAddressAndStage() {
        Connection elsewhere = new Connection(https, "192.0.2.2");
        Connection established = connect(https);
        established.slot.onEstablished(null);

        assertThat(times(50, () -> connect(https)))
                .filteredOn(Connection::isOpen)
                .hasSize(5);
        assertThat(List.of(elsewhere, established)).allMatch(Connection::isOpen);
    }

    @Test
    void floodOnOneListener_givesUpTheSharedPlaces() {
        List<Connection> flood = times(50, () -> connect(https));

        assertThat(times(4, () -> connect(grpc).call("team"))).allMatch(Connection::isOpen);
        assertThat(flood).filteredOn(Connection::isOpen).hasSize(5);
    }

    @Test
    void leakingIdentity_losesItsIdleConnections_downToItsShare() {
        List<Connection> leaked = times(4, () -> connect(https).call("leaker"));
        leaked.get(0).slot.trackOpenStreams(() -> true);

        List<Connection> others = times(3, () -> connect(https).call("other"));
        times(50, () -> connect(https).call("leaker"));

        assertThat(leaked).map(Connection::isOpen).containsExactly(true, false, false, true);
        assertThat(others).map(Connection::isOpen).containsExactly(true, true, false);
    }
}
