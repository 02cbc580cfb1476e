package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.EntryBudget;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeaseStep;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.SettleLeasesRequest;
import io.meshkit.v1.SettleLeasesResponse;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one command and one log entry may cost. */
class BudgetTest {
    private static final int BYTES = 500_000;

    private static List<Command> commands(
            Registry registry, String principal, int count, IntFunction<Message> request) {
        return IntStream.range(0, count)
                .mapToObj(i -> registry.identified(Commands.wrap(request.apply(i), principal)))
                .toList();
    }

    private static LogEntry entry(List<Command> commands) {
        return LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(Registry.START_MS)
                .addAllCommands(commands)
                .build();
    }

    private static long responseBytes(List<CommandOutcome> outcomes) {
        return outcomes.stream()
                .mapToLong(outcome -> outcome.getResponse().size())
                .sum();
    }

    @Test
    void tooManyValues_areRejected_butTheLargestDocumentCanBeChanged() {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.mutate(Large.dense("a", 170_000));

            ErrorDetail error = registry.mutate(Large.emptyPatches("a", 256)).error();

            assertThat(error.getCode()).isEqualTo("LIMIT_EXCEEDED");
            assertThat(error.getMessage()).contains("300000 values");
            assertThat(registry.dryRun(Large.emptyPatches("a", 256)).error()).isEqualTo(error);
            assertThat(registry.mutate(Make.patch("a", "{\"b\": 1}")).result().getChanged())
                    .isTrue();
            assertThat(registry.mutate(Make.deleteConfig("a")).result().getChanged())
                    .isTrue();
        }
    }

    @Test
    void tooManyBytes_areRejected() {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.mutate(Large.text("a", BYTES, 'x'));

            assertThat(registry.mutate(Large.emptyPatches("a", 8)).isRejected()).isFalse();
            assertThat(registry.mutate(Large.emptyPatches("a", 9)).error().getMessage())
                    .contains("the response would exceed");
            assertThat(registry.mutate(Large.emptyPatches("a", 256)).error().getMessage())
                    .contains("the records that the mutation reads exceed");
        }
    }

    @Test
    void costlyCommandsOfAnEntry_arePostponed_andLeaveRoomForOthers() {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.mutate(Large.text("a", BYTES, 'x'));
            registry.mutate(Large.text("b", BYTES, 'x'));
            List<Command> commands = new ArrayList<>(commands(registry, "mallory", 40, i -> Large.label("a", i)));
            commands.addAll(commands(registry, "mallory", 1, i -> Make.register("small")));
            commands.addAll(commands(registry, "bob", 1, i -> Large.label("b", 1)));

            List<CommandOutcome> outcomes = registry.apply(commands);

            assertThat(outcomes.subList(0, 3)).allMatch(CommandOutcome::hasResponse);
            assertThat(outcomes.subList(3, 40)).allMatch(CommandOutcome::getPostponed);
            assertThat(outcomes.subList(40, 42)).allMatch(CommandOutcome::hasResponse);
            MutationResult again = registry.apply(commands.get(39)).result();
            assertThat(again.getChanged()).isTrue();
            assertThat(again.getReplayed()).isFalse();
        }
    }

    @Test
    void retriesAndManyPrincipals_cannotFillAnEntryWithResponses() {
        try (Registry registry = new Registry().atNewestLevel()) {
            Command put = registry.identified(Commands.wrap(Large.text("a", BYTES, 'x'), "alice"));
            registry.apply(put);
            Command patch = registry.identified(Commands.wrap(Make.patch("a", "{}"), "alice"));
            registry.apply(patch);
            List<Command> ofMany = IntStream.range(0, 64)
                    .mapToObj(i -> patch.toBuilder().setPrincipal("p" + i).build())
                    .toList();

            assertThat(responseBytes(registry.apply(Collections.nCopies(64, patch))))
                    .isBetween(1L, 4L << 20);
            assertThat(responseBytes(registry.apply(ofMany))).isBetween(1L, 8L << 20);
        }
    }

    @Test
    void belowTheLevel_aCostlyTransactionIsApplied_andKeepsOnlyItsResult() {
        try (Registry registry = Large.atLevel(3, new Registry())) {
            registry.mutate(Large.text("a", BYTES, 'x'));
            TransactRequest request = Large.emptyPatches("a", 200).toBuilder()
                    .addOperations(TransactionOperation.newBuilder().setRegisterPeer(Make.register("p")))
                    .build();
            Command command = registry.identified(Commands.wrap(request, "alice"));

            assertThat(registry.dryRun(request).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);

            Registry.Answer answer = registry.apply(command);

            assertThat(answer.result().getChanged()).isTrue();
            assertThat(answer.outcome().getSerializedSize()).isLessThan(100);
            assertThat(registry.journal.getLast().getChanges(0).getName()).isEqualTo("p");
            assertThat(registry.apply(command).result().getReplayed()).isTrue();
        }
    }

    @Test
    void belowTheLevel_aCostlyEntryIsAppliedInParts_evenAcrossARestart() {
        try (Registry registry = Large.atLevel(3, new Registry())) {
            registry.mutate(Large.text("a", BYTES, 'x'));
            LogEntry entry = entry(commands(registry, "alice", 30, i -> Large.label("a", i)));
            LogPosition position = new LogPosition(1, ++registry.index);
            List<CommandOutcome> outcomes = new ArrayList<>();

            Applied part;
            do {
                assertThat(StateMeta.position(registry.store)).isNotEqualTo(Optional.of(position));
                part = new RegistryStateMachine().apply(registry.store, entry, position);
                assertThat(part.firstCommand()).isEqualTo(outcomes.size());
                assertThat(part.entries()).hasSizeLessThan(20);
                registry.store.write(part.batch());
                outcomes.addAll(part.outcomes());
            } while (!part.isComplete());

            assertThat(StateMeta.position(registry.store)).contains(position);
            assertThat(StateRows.commandsApplied(registry.store, position.index()))
                    .isZero();
            assertThat(StateMeta.revision(registry.store)).isEqualTo(31);
            assertThat(responseBytes(outcomes)).isLessThan(EntryBudget.PART_BYTES);
            assertThat(outcomes.getLast().getPostponed()).isTrue();
            Registry.Answer retry = registry.apply(entry.getCommands(29));
            assertThat(retry.result().getReplayed()).isTrue();
            assertThat(retry.<ConfigDocument>record("config").getMeta().getLabelsMap())
                    .containsEntry("n", "v29");
        }
    }

    @Test
    void expiriesOfLargePeers_areSettledAFewAtATime() {
        try (Registry registry = new Registry().atNewestLevel()) {
            List<LeaseStep> steps = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                RegisterPeerRequest.Builder request = Make.leased("p" + i, 5_000).toBuilder();
                request.getPeerBuilder().setMeta(Large.meta());
                long lease = registry.mutate(request.build())
                        .<Peer>record("peer")
                        .getLease()
                        .getId();
                steps.add(Make.step(LeaseStep.Kind.EXPIRE, lease, 1));
            }
            SettleLeasesRequest settle = Make.settle(1, steps.toArray(LeaseStep[]::new));

            assertThat(settled(registry, settle)).containsExactly(true, true, true, true, false, false, false, false);
            assertThat(settled(registry, settle)).containsExactly(false, false, false, false, true, true, true, true);
        }
    }

    private static List<Boolean> settled(Registry registry, SettleLeasesRequest request) {
        return ((SettleLeasesResponse) registry.mutate(request).response()).getAppliedList();
    }
}
