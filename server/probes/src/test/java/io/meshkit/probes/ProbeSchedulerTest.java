package io.meshkit.probes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import com.sun.net.httpserver.HttpServer;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import io.meshkit.v1.ProbeState;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ProbeSchedulerTest {
    private final AtomicLong nanos = new AtomicLong();

    private ProbeScheduler scheduler(Executor executor, Probe probe, ProbeSpec.Builder... specs) {
        ProbeScheduler scheduler = new ProbeScheduler(
                "here",
                new ProbeScheduler.Environment(
                        nanos::get, () -> Instant.EPOCH.plusNanos(nanos.get()), new Random(30), executor));
        scheduler.configure(plan(probe, specs));
        return scheduler;
    }

    private static List<ProbeKinds.ConfiguredProbe> plan(Probe probe, ProbeSpec.Builder... specs) {
        return new ProbeKinds()
                .withKind("own", params -> probe)
                .create(Stream.of(specs).map(ProbeSpec.Builder::build).toList());
    }

    private static ProbeSpec.Builder own() {
        return ProbeSpec.newBuilder().setKind("own");
    }

    @Test
    void state_changesAtItsThresholds_alsoOverAReload() {
        Iterator<String> runs = List.of("+--+---+-++".split("")).iterator();
        Probe probe = () -> Probe.Outcome.of(runs.next().equals("+"), "");
        ProbeScheduler scheduler = scheduler(Runnable::run, probe);
        StringBuilder states = new StringBuilder();

        while (runs.hasNext()) {
            scheduler.configure(plan(probe, own().setFailures(3).setSuccesses(2).putTags("round", states.toString())));
            ProbeResult result = scheduler.run("own").join();
            states.append(result.getChanged() ? "!" : "")
                    .append(result.getState() == ProbeState.PROBE_STATE_FAILING ? "F" : "h");
        }

        assertThat(states).hasToString("hhhhhh!FFFF!h");
        assertThat(scheduler.latest().getFirst().getFailedRuns()).isEqualTo(6);
    }

    @Test
    void intervals_varyWithinTheJitter_andTheHistoryIsBounded() {
        ProbeScheduler scheduler = scheduler(Runnable::run, () -> Probe.Outcome.of(true, ""), own());
        nanos.addAndGet(scheduler.tick());
        Set<Long> seconds = new HashSet<>();

        for (int i = 0; i < 300; i++) {
            long wait = scheduler.tick();
            seconds.add(TimeUnit.NANOSECONDS.toSeconds(wait));
            nanos.addAndGet(wait);
        }

        assertThat(seconds).containsOnly(27L, 28L, 29L, 30L, 31L, 32L);
        assertThat(scheduler.history("own")).hasSize(100).last().returns(300L, ProbeResult::getRuns);
    }

    @Test
    void probeThatHangs_failsAtItsTimeout_andIsNotRunTwice() {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Probe.Outcome> never = new CompletableFuture<>();
        ProbeScheduler scheduler = scheduler(
                Thread::startVirtualThread,
                () -> {
                    entered.complete(true);
                    return never.join();
                },
                own());
        CompletableFuture<ProbeResult> first = scheduler.run("own");
        entered.join();

        nanos.addAndGet(scheduler.tick());
        scheduler.tick();

        assertThat(first.join().getMessage()).isEqualTo("no result within 10000 ms");
        assertThat(scheduler.run("own").join().getMessage())
                .isEqualTo("the previous run timed out and has not finished yet");
        never.cancel(true);
    }

    @Test
    void probeThatReturnsSoonAfterItsTimeout_failsOnce_withItsOutput() throws InterruptedException {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Probe.Outcome> outcome = new CompletableFuture<>();
        Probe slow = new Probe() {
            @Override
            public Outcome run() {
                entered.complete(true);
                return outcome.join();
            }

            @Override
            public String outputSoFar() {
                return "connecting";
            }
        };
        List<Thread> runs = new ArrayList<>();
        ProbeScheduler scheduler = scheduler(
                task -> runs.add(Thread.startVirtualThread(task)),
                slow,
                own().setInterval(Durations.fromSeconds(5)).setTimeout(Durations.fromSeconds(5)));
        nanos.addAndGet(scheduler.tick());
        scheduler.tick();
        entered.join();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(6));
        scheduler.tick();

        long wait = scheduler.tick();
        assertThat(runs).hasSize(1);
        outcome.complete(Probe.Outcome.of(true, "connected"));
        runs.getFirst().join();
        nanos.addAndGet(wait);
        scheduler.tick();
        runs.getLast().join();

        assertThat(scheduler.history("own"))
                .extracting(ProbeResult::getMessage)
                .containsExactly("no result within 5000 ms: connecting", "connected");
    }

    @Test
    void fiveHundred_runAtTheSameTime() throws Exception {
        CountDownLatch together = new CountDownLatch(500);
        try (ProbeScheduler scheduler = ProbeScheduler.start("here")) {
            scheduler.configure(plan(
                    () -> {
                        together.countDown();
                        together.await();
                        return Probe.Outcome.of(true, "");
                    },
                    IntStream.range(0, 500)
                            .mapToObj(i -> own().setName("p" + i)
                                    .setInterval(Durations.fromMillis(300))
                                    .setTimeout(Durations.fromHours(1)))
                            .toArray(ProbeSpec.Builder[]::new)));

            assertThat(together.await(100, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void tcpAndHttp_followTheirServer() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        ProbeSpec.Builder http = own().setKind("http").putParams("url", "http://" + address);
        ProbeScheduler scheduler = scheduler(
                Runnable::run,
                null,
                own().setKind("tcp").putParams("address", address),
                http,
                http.clone().setName("missing").putParams("status", "404"));

        assertThat(Stream.of("tcp", "http", "missing")
                        .map(name -> scheduler.run(name).join().getOk()))
                .containsExactly(true, false, true);
        server.stop(0);
        assertThat(scheduler.run("tcp").join().getMessage()).contains("refused");
    }

    @Test
    void wrongSpecs_areNamed() {
        Map.of(
                        "kind must be one of http, own, tcp",
                        own().setKind("ping"),
                        "params.dais is unknown",
                        own().putParams("dais", "1"),
                        "params.address is missing",
                        own().setKind("tcp"),
                        "interval must",
                        own().setInterval(Durations.ZERO),
                        "name must",
                        own().setName("a\"}"),
                        "failures and",
                        own().setFailures(0))
                .forEach((problem, spec) ->
                        assertThatThrownBy(() -> plan(null, spec)).hasMessageContaining(problem));
        assertThatThrownBy(() -> plan(null, own(), own())).hasMessageContaining("two probes");
    }
}
