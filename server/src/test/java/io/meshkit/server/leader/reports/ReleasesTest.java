package io.meshkit.server.leader.reports;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.Credential;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader's decisions, with the real state machine and 20 instances that report on a simulated clock. */
class ReleasesTest {
    private static final long WAIT_MS = 120_000;
    private static final List<String> INSTANCES =
            IntStream.range(0, 20).mapToObj(i -> "app-" + i).toList();

    private final OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    private final RegistryStateMachine machine = new RegistryStateMachine();
    private final Set<String> running = new TreeSet<>(INSTANCES);
    private final Map<String, Long> candidateSinceMs = new TreeMap<>();
    private long nowMs;
    private long index;
    private ReportStore reports;
    private Releases releases;

    /** Changes the report of an instance that the candidate is meant for. */
    private UnaryOperator<ConfigReport.Builder> withCandidate = report -> report.setApplied(candidate());

    @BeforeEach
    void start() {
        apply(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.NEWEST)
                .build());
        apply(SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal("root").setRole("mesh.admin"))
                .build());
        apply(PutConfigRequest.newBuilder()
                .setName("app")
                .setText(ConfigText.newBuilder().setContent("old"))
                .build());
        electLeader();
    }

    private void electLeader() {
        reports = new ReportStore(1 << 20, () -> nowMs);
        releases = new Releases(reports, () -> nowMs);
    }

    private void apply(Message request) {
        Command command = RpcRule.of(request) == null
                ? Commands.wrapAsSystem(request, "meshkit:upkeep")
                : Commands.wrap(
                        request,
                        new Caller(
                                "root",
                                Credential.newBuilder().setMethod("test").build()));
        LogEntry entry = LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .addCommands(Commands.withRequestId(command, "r" + ++index))
                .build();
        Applied applied = machine.apply(store, entry, new LogPosition(1, index));
        assertThat(applied.outcomes().getFirst().getRejection().getMessage()).isEmpty();
        store.write(applied.batch());
    }

    private void begin(ConfigReleasePlan.Builder plan) {
        apply(ReleaseConfigRequest.newBuilder()
                .setName("app")
                .setText(ConfigText.newBuilder().setContent("new"))
                .setPlan(plan.setWait(Times.duration(WAIT_MS)))
                .build());
    }

    private void beginInSteps() {
        begin(ConfigReleasePlan.newBuilder().addAllPercentages(List.of(5, 25, 100)));
    }

    private ConfigRelease release() {
        return ConfigKind.find(store, "app").getRelease();
    }

    private ConfigVersionId candidate() {
        return ReportedVersions.idOf(release().getCandidate());
    }

    private static ConfigReport.Builder reportOf(String instance) {
        return ConfigReport.newBuilder()
                .setName("app")
                .setInstance(instance)
                .putLabels("zone", instance.substring(instance.length() - 1));
    }

    private void run(long ms) {
        for (long end = nowMs + ms; nowMs < end && ConfigReleases.isRunning(release()); nowMs += 1_000) {
            for (String instance : running) {
                ConfigReport.Builder report = reportOf(instance)
                        .setAcceptsCandidates(true)
                        .setApplied(ReportedVersions.idOf(release().getCurrent()));
                if (ConfigReleases.selects(release(), instance, report.getLabelsMap())) {
                    withCandidate
                            .apply(report)
                            .setAge(Times.duration(nowMs - candidateSinceMs.computeIfAbsent(instance, _ -> nowMs)));
                }
                reports.put("team", List.of(report.build()), nowMs);
            }
            releases.nextStep(store).ifPresent(this::apply);
        }
    }

    private String stopCleanly() {
        String instance = candidateSinceMs.keySet().iterator().next();
        running.remove(instance);
        candidateSinceMs.remove(instance);
        reports.put("team", List.of(reportOf(instance).build()), nowMs);
        return instance;
    }

    private void assertAborted(String reason) {
        assertThat(release().getState()).isEqualTo(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED);
        assertThat(release().getOutcome()).contains(reason);
        assertThat(release().getPercentage()).isEqualTo(5);
    }

    @Test
    void goodCandidate_reachesExactShares_waitsAfterEach_andIsPromoted() {
        beginInSteps();
        run(ReportStore.INTERVAL_MS);
        assertThat(candidateSinceMs)
                .as("before all instances can have reported")
                .isEmpty();
        List<Integer> reached = new ArrayList<>();
        for (int step = 0; step < 3; step++) {
            run(WAIT_MS - 20_000);
            reached.add(candidateSinceMs.size());
            assertThat(candidateSinceMs.keySet())
                    .allMatch(instance -> ConfigReleases.selects(release(), instance, Map.of()));
            run(25_000);
        }

        assertThat(reached).containsExactly(1, 5, 20);
        assertThat(release().getState()).isEqualTo(ConfigReleaseState.CONFIG_RELEASE_STATE_PROMOTED);
    }

    @Test
    void rejection_abortsAtOnce() {
        withCandidate = report -> report.setRejected(candidate());
        beginInSteps();
        run(ReportStore.INTERVAL_MS + 2_000);

        assertAborted("rejected the candidate");
        assertThat(candidateSinceMs).hasSize(1);
    }

    @Test
    void crash_aborts() {
        beginInSteps();
        run(60_000);
        running.removeAll(candidateSinceMs.keySet());
        run(25_000);

        assertAborted("stopped reporting");
    }

    @Test
    void crashDuringAChangeOfLeader_aborts() {
        beginInSteps();
        run(60_000);
        running.removeAll(candidateSinceMs.keySet());
        electLeader();
        run(10 * WAIT_MS);

        assertAborted("1 of the 1 instances that received the candidate went down");
    }

    @Test
    void cleanRestart_onlyRepeatsTheWait_unlessTheInstanceStaysAway() {
        beginInSteps();
        run(WAIT_MS);
        String instance = stopCleanly();
        run(ReleaseStep.RESTART_MS - 5_000);
        running.add(instance);
        run(WAIT_MS - 5_000);

        assertThat(candidateSinceMs).containsOnlyKeys(instance);
        assertThat(ConfigReleases.isRunning(release())).isTrue();
        stopCleanly();
        run(ReleaseStep.RESTART_MS + 1_000);
        assertAborted("went down");
    }

    @Test
    void stepThatNobodyConfirms_neverPasses() {
        withCandidate = report -> report;
        beginInSteps();
        run(10 * WAIT_MS);

        assertThat(release().getPercentage()).isEqualTo(5);
        assertThat(releases.progress("app")).contains("waits for 1 of its 1 instances");
    }

    @Test
    void withoutInstances_noStepBegins() {
        running.clear();
        beginInSteps();
        run(10 * WAIT_MS);

        assertThat(release().getThreshold()).isZero();
        assertThat(releases.progress("app")).contains("no running instance");
    }

    @Test
    void namesAndLabels_selectTheFirstStep_whichHoldsIfItIsTheLast() {
        begin(ConfigReleasePlan.newBuilder().addInstances("app-3").putLabels("zone", "7"));
        run(10 * WAIT_MS);

        assertThat(candidateSinceMs).containsOnlyKeys("app-3", "app-7", "app-17");
        assertThat(releases.progress("app")).contains("This is the last step");
    }
}
