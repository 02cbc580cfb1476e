package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigVersionId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReportStoreTest {
    private static final long BYTES_MAX = 1 << 20;

    private final AtomicLong nowMs = new AtomicLong();
    private final ReportStore store = new ReportStore(BYTES_MAX, nowMs::get);

    private static ConfigReport.Builder report(String document, String instance) {
        return ConfigReport.newBuilder()
                .setName(document)
                .setInstance(instance)
                .setApplied(ConfigVersionId.newBuilder().setRevision(1));
    }

    private boolean put(String principal, ConfigReport.Builder report) {
        return store.put(principal, List.of(report.build()), 0).dropped() == 0;
    }

    /** Returns how many reports have fit. */
    private int fill(String principal) {
        int count = 0;
        while (put(principal, report(principal, "i" + count))) {
            count++;
        }
        return count;
    }

    private List<String> instances(String document) {
        return store.reportsFor(document).reports().stream()
                .map(each -> each.key().principal() + "/" + each.key().instance())
                .toList();
    }

    @Test
    void report_expiresUnlessItIsRepeated_andItsMemoryIsFreed() {
        put("a", report("shop", "killed"));
        put("a", report("shop", "running"));
        nowMs.set(ReportStore.TTL_MS - 1);
        put("a", report("shop", "running"));
        assertThat(instances("shop")).containsExactly("a/killed", "a/running");

        nowMs.incrementAndGet();
        assertThat(instances("shop")).containsExactly("a/running");

        nowMs.addAndGet(ReportStore.TTL_MS);
        assertThat(store.bytes()).isZero();
    }

    @Test
    void sameInstanceName_ofAnotherPrincipalOrReporter_isAnotherReport() {
        put("a", report("shop", "x"));
        put("a", report("shop", "x").setReporterId(1));
        put("b", report("shop", "x"));
        put("b", report("shop-prod", "x"));

        put("b", report("shop", "x").clearApplied());

        assertThat(instances("shop")).containsExactly("a/x", "a/x");
    }

    @Test
    void principalsThatFillTheirShares_evictNothing_andLeaveRoomForSmallOnes() {
        put("early", report("early", "x"));
        int first = fill("big-0");
        assertThat(store.bytes()).isBetween(BYTES_MAX / 5, BYTES_MAX / 4 + 1_000);
        for (int i = 1; i < 8; i++) {
            fill("big-" + i);
        }

        assertThat(put("late", report("late", "x"))).isTrue();
        assertThat(put("big-0", report("big-0", "i0"))).as("a repetition").isTrue();
        assertThat(instances("big-0")).hasSize(first);
        assertThat(instances("early")).hasSize(1);
        assertThat(store.reportsFor("big-0").isIncomplete()).isTrue();
        assertThat(store.reportsFor("early").isIncomplete()).isFalse();
    }

    @Test
    void document_whoseReportsWereAllDropped_isIncompleteUntilTheyWouldHaveExpired() {
        fill("a");

        assertThat(put("a", report("shop", "dropped"))).isFalse();

        nowMs.set(ReportStore.TTL_MS - 1);
        assertThat(store.reportsFor("shop").isIncomplete()).isTrue();
        nowMs.incrementAndGet();
        assertThat(store.reportsFor("shop").isIncomplete()).isFalse();
    }

    @Test
    void documentWithARelease_isIncompleteOnlyIfItsOwnReportIsDropped() {
        store.setDocumentsWithRelease(Set.of("Aa"));
        fill("a");

        // Both names have the same hash.
        assertThat(put("a", report("BB", "dropped-instance"))).isFalse();
        assertThat(store.reportsFor("Aa").isIncomplete()).isFalse();
        assertThat(put("a", report("Aa", "dropped-instance"))).isFalse();
        assertThat(store.reportsFor("Aa").isIncomplete()).isTrue();
    }

    @Test
    void manyPrincipals_stayWithinTheTotal() {
        for (int i = 0; i < 1_000; i++) {
            fill("p" + i);
        }

        assertThat(store.bytes()).isBetween(BYTES_MAX - 1_000, BYTES_MAX);
        assertThat(instances("p999")).isEmpty();
        assertThat(store.reportsFor("p999").isIncomplete()).isTrue();
    }

    @Test
    void rejection_withoutRoomForItsReason_isStillCounted() {
        fill("a");
        ConfigVersionId second = ConfigVersionId.newBuilder().setRevision(2).build();

        assertThat(put("a", report("a", "i0").setRejected(second).setReason("x".repeat(500))))
                .isTrue();

        ReportStore.StoredReport stored = store.reportsFor("a").reports().getFirst();
        assertThat(stored.rejected()).isEqualTo(second);
        assertThat(stored.reason().size()).isZero();
    }
}
