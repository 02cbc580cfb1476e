package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.rows.Tables;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Command;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.DiffShardsResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Shard;
import io.meshkit.v1.UpsertShardRequest;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** A journal with whole rows from before feature level 3 and packed rows from after it reads as one. */
class PackedJournalProperties {
    private static final int NOTE_BYTES = 2_000;

    @Provide
    Arbitrary<List<Message>> mutations() {
        return Mutations.lists(30);
    }

    @Property(tries = 15, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void bothForms_giveTheSameEntriesSizesAndRetries(@ForAll("mutations") List<Message> requests) {
        try (Registry registry = new Registry()) {
            registry.mutate(upsert(1));
            assertThat(storedBytes(registry, registry.mutate(upsert(2)))).isGreaterThan(2 * NOTE_BYTES);
            registry.atNewestLevel();
            Command command = registry.identified(Commands.wrap(upsert(3), Registry.ROOT));
            Registry.Answer first = registry.apply(command);
            Shard written = first.record("shard");
            assertThat(storedBytes(registry, first)).isLessThan(NOTE_BYTES + 500);
            assertThat(registry.query(DiffShardsRequest.getDefaultInstance(), DiffShardsResponse.class)
                            .getDiffs(2)
                            .getCurrent())
                    .isEqualTo(written);
            requests.forEach(registry::mutate);
            registry.mutate(upsert(4));

            assertThat(registry.query(ListAuditRequest.getDefaultInstance(), ListAuditResponse.class)
                            .getEntriesList())
                    .isEqualTo(registry.journal.stream()
                            .map(EncodedDocuments::toParsedForm)
                            .toList());
            byte[] hash = new byte[StateMeta.HASH_BYTES];
            for (AuditEntry entry : registry.journal) {
                assertThat(Journal.get(registry.store, entry.getRevision())).isEqualTo(entry);
                assertThat(Journal.hasValidHash(hash, entry)).isTrue();
                hash = entry.getHash().toByteArray();
            }
            assertThat(registry.apply(command).<Shard>record("shard")).isEqualTo(written);

            AuditEntry last = registry.journal.getLast();
            registry.mutate(CompactJournalRequest.newBuilder()
                    .setKeepFromRevision(last.getRevision())
                    .build());
            assertThat(StateMeta.journalBytes(registry.store)).isEqualTo(last.getSerializedSize());
            Registry.Answer retry = registry.apply(command);
            assertThat(retry.result().getReplayed()).isTrue();
            assertThat(retry.<Shard>record("shard")).isEqualTo(written);
        }
    }

    private static int storedBytes(Registry registry, Registry.Answer answer) {
        return registry.store.get(
                        Tables.JOURNAL, RowKeys.journal(answer.result().getRevision()))
                .length;
    }

    private static UpsertShardRequest upsert(int capacity) {
        return UpsertShardRequest.newBuilder()
                .setShard(Shard.newBuilder()
                        .setNamespace("packed")
                        .setShardId("s")
                        .setStrategyId("rendezvous")
                        .setCapacityHint(capacity)
                        .setMeta(RecordMeta.newBuilder().putAnnotations("note", "x".repeat(NOTE_BYTES))))
                .build();
    }
}
