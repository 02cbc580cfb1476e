package io.meshkit.server.runtime.calls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class WaitsTest {
    @ParameterizedTest
    @CsvSource({"20, 3600000", "3600000, 20"})
    void await_endsAtTheEarlierOfTheCallersAndTheNodesDeadline(long callersMs, long nodesMs) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (Context.CancellableContext call =
                Context.ROOT.withDeadlineAfter(callersMs, TimeUnit.MILLISECONDS, timer)) {
            assertThatThrownBy(() -> call.call(() -> Waits.await(new CompletableFuture<>(), Deadline.ofCall(nodesMs))))
                    .hasMessageContaining("did not complete within its deadline");
        } finally {
            timer.shutdownNow();
        }
    }
}
