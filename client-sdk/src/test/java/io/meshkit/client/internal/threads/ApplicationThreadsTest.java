package io.meshkit.client.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Slow
class ApplicationThreadsTest {
    @Test
    void stageOfAllOf_doesNotRunOnTheThreadThatCompletesTheCall() throws Exception {
        CompletableFuture<String> call = new CompletableFuture<>();
        UserFuture<String> future = UserFuture.of(call, Function.identity(), ClientThreads.CALLBACKS);
        CompletableFuture<Thread> stageThread = new CompletableFuture<>();
        var unused = future.thenRun(() -> {});
        unused = CompletableFuture.allOf(future).thenRun(() -> stageThread.complete(Thread.currentThread()));

        call.complete("response");

        assertThat(stageThread.get()).isNotSameAs(Thread.currentThread());
    }

    @Test
    void allOf_completes_withoutTheApplicationsExecutor() throws Exception {
        CompletableFuture<String> call = new CompletableFuture<>();
        UserFuture<String> future = UserFuture.of(call, Function.identity(), neverStarted -> {});
        CompletableFuture<Void> all = CompletableFuture.allOf(future);

        call.complete("response");

        all.get();
        assertThat(future).isCompletedWithValue("response");
    }

    @Test
    void listenersAndStages_areCalled_ifTheApplicationsExecutorDiscardsThem() throws Exception {
        Callbacks callbacks = new Callbacks(discarded -> {});
        Executor listeners = callbacks.newSerialExecutor();
        CompletableFuture<String> stage = CompletableFuture.supplyAsync(() -> "called", callbacks.forStages());
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> second = new CompletableFuture<>();

        listeners.execute(() -> first.complete("called"));
        listeners.execute(() -> second.complete(first.getNow("out of order")));

        assertThat(second.get()).isEqualTo("called");
        assertThat(stage.get()).isEqualTo("called");
    }
}
