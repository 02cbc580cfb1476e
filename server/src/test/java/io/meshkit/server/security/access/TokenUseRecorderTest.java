package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TokenUseRecorderTest {
    private static final int TOKENS = DomainLimits.TOKEN_USES_PER_COMMAND_MAX + 1;

    private final FakeReplica replica = new FakeReplica();
    private final List<Command> submitted = new ArrayList<>();
    private final List<RegistryException> failures = new ArrayList<>();
    /** Of the node; the replica's log has a clock of its own. */
    private long nowMs = 1_000;

    private final TokenUses uses = new TokenUses(() -> TimeUnit.MILLISECONDS.toNanos(nowMs), () -> nowMs);
    private final TokenUseRecorder recorder = new TokenUseRecorder(uses, replica, this::submit);

    private CommandOutcome submit(Command command, long deadlineMs) {
        if (!failures.isEmpty()) {
            throw failures.removeFirst();
        }
        submitted.add(command);
        return replica.apply(command);
    }

    private void begin() {
        raise();
        seed();
    }

    private void raise() {
        own(RaiseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.NEWEST)
                .setVersion("9.9")
                .build());
    }

    private void seed() {
        SeedAccessRequest.Builder seed = SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal("ann").setRole("mesh.admin"));
        for (int i = 0; i < TOKENS; i++) {
            seed.addTokens(SeedAccessRequest.SeedToken.newBuilder()
                    .setToken(AccessToken.newBuilder().setId("t-" + i).setPrincipal("ann"))
                    .setSecretSha256(ByteString.copyFrom(new byte[32])));
        }
        own(seed.build());
    }

    private void own(Message request) {
        CommandOutcome outcome =
                replica.apply(Commands.withRequestId(Commands.wrapAsSystem(request, "meshkit:upkeep"), "u" + nowMs++));
        assertThat(outcome.getRejection().getMessage()).isEmpty();
    }

    /** Both clocks. */
    private void pass(long ms) {
        nowMs += ms;
        replica.pass(ms);
    }

    private long lastUsedMs(String id) {
        try (StoreSnapshot view = replica.snapshot()) {
            return TokenKind.lastUsedMs(view, id);
        }
    }

    private long logMs() {
        try (StoreSnapshot view = replica.snapshot()) {
            return StateMeta.lastAppliedTimeMs(view);
        }
    }

    @Test
    void tokenInUse_isWrittenDownOnceAnHour_andItsLastUseInTheEnd() {
        begin();
        for (int minute = 0; minute < 150; minute++) {
            uses.recordUse("t-1");
            recorder.flush(1_000);
            pass(60_000);
        }
        assertThat(submitted).hasSize(3);

        // The two clocks differ by a few milliseconds.
        long lastMs = nowMs - 60_000;
        assertThat(lastUsedMs("t-1")).isBetween(lastMs - TokenUses.RECORD_INTERVAL_MS - 60_000, lastMs - 60_000);
        pass(TokenUses.RECORD_INTERVAL_MS);
        recorder.flush(1_000);
        recorder.flush(1_000);

        assertThat(submitted).hasSize(4);
        assertThat(lastUsedMs("t-1")).isBetween(lastMs - 100, lastMs + 100);
        pass(TokenUses.RECORD_INTERVAL_MS);
        recorder.flush(1_000);
        assertThat(submitted).as("nobody has used it since").hasSize(4);
    }

    @Test
    void anotherNodeHasWrittenItDown_thisOneWaitsAnHour() {
        begin();
        TokenUses elsewhere = new TokenUses(() -> 0, () -> nowMs);
        elsewhere.recordUse("t-1");
        new TokenUseRecorder(elsewhere, replica, this::submit).flush(1_000);
        assertThat(submitted).hasSize(1);

        uses.recordUse("t-1");
        recorder.flush(1_000);
        assertThat(submitted).hasSize(1);
        pass(TokenUses.RECORD_INTERVAL_MS + 60_000);
        recorder.flush(1_000);
        assertThat(submitted).hasSize(2);
    }

    @Test
    void noLeader_isTriedAgain_withTheTimeOfTheUse() {
        begin();
        failures.add(RegistryException.of(ErrorCode.NO_LEADER, "none", ""));
        uses.recordUse("t-1");
        recorder.flush(1_000);
        assertThat(lastUsedMs("t-1")).isZero();
        pass(5_000);
        recorder.flush(1_000);
        assertThat(lastUsedMs("t-1")).isEqualTo(logMs() - 5_000);
    }

    @Test
    void manyTokens_comeInPieces() {
        begin();
        for (int i = 0; i < TOKENS; i++) {
            uses.recordUse("t-" + i);
        }
        recorder.flush(1_000);
        assertThat(submitted)
                .extracting(command -> command.getRecordTokenUse().getUsesCount())
                .containsExactly(TOKENS - 1, 1);
    }

    @Test
    void beforeTheFirstAccessRecords_nothingIsWritten_andNothingLost() {
        raise();
        uses.recordUse("t-1");
        recorder.flush(1_000);
        assertThat(submitted).isEmpty();
        seed();
        recorder.flush(1_000);
        assertThat(submitted).hasSize(1);
        assertThat(lastUsedMs("t-1")).isPositive();
    }

    @Test
    void stopping_writesWhatIsLeft() throws Exception {
        begin();
        try (TokenUseRecorder live = TokenUseRecorder.start(uses, replica, this::submit)) {
            assertThat(live).isNotNull();
            uses.recordUse("t-1");
        }
        assertThat(lastUsedMs("t-1")).isPositive();
    }
}
