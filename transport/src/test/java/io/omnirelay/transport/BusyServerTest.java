package io.omnirelay.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.meshkit.testing.Await;
import io.omnirelay.test.v1.BehaveRequest;
import io.omnirelay.test.v1.LibraryServiceGrpc;
import io.omnirelay.transport.client.OmniRelayChannel;
import io.omnirelay.transport.server.OmniRelayServer;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections and calls that have to wait, on real sockets. */
class BusyServerTest {
    private static final BehaveRequest CALLER =
            BehaveRequest.newBuilder().setWhat("caller").build();

    private final TransportLimits limits = TransportLimits.builder()
            .handshakesPerAddress(4)
            .handshakeTimeout(Duration.ofMinutes(5))
            .build();
    private final LibraryFixture library = new LibraryFixture(limits);
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        library.close();
    }

    private LibraryServiceGrpc.LibraryServiceFutureStub stub(OmniRelayServer server) {
        ManagedChannel channel = OmniRelayChannel.builder("127.0.0.1", server.grpcPort())
                .tls(TestPki.anonymous())
                .build();
        opened.add(0, channel::shutdownNow);
        return LibraryServiceGrpc.newFutureStub(channel);
    }

    @Test
    void stalledHandshakes_doNotLockOutOtherClientsOfTheirAddress() throws Exception {
        for (int port : List.of(library.server.httpsPort(), library.server.grpcPort())) {
            for (int i = 0; i < 6; i++) {
                Socket stalled = new Socket("127.0.0.1", port);
                opened.add(stalled);
                stalled.getOutputStream().write(RawHttp.TLS_HANDSHAKE_RECORD);
            }
        }

        assertThat(stub(library.server).behave(CALLER).get(60, SECONDS).getText())
                .startsWith("anonymous");
        assertThat(RawHttp.exchange(library.server.httpsPort(), RawHttp.get("/healthz")))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void callThatIsCancelledWhileItWaits_isNotStarted() throws Exception {
        BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
        OmniRelayServer server = library.builder(limits)
                .executor(new CallScheduler() {
                    @Override
                    public void execute(Runnable task) {
                        library.scheduler.execute(task);
                    }

                    @Override
                    public Executor forCall(MethodDescriptor<?, ?> method) {
                        return waiting::add;
                    }
                })
                .start();
        opened.add(server);
        var stub = stub(server);
        var cancelled = stub.behave(CALLER);
        Await.until(() -> waiting.size() == 1);
        cancelled.cancel(true);
        // This call follows the cancellation on the same connection.
        var wanted = stub.behave(CALLER);
        Await.until(() -> waiting.size() == 2);

        Await.until(() -> {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                task.run();
            }
            return wanted.isDone();
        });

        assertThat(wanted.get().getText()).startsWith("anonymous");
        assertThat(library.authenticated).hasValue(1);
    }
}
