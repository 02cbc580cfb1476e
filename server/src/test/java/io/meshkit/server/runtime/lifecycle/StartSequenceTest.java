package io.meshkit.server.runtime.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.meshkit.raft.StartupException;
import io.meshkit.server.runtime.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StartSequenceTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> reported = new ArrayList<>();
    private final ServerHook hook = new ServerHook() {
        @Override
        public void starting(String step) {
            reported.add("starting " + step);
        }

        @Override
        public void started() {
            reported.add("started");
        }

        @Override
        public void ready() {
            reported.add("ready");
        }
    };

    private final StartSequence start = new StartSequence(nanos::get, hook);

    private String take(long ms) {
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
        return "made in " + ms;
    }

    @Test
    void steps_areTimedAndReported() throws Exception {
        MetricRegistry metrics = new MetricRegistry();

        assertThat(start.runStep("first", () -> take(7))).isEqualTo("made in 7");
        start.run("second", () -> take(30));
        start.complete(metrics);
        take(250);
        start.ready();

        assertThat(reported).containsExactly("starting first", "starting second", "started", "ready");
        assertThat(seconds(metrics, "first")).isEqualTo(0.007);
        assertThat(seconds(metrics, "second")).isEqualTo(0.03);
        assertThat(seconds(metrics, "readiness")).isEqualTo(0.25);
        assertThat(start.failure()).isEmpty();
    }

    private static Object seconds(MetricRegistry metrics, String step) {
        Gauge<?> gauge = metrics.getGauges().get("meshkit_start_step_seconds{step=\"" + step + "\"}");
        return gauge.getValue();
    }

    @Test
    void step_thatFails_isNamedWithItsTime() {
        assertThatThrownBy(() -> start.run("client ports", () -> {
                    take(12);
                    throw new IllegalArgumentException("port 9440 is taken");
                }))
                .isInstanceOf(StartupException.class)
                .hasMessage("port 9440 is taken. See the node's log for details.");
        assertThat(start.failure()).hasValue("step 'client ports' failed after 12 ms");
    }

    @Test
    void step_whoseConfigurationIsWrong_saysSoUnchanged() {
        ConfigException wrong = new ConfigException(List.of("access.file: no such file"));
        assertThatThrownBy(() -> start.run("access file", () -> {
                    throw wrong;
                }))
                .isSameAs(wrong);
    }

    @Test
    void hook_thatFails_doesNotStopTheOthers() {
        ServerHook broken = new ServerHook() {
            @Override
            public void started() {
                throw new IllegalStateException("no socket");
            }
        };
        new CompositeServerHook(List.of(broken, hook)).started();
        assertThat(reported).containsExactly("started");
    }

    @Test
    void pulse_reportsReadinessOnce_andLifeOnlyWhileTheNodeLives() throws Exception {
        AtomicBoolean ready = new AtomicBoolean();
        CountDownLatch readied = new CountDownLatch(1);
        CountDownLatch lived = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(2);
        AtomicBoolean stuck = new AtomicBoolean(true);
        ServerHook listening = new ServerHook() {
            @Override
            public void ready() {
                readied.countDown();
            }

            @Override
            public void alive() {
                assertThat(stuck).isFalse();
                lived.countDown();
            }
        };
        LivenessReporter.MonitoredNode patient = new LivenessReporter.MonitoredNode() {
            @Override
            public boolean isReady() {
                return ready.get();
            }

            @Override
            public void requireAlive() {
                asked.countDown();
                if (stuck.get()) {
                    throw new IllegalStateException("the store is closed");
                }
            }
        };
        try (LivenessReporter livenessReporter = new LivenessReporter(patient, listening)) {
            livenessReporter.onNodeStarted(new StartSequence(System::nanoTime, listening));
            asked.await();
            assertThat(lived.getCount()).isEqualTo(1);
            assertThat(readied.getCount()).isEqualTo(1);

            stuck.set(false);
            ready.set(true);
            lived.await();
            readied.await();
        }
    }
}
