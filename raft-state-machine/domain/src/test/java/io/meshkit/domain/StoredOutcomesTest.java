package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.outcomes.OutcomeAccount;
import io.meshkit.domain.outcomes.StoredRejections;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.Table;
import io.meshkit.v1.Command;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.OutcomeAccountRow;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.TransactionOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Stored outcomes are small, answer retries, and are charged to their principal. */
class StoredOutcomesTest {
    private static final int BYTES = 100_000;

    private static long bytes(Registry registry, Table table) {
        long bytes = 0;
        try (Cursor rows = registry.store.scan(table, Keys.EMPTY, null)) {
            while (rows.next()) {
                bytes += rows.value().length;
            }
        }
        return bytes;
    }

    private static Command command(Registry registry, Message request) {
        return registry.identified(Commands.wrap(request, "alice"));
    }

    private static void compact(Registry registry) {
        registry.mutate(Make.register("newest-" + registry.index));
        registry.mutate(CompactJournalRequest.newBuilder()
                .setKeepFromRevision(StateMeta.revision(registry.store))
                .build());
    }

    @Test
    void largeRecord_isNotStored_andARetryFindsItAfterItHasChanged() {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.mutate(Large.text("a", BYTES, 'x'));
            Command patch = command(registry, Make.patch("a", "{}"));
            Command transaction = command(
                    registry,
                    Large.emptyPatches("a", 3).toBuilder()
                            .addOperations(TransactionOperation.newBuilder().setPatchConfig(Large.label("a", 1)))
                            .addOperations(TransactionOperation.newBuilder().setRegisterPeer(Make.leased("p", 5_000)))
                            .build());
            ConfigDocument config = registry.apply(patch).record("config");
            List<RegistryRecord> records =
                    ((TransactResponse) registry.apply(transaction).response()).getRecordsList();
            assertThat(bytes(registry, Tables.DEDUPE)).isLessThan(1_000);

            registry.mutate(Large.text("a", BYTES, 'y'));
            registry.mutate(Make.deleteConfig("a"));

            assertThat(registry.apply(patch).<ConfigDocument>record("config")).isEqualTo(config);
            TransactResponse retry =
                    (TransactResponse) registry.apply(transaction).response();
            assertThat(retry.getRecordsList()).isEqualTo(records);
            assertThat(retry.getResult().getReplayed()).isTrue();
        }
    }

    @Test
    void compaction_copiesNoLargeRecord_andRetriesStillApplyNothing() {
        try (Registry registry = new Registry().atNewestLevel()) {
            Command first = command(registry, Large.text("a", BYTES, 'x'));
            Command second = command(registry, Large.label("a", 1));
            String etag = registry.apply(first).result().getEtag();
            ConfigDocument current = registry.apply(second).record("config");

            compact(registry);

            assertThat(bytes(registry, Tables.DEDUPE)).isLessThan(1_000);
            assertThat(registry.apply(second).<ConfigDocument>record("config")).isEqualTo(current);
            ConfigMutationResponse retry =
                    (ConfigMutationResponse) registry.apply(first).response();
            assertThat(retry.hasConfig()).isFalse();
            assertThat(retry.getResult().getReplayed()).isTrue();
            assertThat(retry.getResult().getEtag()).isEqualTo(etag);
        }
    }

    @Test
    void rejectionThatQuotesLargeInput_isShortened() {
        try (Registry registry = new Registry().atNewestLevel()) {
            Command command = command(
                    registry, Make.updatePeer(Peer.newBuilder().setId("p").build(), "x".repeat(BYTES)));

            assertThat(registry.apply(command).isRejected()).isTrue();

            assertThat(bytes(registry, Tables.DEDUPE)).isLessThan(8_000);
        }
    }

    @Test
    void longRejection_isShortenedBetweenCharacters_toNoMoreThanItIsCharged() {
        String text = "\ud83d\ude00".repeat(1_000);
        DedupeRow.Builder row = DedupeRow.newBuilder();
        row.getOutcomeBuilder().getRejectionBuilder().setMessage(text).setHint(text);

        StoredRejections.shorten(row);

        assertThat(row.getOutcome().getRejection().getMessage()).isEqualTo(text.substring(0, 254) + "...");
        assertThat(row.build().getSerializedSize()).isLessThanOrEqualTo(StoredRejections.countedBytes(row.build()));
    }

    @Test
    void level4_chargesTheTextsAsItsReleaseDoes_andRaisingTheLevelEmptiesTheAccounts() {
        try (Registry registry = new Registry().atLevel(FeatureLevel.BUDGET)) {
            Command command = command(registry, Make.cordon("missing"));
            registry.apply(command);
            byte[] key = RowKeys.dedupe("alice", Commands.requestId(command));
            DedupeRow row = Bytes.parse(DedupeRow.parser(), registry.store.get(Tables.DEDUPE, key));
            assertThat(chargedBytes(registry))
                    .isEqualTo(2L * key.length
                            + row.toBuilder().clearExpiresAtMs().build().getSerializedSize());

            registry.atNewestLevel();

            assertThat(chargedBytes(registry)).isZero();
            assertThat(registry.apply(command).error())
                    .isEqualTo(row.getOutcome().getRejection());
            // The deleted account's expiry must not remove a later account.
            registry.nowMs += DomainLimits.DEFAULTS.dedupeRetentionMs();
            registry.mutate(Make.cordon("missing"));
            registry.nowMs += DomainLimits.DEFAULTS.dedupeRetentionMs() / 2;
            for (int i = 0; i < DomainLimits.DEDUPE_SWEEP_EVERY; i++) {
                registry.mutate(Make.register("p-" + i));
            }
            assertThat(chargedBytes(registry)).isPositive();
        }
    }

    private static long chargedBytes(Registry registry) {
        KeyRange accounts = OutcomeAccount.rows();
        long bytes = 0;
        try (Cursor rows = registry.store.scan(Tables.META, accounts.from(), accounts.to())) {
            while (rows.next()) {
                bytes += Bytes.parse(OutcomeAccountRow.parser(), rows.value()).getChargesList().stream()
                        .mapToLong(OutcomeAccountRow.Charge::getBytes)
                        .sum();
            }
        }
        return bytes;
    }

    @Test
    void fullAccount_refusesOnlyMutationsWithoutARevisionOfThatPrincipal_untilItsOutcomesExpire() {
        long retentionMs = 6;
        DomainLimits limits = new DomainLimits(retentionMs, 4, 100, 100, 100, 100, 100, 100, 100, 4 << 20);
        try (Registry registry = new Registry(limits).atNewestLevel()) {
            registry.mutate(Make.patch("a", "{}"));
            Command first = command(registry, Make.patch("a", "{}"));
            registry.apply(first);
            for (int i = 0; i < 100; i++) {
                registry.mutate(Make.patch("a", "{}"));
            }

            Command refused = command(registry, Make.patch("a", "{}"));
            assertThat(registry.apply(refused).code()).isEqualTo(ErrorCode.OVERLOADED);
            assertThat(registry.mutate(Make.cordon("missing")).code()).isEqualTo(ErrorCode.OVERLOADED);
            assertThat(bytes(registry, Tables.DEDUPE)).isLessThan(limits.outcomeBytesMax() + 500);
            assertThat(registry.apply(first).result().getReplayed()).isTrue();
            assertThat(registry.mutate(Large.label("a", 1)).result().getChanged())
                    .isTrue();
            assertThat(registry.mutate("bob", Make.patch("a", "{}")).isRejected())
                    .isFalse();

            registry.nowMs += retentionMs;
            assertThat(registry.apply(refused).isRejected()).isFalse();
            registry.nowMs += retentionMs;
            for (int i = 0; i < DomainLimits.DEDUPE_SWEEP_EVERY; i++) {
                registry.mutate(Large.label("a", i + 2));
            }
            assertThat(chargedBytes(registry)).isZero();
        }
    }
}
