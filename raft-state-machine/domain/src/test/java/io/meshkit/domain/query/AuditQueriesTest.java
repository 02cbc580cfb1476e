package io.meshkit.domain.query;

import static io.meshkit.domain.query.QueriesTest.page;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditOutcome;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.DeniedAttempt;
import io.meshkit.v1.GetAuditEntryRequest;
import io.meshkit.v1.GetAuditEntryResponse;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PeerAdminState;
import io.meshkit.v1.RecordDenialsRequest;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What the audit history can be asked for. */
class AuditQueriesTest {
    private static Registry registry;

    @BeforeAll
    static void fill() {
        registry = QueriesTest.filled();
    }

    @AfterAll
    static void close() {
        registry.close();
    }

    @Test
    void audit_byRecord_request_actor_verb_andRange() {
        assertThat(audit(ListAuditRequest.newBuilder().setKind("shard").setName("b/1")))
                .containsExactly(10L, 11L);
        assertThat(audit(ListAuditRequest.newBuilder()
                        .setKind("shard")
                        .setName("b/1")
                        .setDescending(true)))
                .containsExactly(11L, 10L);
        assertThat(audit(ListAuditRequest.newBuilder().setKind("config"))).containsExactly(12L, 13L);
        assertThat(audit(ListAuditRequest.newBuilder().setRequestId("r-4"))).containsExactly(4L);
        assertThat(audit(ListAuditRequest.newBuilder().setActor("bob"))).containsExactly(13L);
        assertThat(audit(ListAuditRequest.newBuilder().setVerb("CordonPeer"))).containsExactly(6L);
        assertThat(audit(ListAuditRequest.newBuilder().setChangeTicket("CHG-1")))
                .containsExactly(1L, 2L);
        assertThat(audit(ListAuditRequest.newBuilder().setFromRevision(4).setToRevision(6)))
                .containsExactly(4L, 5L, 6L);
        assertThat(audit(ListAuditRequest.newBuilder().setDescending(true)))
                .startsWith(13L, 12L)
                .hasSize(13);
    }

    @Test
    void audit_byOutcome_findsTheDeniedByTheirActorAndVerb() {
        try (Registry some = new Registry()) {
            some.mutate("bob", Make.register("p1"));
            some.mutate("alice", denied("bob", "DrainPeer"));
            some.mutate("alice", denied("mallory", "RegisterPeer"));

            assertThat(audit(some, ListAuditRequest.newBuilder().setOutcome(AuditOutcome.AUDIT_OUTCOME_DENIED)))
                    .containsExactly(2L, 3L);
            assertThat(audit(some, ListAuditRequest.newBuilder().setOutcome(AuditOutcome.AUDIT_OUTCOME_APPLIED)))
                    .containsExactly(1L);
            assertThat(audit(some, ListAuditRequest.newBuilder().setActor("bob")))
                    .containsExactly(1L, 2L);
            assertThat(audit(some, ListAuditRequest.newBuilder().setVerb("RegisterPeer")))
                    .containsExactly(1L, 3L);
            // One attempt must be both.
            assertThat(audit(
                            some,
                            ListAuditRequest.newBuilder().setActor("mallory").setVerb("DrainPeer")))
                    .isEmpty();
            assertThat(audit(
                            some,
                            ListAuditRequest.newBuilder()
                                    .setKind("peer")
                                    .setOutcome(AuditOutcome.AUDIT_OUTCOME_DENIED)))
                    .isEmpty();
        }
    }

    private static RecordDenialsRequest denied(String actor, String verb) {
        return RecordDenialsRequest.newBuilder()
                .addAttempts(DeniedAttempt.newBuilder()
                        .setActor(actor)
                        .setVerb(verb)
                        .setCode("FORBIDDEN")
                        .setCount(1))
                .build();
    }

    @Test
    void audit_byTime_isHalfOpen() {
        try (Registry timed = new Registry()) {
            for (int i = 1; i <= 6; i++) {
                // Two entries each of second 1, 2 and 3.
                timed.nowMs = Registry.START_MS + (i + 1) / 2 * 1_000L;
                timed.mutate(Make.register("p" + i));
            }
            assertThat(within(timed, 0, null)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
            assertThat(within(timed, 2_000, null)).containsExactly(3L, 4L, 5L, 6L);
            assertThat(within(timed, 1_001, null)).containsExactly(3L, 4L, 5L, 6L);
            assertThat(within(timed, 2_000, 3_000)).containsExactly(3L, 4L);
            assertThat(within(timed, 0, 1_000)).isEmpty();
            assertThat(within(timed, 3_001, null)).isEmpty();
            assertThat(within(timed, 2_500, 2_500)).isEmpty();
            // With an index, and with revisions of one's own.
            assertThat(timed.query(
                                    ListAuditRequest.newBuilder()
                                            .setSince(Times.timestamp(Registry.START_MS + 2_000))
                                            .setKind("peer")
                                            .setName("p1")
                                            .build(),
                                    ListAuditResponse.class)
                            .getEntriesList())
                    .isEmpty();
            ListAuditRequest paged = ListAuditRequest.newBuilder()
                    .setSince(Times.timestamp(Registry.START_MS + 2_000))
                    .setFromRevision(2)
                    .setToRevision(5)
                    .setPage(PageRequest.newBuilder().setSize(2))
                    .build();
            ListAuditResponse first = timed.query(paged, ListAuditResponse.class);
            timed.mutate(Make.register("later"));
            ListAuditResponse second = timed.query(page(paged, 2, first.getNextCursor()), ListAuditResponse.class);
            assertThat(first.getEntriesList())
                    .extracting(AuditEntry::getRevision)
                    .containsExactly(3L, 4L);
            assertThat(second.getEntriesList())
                    .extracting(AuditEntry::getRevision)
                    .containsExactly(5L);
        }
        try (Registry empty = new Registry()) {
            assertThat(within(empty, 0, 1)).isEmpty();
        }
    }

    @Test
    void audit_byTime_refusesWhatIsNone() {
        assertThat(registry.refused(ListAuditRequest.newBuilder()
                                .setSince(Times.timestamp(2_000))
                                .setUntil(Times.timestamp(1_999))
                                .build())
                        .getField())
                .isEqualTo("until");
        assertThat(registry.refused(ListAuditRequest.newBuilder()
                                .setSince(Timestamp.newBuilder().setNanos(-1))
                                .build())
                        .getField())
                .isEqualTo("since");
        assertThat(registry.refused(
                                ListAuditRequest.newBuilder().setOutcomeValue(7).build())
                        .getField())
                .isEqualTo("outcome");
    }

    private static List<Long> within(Registry registry, long sinceMs, Integer untilMs) {
        ListAuditRequest.Builder request =
                ListAuditRequest.newBuilder().setSince(Times.timestamp(Registry.START_MS + sinceMs));
        if (untilMs != null) {
            request.setUntil(Times.timestamp(Registry.START_MS + untilMs));
        }
        return audit(registry, request);
    }

    @Test
    void audit_descending_continuesByCursor() {
        ListAuditRequest request = ListAuditRequest.newBuilder()
                .setDescending(true)
                .setPage(PageRequest.newBuilder().setSize(5))
                .build();
        ListAuditResponse first = registry.query(request, ListAuditResponse.class);
        ListAuditResponse second = registry.query(page(request, 5, first.getNextCursor()), ListAuditResponse.class);
        assertThat(second.getEntriesList()).extracting(AuditEntry::getRevision).containsExactly(8L, 7L, 6L, 5L, 4L);
    }

    @Test
    void audit_getAndCount() {
        AuditEntry entry = registry.query(
                        GetAuditEntryRequest.newBuilder().setRevision(6).build(), GetAuditEntryResponse.class)
                .getEntry();
        assertThat(entry).isEqualTo(registry.journal.get(5));
        assertThat(entry.getChanges(0).getBefore().getPeer().getAdminState())
                .isEqualTo(PeerAdminState.PEER_ADMIN_STATE_ACTIVE);
        assertThat(entry.getChanges(0).getAfter().getPeer().getAdminState())
                .isEqualTo(PeerAdminState.PEER_ADMIN_STATE_CORDONED);
        CountAuditResponse count = registry.query(CountAuditRequest.getDefaultInstance(), CountAuditResponse.class);
        assertThat(count.getEntries()).isEqualTo(13);
        assertThat(count.getOldestRevision()).isEqualTo(1);
        try (Registry empty = new Registry()) {
            assertThat(empty.query(CountAuditRequest.getDefaultInstance(), CountAuditResponse.class))
                    .isEqualTo(CountAuditResponse.getDefaultInstance());
        }
    }

    private static List<Long> audit(ListAuditRequest.Builder request) {
        return audit(registry, request);
    }

    private static List<Long> audit(Registry from, ListAuditRequest.Builder request) {
        return from.query(request.build(), ListAuditResponse.class).getEntriesList().stream()
                .map(AuditEntry::getRevision)
                .toList();
    }
}
