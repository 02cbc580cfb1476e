package io.meshkit.domain.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Large;
import io.meshkit.domain.Make;
import io.meshkit.domain.Queries;
import io.meshkit.domain.Registry;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.DiffShardsRequest;
import io.meshkit.v1.DiffShardsResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.ShardDiff;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A page reads a bounded part of the journal, and holds a bounded number of values. */
class BoundedReadsTest {
    @Test
    void filtersThatMatchLittle_endPagesEarly_andMissNothing() {
        try (Registry registry = new Registry().atNewestLevel()) {
            registry.mutate(Large.text("a", 500_000, 'x'));
            for (int i = 0; i < 40; i++) {
                registry.mutate(Large.label("a", i));
            }
            long revision =
                    registry.mutate("bob", Make.shard("n", "s", "")).result().getRevision();
            ListAuditRequest.Builder audit = ListAuditRequest.newBuilder().setActor("bob");

            ListAuditResponse first = registry.query(audit.build(), ListAuditResponse.class);
            DiffShardsResponse diffs = registry.query(DiffShardsRequest.getDefaultInstance(), DiffShardsResponse.class);

            assertThat(first.getEntriesList()).isEmpty();
            assertThat(diffs.getDiffsList()).isEmpty();
            assertThat(diffs.getLastPosition()).isBetween(1L, revision - 1);
            // More changes than a later page of records could undo.
            for (int i = 0; i < 20; i++) {
                registry.mutate("bob", Large.label("a", i));
            }
            audit.getPageBuilder().setCursor(first.getNextCursor());
            ListAuditResponse second = registry.query(audit.build(), ListAuditResponse.class);
            assertThat(second.getEntriesList())
                    .extracting(AuditEntry::getRevision)
                    .containsExactly(revision);
            assertThat(second.getNextCursor()).isEmpty();
            DiffShardsRequest next = DiffShardsRequest.newBuilder()
                    .setPage(PageRequest.newBuilder().setCursor(diffs.getNextCursor()))
                    .build();
            assertThat(registry.query(next, DiffShardsResponse.class).getDiffsList())
                    .extracting(ShardDiff::getPosition)
                    .containsExactly(revision);
        }
    }

    @Test
    void valuesOfDocuments_countTowardsTheSizeOfAPage() {
        try (Registry registry = new Registry().atNewestLevel()) {
            for (String name : List.of("a", "b", "c")) {
                registry.mutate(Large.dense(name, 80_000));
            }

            for (Message request :
                    List.of(ListConfigRequest.getDefaultInstance(), ListAuditRequest.getDefaultInstance())) {
                QueryResult.Answered page = (QueryResult.Answered) Queries.execute(registry.store, request);
                assertThat(page.rows().rows()).hasSize(2);
            }
        }
    }
}
