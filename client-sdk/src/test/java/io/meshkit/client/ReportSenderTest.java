package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.config.ReportSender;
import io.meshkit.client.internal.threads.FakeTime;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import io.omnirelay.internal.config.InstanceIdentity;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When reports are sent. The test moves the clock, and decides how each call ends. */
class ReportSenderTest {
    private static final Duration STEP = Duration.ofMillis(10);
    private static final Duration LONG = Duration.ofHours(1);

    private final FakeTime time = new FakeTime();
    private final List<ReportConfigRequest> requests = new ArrayList<>();

    /** The outcomes of the next calls. Further calls succeed, and ask for an interval of 30 s. */
    private final Queue<Supplier<ReportConfigResponse>> answers = new ArrayDeque<>();

    private final ReportSender sender = new ReportSender(
            request -> {
                requests.add(request);
                return answers.isEmpty() ? accepted(30_000) : answers.remove().get();
            },
            FakeSupervision.start(TaskStatus.Kind.CONFIG_REPORTER, time));
    private final ConfigReporter reporter = new ConfigReporter(sender, new InstanceIdentity("x", Map.of()));

    private static ConfigDocument document(String name, long revision) {
        return ConfigDocument.newBuilder()
                .setName(name)
                .setMeta(RecordMeta.newBuilder().setModRevision(revision))
                .build();
    }

    /** Moves the clock to the next call, and returns how many milliseconds that has taken. */
    private long awaitCall() {
        int before = requests.size();
        long ms = 0;
        while (requests.size() == before) {
            assertThat(ms).as("the time without a call").isLessThan(LONG.toMillis());
            time.pass(STEP);
            ms += STEP.toMillis();
        }
        return ms;
    }

    private static ReportConfigResponse accepted(long intervalMs) {
        return ReportConfigResponse.newBuilder()
                .setInterval(RegistryException.millis(intervalMs))
                .build();
    }

    private void failNext(ErrorCode code) {
        answers.add(() -> {
            throw RegistryException.of(code, "failed", "");
        });
    }

    private List<Long> lastSent() {
        return requests.get(requests.size() - 1).getReportsList().stream()
                .map(ConfigReport::getApplied)
                .map(version -> version.getRevision())
                .toList();
    }

    @Test
    void changes_shareACall_whichIsRepeatedAtTheInterval() {
        reporter.applied(document("a", 1));
        reporter.applied(document("b", 2));
        assertThat(awaitCall()).isLessThan(1_000);
        reporter.applied(document("a", 1));

        assertThat(awaitCall()).isBetween(24_000L, 30_000L);
        assertThat(requests).hasSize(2);
        assertThat(lastSent()).containsExactly(1L, 2L);
    }

    @Test
    void changeDuringACall_isSentAfterIt() {
        answers.add(() -> {
            reporter.applied(document("a", 2));
            return accepted(30_000);
        });
        reporter.applied(document("a", 1));
        awaitCall();
        assertThat(lastSent()).containsExactly(1L);

        assertThat(awaitCall()).isLessThan(1_000);
        assertThat(lastSent()).containsExactly(2L);
    }

    @Test
    void closedReporter_removesItsReportsOnce() {
        reporter.applied(document("a", 1));
        awaitCall();
        reporter.close();
        reporter.applied(document("a", 2));
        time.pass(LONG);

        assertThat(requests).hasSize(2);
        assertThat(lastSent()).containsExactly(0L);
    }

    @Test
    void failingServer_isAskedRarely_andNotAtClose() {
        long lastPauseMs = 0;
        for (int i = 1; i <= 7; i++) {
            failNext(ErrorCode.INTERNAL);
            reporter.applied(document("a", i));
            lastPauseMs = awaitCall();
        }
        sender.close().join();
        time.pass(LONG);

        assertThat(lastPauseMs).isBetween(15_000L, 30_000L);
        assertThat(requests).hasSize(7);
    }

    @Test
    void refusedCredential_pausesReports_untilADocumentIsReadAgain() {
        failNext(ErrorCode.UNAUTHENTICATED);
        reporter.applied(document("a", 1));
        time.pass(Duration.ofSeconds(400));
        assertThat(requests).hasSize(1);

        reporter.applied(document("a", 1));

        assertThat(awaitCall()).isLessThan(1_000);
    }

    @Test
    void refusedCredential_pausesReports_untilAnotherCallSucceeds() {
        failNext(ErrorCode.UNAUTHENTICATED);
        reporter.applied(document("a", 1));
        awaitCall();
        assertThat(reporter.taskStatus().state()).isEqualTo(TaskStatus.State.RETRYING);

        sender.onAuthenticated();

        assertThat(awaitCall()).isLessThan(10_000);
        assertThat(reporter.taskStatus().state()).isEqualTo(TaskStatus.State.RUNNING);
    }

    @Test
    void lostRemoval_isRepeated() {
        reporter.applied(document("a", 1));
        awaitCall();

        failNext(ErrorCode.NO_QUORUM);
        reporter.close();
        time.pass(LONG);

        assertThat(requests).hasSize(3);
        assertThat(lastSent()).containsExactly(0L);
    }

    @Test
    void shortestIntervalOfAllBatches_isObeyed() {
        IntStream.rangeClosed(0, ConfigReportLimits.REPORTS_MAX).forEach(i -> reporter.applied(document("d" + i, 1)));
        answers.add(() -> accepted(5_000));
        awaitCall();
        assertThat(requests).hasSize(2);

        assertThat(awaitCall()).isLessThanOrEqualTo(5_000);
    }

    @Test
    void newRelease_isAcknowledgedAtOnce_withTheHealthFromBeforeIt() {
        reporter.peer("web-1").healthCheck(() -> false).applied(document("a", 1));
        awaitCall();

        var unused = reporter.select(document("a", 5).toBuilder()
                .setRelease(ConfigRelease.newBuilder()
                        .setState(ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING)
                        .setCandidate(RecordMeta.newBuilder().setModRevision(5)))
                .build());

        assertThat(awaitCall()).isLessThan(1_000);
        ConfigReport report = requests.getLast().getReports(0);
        reporter.close();
        assertThat(List.<Object>of(
                        report.getReleaseRevision(),
                        report.getPeerId(),
                        report.getUnhealthy(),
                        report.getUnhealthyBefore()))
                .containsExactly(5L, "web-1", true, true);
    }
}
