package io.meshkit.domain.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.BindingKind;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.CountAuditRequest;
import io.meshkit.v1.CountAuditResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.PutActionPolicyRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RevisionRange;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a restore guarantees from feature level 3 on, above all when it is not the first one. */
class RestoreSafetyTest {
    private final Registry lost = Mesh.quorum("lost");
    private final Registry target = Mesh.quorum("new");

    private static Registry.Answer ask(Registry registry, Message request) {
        return registry.mutate(Registry.ROOT, request);
    }

    private static CampaignRequest campaign(String scope, long ttlMs) {
        return Make.campaign(scope, "c", false).toBuilder()
                .setTtl(Times.duration(ttlMs))
                .build();
    }

    private static GrantAccessRequest grant(String id) {
        return GrantAccessRequest.newBuilder()
                .setBinding(Binding.newBuilder().setId(id).setPrincipal(id).setRole("mesh.admin"))
                .build();
    }

    private boolean hasBinding(String id) {
        return BindingKind.BINDING.exists(target.store, BindingKind.BINDING.ref(id));
    }

    private List<Long> audited(ListAuditRequest.Builder request) {
        return target.query(request.build(), ListAuditResponse.class).getEntriesList().stream()
                .map(AuditEntry::getRevision)
                .toList();
    }

    @Test
    void auditHistory_isKept_acrossTheJumpOfRevisions() {
        ask(target, Make.register("a"));
        target.nowMs += 1_000;
        long floor = target.nowMs * 1_000;

        Backup.of(target, "q-new").restore(target);

        assertThat(audited(ListAuditRequest.newBuilder())).containsExactly(1L, 2L, floor, floor + 1);
        assertThat(audited(ListAuditRequest.newBuilder().setSince(Timestamps.fromMillis(target.nowMs))))
                .containsExactly(floor, floor + 1);
        assertThat(audited(ListAuditRequest.newBuilder().setUntil(Timestamps.fromMillis(target.nowMs))))
                .containsExactly(1L, 2L);
        assertThat(Journal.hasValidHash(
                        Journal.get(target.store, 2).getHash().toByteArray(), Journal.get(target.store, floor)))
                .isTrue();
        CountAuditResponse count = target.query(CountAuditRequest.getDefaultInstance(), CountAuditResponse.class);
        assertThat(count.getOldestRevision() + count.getEntries() - 1).isEqualTo(floor + 1);
        assertThat(count.getEarlierList())
                .containsExactly(
                        RevisionRange.newBuilder().setFirst(1).setLast(2).build());
    }

    @Test
    void compaction_passesTheJump() {
        ask(target, Make.register("a"));
        Backup.of(target, "q-new").restore(target);
        long floor = StateMeta.revision(target.store) - 1;

        compact(2);
        assertThat(StateMeta.keptRevisions(target.store).count()).isEqualTo(3);
        compact(3);

        assertThat(StateMeta.oldestRetainedRevision(target.store)).isEqualTo(floor);
        assertThat(StateMeta.row(target.store).getJournalGapsList()).isEmpty();
        assertThat(audited(ListAuditRequest.newBuilder())).containsExactly(floor, floor + 1);
    }

    private void compact(long keepFrom) {
        target.apply(Mesh.system(
                CompactJournalRequest.newBuilder().setKeepFromRevision(keepFrom).build()));
    }

    @Test
    void backupOfARegistryWhoseClockWasAhead_stillBoundsTheNumbers() {
        lost.nowMs += 86_400_000;
        Backup.of(lost, "q-lost").restore(lost);
        Backup backup = Backup.of(lost, "q-lost");

        backup.restore(target);

        assertThat(StateMeta.revision(target.store))
                .isGreaterThan(backup.counters().getRevision());
    }

    @Test
    void numbersNear2To53_areRefused() {
        RestoreBegin.Builder begin = Backup.of(lost, "q-lost").begin();
        begin.getCountersBuilder().setGrant(Long.MAX_VALUE);

        assertThat(ask(target, Backup.step().setBegin(begin).build()).error().getMessage())
                .contains("2^53");
    }

    @Test
    void shortLeasesOfTheBackup_delayTheRestore_andLongOnesPauseTheirScope() {
        ask(lost, campaign("short", 20_000));
        ask(lost, campaign("long", 3_600_000));

        assertThat(Backup.of(lost, "q-lost").restore(target)).isEqualTo(20_000);

        assertThat(ask(target, campaign("short", 5_000)).error()).isNull();
        assertThat(ask(target, campaign("long", 5_000)).code()).isEqualTo(ErrorCode.NO_QUORUM);
        target.nowMs += 3_580_000;
        assertThat(ask(target, campaign("long", 5_000)).error()).isNull();
    }

    @Test
    void skipLeaseWait_endsEarlierPausesToo() {
        ask(lost, campaign("long", 3_600_000));
        Backup backup = Backup.of(lost, "q-lost");
        backup.restore(target);

        assertThat(backup.restore(target, backup.begin().setSkipLeaseWait(true)))
                .isZero();

        assertThat(ask(target, campaign("long", 5_000)).error()).isNull();
    }

    @Test
    void revokedBinding_staysRevoked_unlessAskedFor() {
        ask(lost, grant("former-admin"));
        ask(lost, grant("region.eu"));
        Backup backup = Backup.of(lost, "q-lost");
        backup.restore(target);
        assertThat(hasBinding("former-admin")).isTrue();
        assertThat(hasBinding("region.eu")).isFalse();
        ask(target, RevokeAccessRequest.newBuilder().setId("former-admin").build());

        backup.restore(target);
        assertThat(hasBinding("former-admin")).isFalse();

        Backup.send(target, Backup.step().setBegin(backup.begin().setRestoreAccess(true)));
        backup.restore(target);
        assertThat(hasBinding("former-admin"))
                .as("after an interrupted restore that was asked to")
                .isFalse();

        compact(Long.MAX_VALUE);
        backup.restore(target);
        assertThat(hasBinding("former-admin"))
                .as("after the revocation's audit entry is gone")
                .isFalse();

        backup.restore(target, backup.begin().setRestoreAccess(true));
        assertThat(hasBinding("former-admin")).isTrue();
    }

    /** Listeners that followed single rows would miss the ranges that the second begin deletes. */
    @Test
    void repeatedBegin_replacesTheStateAgain() {
        Backup backup = Backup.of(lost, "q-lost");
        Backup.send(target, Backup.step().setBegin(backup.begin()));

        Applied again = target.apply(LogEntry.newBuilder()
                .setFormat(RegistryStateMachine.LOG_FORMAT)
                .setLeaderTimeMs(target.nowMs)
                .addCommands(target.identified(
                        Commands.wrap(Backup.step().setBegin(backup.begin()).build(), Registry.ROOT)))
                .build());

        assertThat(again.outcomes().getFirst().hasRejection()).isFalse();
        assertThat(again.replacedState()).isTrue();
    }

    @Test
    void interruptedRestore_canBeRepeated_althoughItHasRestoredAPolicyThatNeedsApprovals() {
        ask(
                lost,
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("two")
                                .addVerbs("*")
                                .setRequiredApprovals(1))
                        .build());
        ask(
                target,
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder()
                                .setId("why")
                                .addVerbs("DrainPeer")
                                .setRequiredApprovals(1))
                        .build());
        Backup backup = Backup.of(lost, "q-lost");
        Backup.send(target, Backup.step().setBegin(backup.begin()));
        Backup.send(
                target,
                Backup.step().setPart(RestorePart.newBuilder().setNumber(1).addAllRecords(backup.records())));

        backup.restore(target);

        assertThat(StateMeta.checkNotRestoring(target.store)).isEmpty();
    }

    @Test
    void primary_isRestoredInPlace_andItsFollowersCopyIt() {
        Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us");
        mesh.accept("eu", Make.register("saved"));
        Backup backup = Backup.of(mesh.regions.get("eu"), "q-eu");
        mesh.accept("eu", Make.deregister("saved"));
        mesh.accept("eu", Make.register("later"));
        mesh.settle();

        assertThat(mesh.mutate("us", Backup.step().setBegin(backup.begin()).build())
                        .error()
                        .getPrimary()
                        .getRegion())
                .isEqualTo("eu");
        backup.restore(mesh.regions.get("eu"));
        mesh.settle();
        mesh.accept("eu", Make.register("next"));
        mesh.settle();

        assertThat(mesh.records("us")).isEqualTo(mesh.records("eu"));
        assertThat(mesh.records("us"))
                .filteredOn(RegistryRecord::hasPeer)
                .extracting(record -> record.getPeer().getId())
                .containsExactly("next", "saved");
        assertThat(RegionStates.findClusterMismatches(mesh.store("us"))).isEmpty();
    }
}
