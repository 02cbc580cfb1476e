package io.omnirelay.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.omnirelay.test.v1.InteropEmpty;
import io.omnirelay.transport.TestPki;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;

/**
 * What every gRPC transport must do, client and server together: the cases of gRPC's own interoperability tests
 * ({@code doc/interop-test-descriptions.md} of grpc/grpc), and what they leave out about the ends of calls.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(120)
abstract class GrpcConformanceContract implements GrpcMessagesContract, GrpcStatusContract, GrpcBoundsContract {
    private InteropFixture fixture;
    private ManagedChannel channel;
    private Channel calls;

    @BeforeAll
    void start() {
        fixture = new InteropFixture();
        channel = connect(fixture, TestPki.client());
        calls = over(channel);
    }

    @AfterAll
    void stop() throws InterruptedException {
        channel.shutdownNow();
        assertThat(channel.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
        fixture.close();
    }

    @Test
    void call_runsOnTheExecutorThatTheSchedulerChoseForItsMethod() {
        int before = fixture.scheduler.tasksOf("EmptyCall");

        var unused = blocking().emptyCall(InteropEmpty.getDefaultInstance());

        assertThat(fixture.scheduler.tasksOf("EmptyCall")).isGreaterThan(before);
    }

    @Override
    public InteropFixture fixture() {
        return fixture;
    }

    @Override
    public Channel calls() {
        return calls;
    }
}
