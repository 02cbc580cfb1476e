package io.omnirelay.transport.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.omnirelay.transport.TransportEvents;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandshakeQueueTest {
    private static final int INITIAL_LIMIT = 8;
    private static final String HOST = "192.0.2.1";
    private static final int HELLO_BYTES = 300;

    private int pending;
    private final HandshakeQueue queue = new HandshakeQueue(INITIAL_LIMIT, new TransportEvents() {
        @Override
        public void handshakeStarted() {
            pending++;
        }

        @Override
        public void handshakeEnded() {
            pending--;
        }
    });

    private final class Connection extends EmbeddedChannel {
        private final String host;
        final ChannelPromise handshake = newPromise();

        Connection(String host) {
            this.host = host;
            freezeTime();
            pipeline().addLast(queue.newHandler(handshake));
            closeFuture().addListener(closed -> handshake.tryFailure(new ClosedChannelException()));
        }

        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(host, 50_000);
        }

        Connection receive(int bytes) {
            writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
            return this;
        }

        boolean hasStarted() {
            runPendingTasks();
            return !inboundMessages().isEmpty();
        }

        void stall() {
            pass(HandshakeQueue.STALLED_AFTER);
        }

        void pass(Duration time) {
            advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
            runPendingTasks();
        }
    }

    private List<Connection> connect(int count) {
        return Stream.generate(() -> new Connection(HOST).receive(HELLO_BYTES))
                .limit(count)
                .toList();
    }

    private List<Connection> establish(int count) {
        List<Connection> all = connect(count);
        all.forEach(each -> each.handshake.trySuccess());
        all.forEach(each -> each.pass(HandshakeQueue.ESTABLISHED_AFTER));
        return all;
    }

    @Test
    void beyondTheLimit_handshakesWaitInOrder_butNotThoseOfAnotherAddress() {
        List<Connection> first = connect(INITIAL_LIMIT);
        List<Connection> later = connect(3);
        assertThat(first).allMatch(Connection::hasStarted);
        assertThat(later).noneMatch(Connection::hasStarted);
        assertThat(new Connection("192.0.2.2").receive(HELLO_BYTES).hasStarted())
                .isTrue();

        first.get(0).handshake.trySuccess();
        first.get(1).finishAndReleaseAll();
        assertThat(later).map(Connection::hasStarted).containsExactly(true, true, false);
    }

    @Test
    void limit_growsAndShrinksWithTheEstablishedConnections() {
        int grown = 3 * INITIAL_LIMIT;
        List<Connection> established = establish(grown * HandshakeQueue.CONNECTIONS_PER_HANDSHAKE);
        List<Connection> first = connect(2 * grown);
        assertThat(first).filteredOn(Connection::hasStarted).hasSize(grown);

        first.forEach(Connection::finishAndReleaseAll);
        established.stream().skip(1).forEach(Connection::finishAndReleaseAll);
        assertThat(connect(grown)).filteredOn(Connection::hasStarted).hasSize(INITIAL_LIMIT);
    }

    @Test
    void fleetThatIsStarting_doesNotRaiseItsOwnLimit() {
        List<Connection> recent = connect(3 * INITIAL_LIMIT * HandshakeQueue.CONNECTIONS_PER_HANDSHAKE);
        recent.forEach(each -> each.handshake.trySuccess());
        List<Connection> later = connect(4 * INITIAL_LIMIT);
        assertThat(later).filteredOn(Connection::hasStarted).hasSize(INITIAL_LIMIT);

        recent.forEach(each -> each.pass(HandshakeQueue.ESTABLISHED_AFTER));
        assertThat(later).filteredOn(Connection::hasStarted).hasSize(3 * INITIAL_LIMIT);
    }

    @Test
    void whileAllHandshakesAreSlow_theirNumberGrowsLinearly() {
        List<Connection> remaining = new ArrayList<>(connect(1_000));

        for (int round = 0; round < 3 * HandshakeQueue.STALL_PERIODS_TO_GROW; round++) {
            List<Connection> started =
                    remaining.stream().filter(Connection::hasStarted).toList();
            started.forEach(each -> {
                each.stall();
                each.handshake.trySuccess();
            });
            remaining.removeAll(started);
        }

        assertThat(remaining).filteredOn(Connection::hasStarted).hasSizeBetween(3 * INITIAL_LIMIT, 4 * INITIAL_LIMIT);
    }

    @Test
    void abandonedHandshakes_doNotHoldUpANewClient_untilASlowOneSucceeds() {
        List<Connection> flood = connect(200);
        for (int round = 0; round < HandshakeQueue.STALLED_LIMITS_MAX + 1; round++) {
            flood.stream().filter(Connection::hasStarted).toList().forEach(Connection::stall);
        }
        Connection healthy = connect(1).get(0);

        flood.stream()
                .filter(Connection::hasStarted)
                .toList()
                .forEach(each -> each.pass(HandshakeQueue.ABANDONED_AFTER));
        assertThat(healthy.hasStarted()).isTrue();

        flood.get(0).handshake.trySuccess();
        Connection last = connect(1).get(0);
        healthy.handshake.trySuccess();
        assertThat(last.hasStarted()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2_000})
    void clientsOfAFailedServer_reconnectInFiveRounds(int connectionsPerServer) {
        establish(connectionsPerServer);
        List<Connection> returning = connect(connectionsPerServer / 2);
        for (int round = 0; round < 5; round++) {
            List<Connection> started =
                    returning.stream().filter(Connection::hasStarted).toList();
            started.forEach(each -> each.handshake.trySuccess());
        }
        assertThat(returning).filteredOn(each -> !each.handshake.isSuccess()).isEmpty();
    }

    @Test
    void helloInSeveralPackets_isPassedOnWhole() {
        List<Connection> first = connect(INITIAL_LIMIT);
        Connection waiting = new Connection(HOST).receive(1_400).receive(500);
        first.get(0).handshake.trySuccess();
        assertThat(waiting.hasStarted()).isTrue();
        ByteBuf hello = waiting.readInbound();
        assertThat(hello.readableBytes()).isEqualTo(1_900);
        hello.release();
    }

    @Test
    void silentAndClosedConnections_takeNoPlace() {
        Connection silent = new Connection(HOST);
        List<Connection> first = connect(INITIAL_LIMIT);
        connect(INITIAL_LIMIT).forEach(Connection::finishAndReleaseAll);
        silent.receive(HELLO_BYTES);
        assertThat(first).allMatch(Connection::hasStarted);

        first.get(0).handshake.trySuccess();
        assertThat(silent.hasStarted()).isTrue();
    }

    @Test
    void stalledHandshakes_stayOpen_andMakeRoomForAFewMore() {
        List<Connection> stalled = connect(INITIAL_LIMIT);
        List<Connection> next = connect(INITIAL_LIMIT + 1);
        List<Connection> last = connect(INITIAL_LIMIT + 1);

        stalled.forEach(Connection::stall);
        assertThat(stalled).allMatch(Connection::isOpen);
        stalled.forEach(each -> each.handshake.trySuccess());
        assertThat(next).allMatch(Connection::hasStarted);
        assertThat(last).noneMatch(Connection::hasStarted);

        next.forEach(each -> each.handshake.trySuccess());
        assertThat(last).filteredOn(Connection::hasStarted).hasSize(INITIAL_LIMIT);
    }

    @Test
    void waitingConnection_thatSendsTooMuch_isClosed() {
        connect(INITIAL_LIMIT);
        Connection waiting = new Connection(HOST).receive(HandshakeQueue.WAITING_BYTES_MAX);
        assertThat(waiting.isOpen()).isTrue();
        assertThat(waiting.receive(1).isOpen()).isFalse();
    }

    @Test
    void addressWithoutConnections_isForgotten() {
        List<Connection> established = establish(2);
        List<Connection> all = connect(2 * INITIAL_LIMIT);
        all.forEach(Connection::finishAndReleaseAll);
        assertThat(queue.addressCount()).isOne();
        established.forEach(Connection::finishAndReleaseAll);
        assertThat(queue.addressCount()).isZero();
    }

    @Test
    void handshakes_areReportedFromTheirFirstBytesUntilTheySucceedOrFail() {
        new Connection(HOST).close().syncUninterruptibly();
        List<Connection> all = connect(INITIAL_LIMIT + 2);
        all.get(0).stall();
        all.get(all.size() - 1).receive(HELLO_BYTES);
        assertThat(pending).isEqualTo(all.size());

        all.get(0).handshake.trySuccess();
        assertThat(pending).isEqualTo(all.size() - 1);

        all.forEach(Connection::close);
        assertThat(pending).isZero();
    }
}
