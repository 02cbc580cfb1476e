package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ConfigReportLimits;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.config.ReportSender;
import io.meshkit.client.internal.supervision.Supervisor;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.ReportConfigRequest;
import io.meshkit.v1.ReportConfigResponse;
import io.omnirelay.internal.config.InstanceIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When reports are sent. The test runs the timers and answers the calls itself. */
class ReportSenderTest {
    private record Timer(Runnable task, long delayMs) {}

    private final List<Timer> timers = new ArrayList<>();
    private final List<ReportConfigRequest> requests = new ArrayList<>();
    private CompletableFuture<ReportConfigResponse> answer = new CompletableFuture<>();
    private final ReportSender sender = new ReportSender(
            request -> {
                requests.add(request);
                answer = new CompletableFuture<>();
                return answer;
            },
            new Supervisor(
                            (task, nanos) -> timers.add(new Timer(task, TimeUnit.NANOSECONDS.toMillis(nanos))),
                            RetryPolicy.DEFAULT)
                    .start(TaskStatus.Kind.CONFIG_REPORTER, ""));
    private final ConfigReporter reporter = new ConfigReporter(sender, new InstanceIdentity("x", Map.of()));

    private static ConfigDocument document(String name, long revision) {
        return ConfigDocument.newBuilder()
                .setName(name)
                .setMeta(RecordMeta.newBuilder().setModRevision(revision))
                .build();
    }

    /** Runs all timers, and returns the delay of the last one. */
    private long fire() {
        List<Timer> due = List.copyOf(timers);
        timers.clear();
        due.forEach(timer -> timer.task().run());
        return due.get(due.size() - 1).delayMs();
    }

    private void accept() {
        answer.complete(ReportConfigResponse.newBuilder()
                .setInterval(RegistryException.millis(30_000))
                .build());
    }

    private void fail(ErrorCode code) {
        answer.completeExceptionally(RegistryException.of(code, "failed", ""));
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
        assertThat(fire()).isLessThan(1_000);
        accept();
        reporter.applied(document("a", 1));

        assertThat(fire()).isBetween(24_000L, 30_000L);
        assertThat(requests).hasSize(2);
        assertThat(lastSent()).containsExactly(1L, 2L);
    }

    @Test
    void changeDuringACall_isSentAfterIt() {
        reporter.applied(document("a", 1));
        fire();
        reporter.applied(document("a", 2));
        assertThat(timers).isEmpty();
        accept();

        assertThat(fire()).isLessThan(1_000);
        assertThat(lastSent()).containsExactly(2L);
    }

    @Test
    void closedReporter_removesItsReportsOnce() {
        reporter.applied(document("a", 1));
        fire();
        accept();
        reporter.close();
        reporter.applied(document("a", 2));
        fire();
        accept();

        assertThat(requests).hasSize(2);
        assertThat(lastSent()).containsExactly(0L);
        assertThat(timers).isEmpty();
    }

    @Test
    void failingServer_isAskedRarely_andNotAtClose() {
        for (int i = 1; i <= 7; i++) {
            reporter.applied(document("a", i));
            fire();
            fail(ErrorCode.INTERNAL);
        }
        sender.close();

        assertThat(fire()).isBetween(24_000L, 30_000L);
        assertThat(requests).hasSize(7);
    }

    @Test
    void refusedCredential_pausesReports_untilADocumentIsReadAgain() {
        reporter.applied(document("a", 1));
        fire();
        fail(ErrorCode.UNAUTHENTICATED);
        assertThat(timers.get(0).delayMs()).isGreaterThan(400_000);

        reporter.applied(document("a", 1));

        assertThat(fire()).isLessThan(1_000);
        assertThat(requests).hasSize(2);
    }

    @Test
    void refusedCredential_pausesReports_untilAnotherCallSucceeds() {
        reporter.applied(document("a", 1));
        fire();
        fail(ErrorCode.UNAUTHENTICATED);
        assertThat(reporter.taskStatus().state()).isEqualTo(TaskStatus.State.RETRYING);

        sender.onAuthenticated();
        assertThat(fire()).isLessThan(10_000);
        accept();
        assertThat(reporter.taskStatus().state()).isEqualTo(TaskStatus.State.RUNNING);
    }

    @Test
    void lostRemoval_isRepeated() {
        reporter.applied(document("a", 1));
        fire();
        accept();

        reporter.close();
        fire();
        fail(ErrorCode.NO_QUORUM);
        fire();
        accept();

        fire();
        assertThat(requests).hasSize(3);
        assertThat(lastSent()).containsExactly(0L);
    }

    @Test
    void shortestIntervalOfAllBatches_isObeyed() {
        IntStream.rangeClosed(0, ConfigReportLimits.REPORTS_MAX).forEach(i -> reporter.applied(document("d" + i, 1)));
        fire();
        answer.complete(ReportConfigResponse.newBuilder()
                .setInterval(RegistryException.millis(5_000))
                .build());
        accept();

        assertThat(fire()).isLessThanOrEqualTo(5_000);
    }

    @Test
    void newRelease_isAcknowledgedAtOnce_withTheHealthFromBeforeIt() {
        reporter.peer("web-1").healthCheck(() -> false).applied(document("a", 1));
        fire();
        accept();

        var unused = reporter.select(document("a", 5).toBuilder()
                .setRelease(ConfigRelease.newBuilder()
                        .setState(ConfigReleaseState.CONFIG_RELEASE_STATE_RUNNING)
                        .setCandidate(RecordMeta.newBuilder().setModRevision(5)))
                .build());

        assertThat(fire()).isLessThan(1_000);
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
