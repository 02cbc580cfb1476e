package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.joining.Pkcs10;
import io.meshkit.client.internal.threads.FakeTime;
import io.meshkit.v1.JoinResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateKeeperTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration LIFE = Duration.ofHours(10);

    private final List<String> reported = new ArrayList<>();
    private final Deque<Exception> failures = new ArrayDeque<>();
    private final FakeTime time = new FakeTime();
    private final long startNanos = time.nanoTime();
    private Duration clockAdjustment = Duration.ZERO;
    private Instant issued = START;
    private double random;
    private boolean listenerThrows;

    /** A certificate of ten hours; a renewal fails as often as {@link #failures} says. */
    private final CertificateKeeper.Renewable subject = new CertificateKeeper.Renewable() {
        @Override
        public Instant after(double share) {
            return issued.plusMillis((long) (LIFE.toMillis() * share));
        }

        @Override
        public JoinedIdentity renew() throws IOException {
            Exception failure = failures.poll();
            if (failure instanceof IOException e) {
                throw e;
            }
            if (failure instanceof RuntimeException e) {
                throw e;
            }
            issued = now();
            return new JoinedIdentity(Pkcs10.newKeys(), JoinResponse.getDefaultInstance());
        }
    };

    private final CertificateKeeper.Listener listener = new CertificateKeeper.Listener() {
        @Override
        public void renewed(JoinedIdentity identity) {
            reported.add("renewed after " + Duration.between(START, now()));
            if (listenerThrows) {
                throw new AssertionError("thrown by the test");
            }
        }

        @Override
        public void failed(RegistryException why, boolean last) {
            reported.add(why.code() + (last ? ", the last" : ""));
        }
    };

    private CertificateKeeper start() {
        return new CertificateKeeper(
                subject,
                listener,
                this::now,
                () -> random,
                () -> {},
                FakeSupervision.start(TaskStatus.Kind.CERTIFICATE_KEEPER, time),
                Runnable::run);
    }

    private Instant now() {
        return START.plusNanos(time.nanoTime() - startNanos).plus(clockAdjustment);
    }

    private void runUntil(Instant end) {
        time.pass(Duration.between(now(), end));
    }

    private static RegistryException refusal(ErrorCode code) {
        return RegistryException.of(code, "refused", "");
    }

    @Test
    void certificate_isRenewedInTime_again() {
        try (CertificateKeeper keeper = start()) {
            runUntil(START.plus(Duration.ofHours(13)));

            assertThat(reported).containsExactly("renewed after PT6H", "renewed after PT12H");
        }
        time.pass(LIFE);
        assertThat(reported).as("after the end").hasSize(2);
    }

    @Test
    void time_isDrawnWithinBounds() {
        random = 1;
        start();
        runUntil(START.plus(Duration.ofHours(8)));

        assertThat(reported).containsExactly("renewed after PT7H18M");
    }

    @Test
    void unexpectedException_andAListenerThatThrows_doNotEndTheRenewals() {
        failures.add(new IllegalStateException("a new key cannot sign"));
        listenerThrows = true;
        try (CertificateKeeper keeper = start()) {
            runUntil(START.plus(Duration.ofHours(13)));

            assertThat(reported).containsExactly("INTERNAL", "renewed after PT6H1M", "renewed after PT12H1M");
            assertThat(keeper.taskStatus().state()).isEqualTo(TaskStatus.State.DEGRADED);
        }
    }

    @Test
    void clock_isLookedAtEveryHour() {
        start();
        clockAdjustment = Duration.ofHours(9);
        time.pass(CertificateKeeper.CHECK_INTERVAL_MAX);

        assertThat(reported).hasSize(1);
    }

    @Test
    void failure_isTriedAgain_moreOftenNearTheEnd() {
        failures.add(refusal(ErrorCode.NO_QUORUM));
        failures.add(new IOException("no space"));
        start();
        runUntil(START.plus(Duration.ofHours(6)));
        assertThat(reported).containsExactly("NO_QUORUM");
        clockAdjustment = Duration.ofHours(4).minusSeconds(70);
        time.pass(CertificateKeeper.PAUSE_MAX.minusMillis(1));
        assertThat(reported).containsExactly("NO_QUORUM");
        time.pass(CertificateKeeper.PAUSE_MIN);
        assertThat(reported).containsExactly("NO_QUORUM", "INTERNAL");
        time.pass(Duration.ofMillis(1));

        assertThat(reported).hasSize(3);
        assertThat(reported.get(2)).startsWith("renewed");
    }

    @Test
    void refusal_isTheEnd() {
        for (ErrorCode code : List.of(ErrorCode.UNAUTHENTICATED, ErrorCode.FORBIDDEN)) {
            reported.clear();
            issued = now();
            failures.add(refusal(code));
            start();
            time.pass(LIFE.multipliedBy(2));

            assertThat(reported).containsExactly(code + ", the last");
        }
    }

    @Test
    void start_withoutACertificate_isRefused(@TempDir Path directory) {
        assertThatThrownBy(() -> CertificateKeeper.start(directory, listener))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("cannot be read as a certificate");
    }
}
