package io.meshkit.domain.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.leadership.LeadershipKind;
import io.meshkit.domain.rebalance.Namespaces;
import io.meshkit.domain.rebalance.policy.RebalancePolicyKind;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Table;
import io.meshkit.testing.Slow;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueJoinTokenRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.JoinRequest;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.PutRebalancePolicyRequest;
import io.meshkit.v1.RebalanceMode;
import io.meshkit.v1.RegisterWorkerRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest;
import io.meshkit.v1.RemoveUnusedRecordsRequest.Kind;
import io.meshkit.v1.RemoveWorkerRequest;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.Shard;
import io.meshkit.v1.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Slow
class UnusedRecordsTest {
    private static final long DAY_MS = 86_400_000;
    private static final ByteString HASH = ByteString.copyFrom(new byte[32]);
    private static final List<Kind> KINDS = List.of(Kind.SCOPES, Kind.BINDINGS, Kind.TOKENS, Kind.NAMESPACES);

    private final Registry registry = new Registry();

    @AfterEach
    void close() {
        registry.close();
    }

    private Registry.Answer must(Message request) {
        return accepted(registry.mutate(Registry.ROOT, request));
    }

    private static Registry.Answer accepted(Registry.Answer answer) {
        assertThat(answer.error()).isNull();
        return answer;
    }

    private void upkeep(Message request) {
        accepted(registry.apply(Commands.wrapAsSystem(request, "meshkit:upkeep")));
    }

    private void removeUnused() {
        KINDS.forEach(kind ->
                UnusedRecords.removals(registry.store, kind, registry.nowMs).forEach(this::upkeep));
    }

    private void compactJournal() {
        long oldest;
        do {
            oldest = StateMeta.keptRevisions(registry.store).revisionAt(0);
            upkeep(CompactJournalRequest.newBuilder()
                    .setKeepFromRevision(StateMeta.revision(registry.store))
                    .build());
        } while (StateMeta.keptRevisions(registry.store).revisionAt(0) > oldest);
    }

    /** Returns the fencing token. */
    private long lockAndRelease(String name) {
        CampaignResponse lock =
                (CampaignResponse) must(Make.campaign(name, "a", false)).response();
        must(ResignRequest.newBuilder()
                .setScope(name)
                .setCandidateId("a")
                .setLeaseId(lock.getLeaseId())
                .build());
        return lock.getFencingToken();
    }

    private List<String> scopes() {
        List<String> names = new ArrayList<>();
        LeadershipKind.LEADERSHIP.forEach(registry.store, scope -> names.add(scope.getScope()));
        return names;
    }

    @Test
    void releasedLock_goesAfterADay_andItsTokensGoOn() {
        registry.atNewestLevel();
        long token = lockAndRelease("old");
        must(Make.campaign("held", "a", false));
        registry.nowMs += DAY_MS;
        lockAndRelease("recent");
        registry.nowMs += 1_000;

        removeUnused();

        assertThat(scopes()).containsExactly("held", "recent");
        assertThat(lockAndRelease("old")).isGreaterThan(token);
    }

    @Test
    void lockThatIsUsedBeforeTheCommandIsApplied_stays() {
        registry.atNewestLevel();
        lockAndRelease("held");
        lockAndRelease("used");
        registry.nowMs += 2 * DAY_MS;
        List<RemoveUnusedRecordsRequest> requests = UnusedRecords.removals(registry.store, Kind.SCOPES, registry.nowMs);
        must(Make.campaign("held", "a", false));
        lockAndRelease("used");

        requests.forEach(this::upkeep);

        assertThat(requests.getFirst().getNamesList()).hasSize(2);
        assertThat(scopes()).containsExactly("held", "used");
    }

    @Test
    void registryThatIsFullOfReleasedLocks_recoversAfterTheUpgrade() {
        registry.atLevel(5);
        // The limit, and this caller's share of the reserve.
        for (int order = 0; order < 10_100; order++) {
            registry.nowMs++;
            lockAndRelease("order-" + order);
        }
        removeUnused();
        assertThat(registry.mutate(Registry.ROOT, Make.campaign("next", "a", false))
                        .code())
                .isEqualTo(ErrorCode.LIMIT_EXCEEDED);

        registry.atNewestLevel();
        removeUnused();

        assertThat(scopes()).hasSize(1_000).contains("order-10099").doesNotContain("order-9099");
        assertThat(lockAndRelease("next")).isPositive();
    }

    @Test
    void shardWhoseHistoryIsGone_continuesAboveItsEpochs() {
        registry.atNewestLevel();
        must(Make.register("a"));
        must(Make.register("b"));
        must(Make.shard("orders", "1", "a"));
        Shard before = must(Make.assign("orders", "1", "b")).record("shard");
        must(Make.deleteShard("orders", "1"));
        must(Make.register("c"));
        compactJournal();
        assertThat(rows().get(Tables.HISTORY.name())).isZero();

        Shard after = must(Make.shard("orders", "1", "a")).record("shard");

        assertThat(after.getOwnerEpoch()).isGreaterThan(before.getOwnerEpoch());
    }

    @Test
    void policy_staysIfSomebodyHasSetIt_orItsNamespaceIsInUse() {
        registry.atNewestLevel();
        must(Make.register("w"));
        for (String namespace : List.of("empty", "set", "used")) {
            workIn(namespace, "w");
        }
        must(PutRebalancePolicyRequest.newBuilder()
                .setRebalancePolicy(
                        RebalancePolicyKind.forWorkers("set").toBuilder().setMode(RebalanceMode.REBALANCE_MODE_MANUAL))
                .build());
        must(Make.shard("used", "1", ""));
        registry.nowMs += 2 * DAY_MS;

        removeUnused();

        assertThat(Namespaces.withPolicyOrPlans(registry.store)).containsExactly("set", "used");
    }

    private void workIn(String namespace, String peer) {
        must(RegisterWorkerRequest.newBuilder()
                .setWorker(Worker.newBuilder().setNamespace(namespace).setNodeId(peer))
                .setLeaseTtl(Durations.fromSeconds(10))
                .build());
        must(RemoveWorkerRequest.newBuilder()
                .setNamespace(namespace)
                .setNodeId(peer)
                .build());
    }

    @Test
    void everNewNames_leaveNoRows() {
        registry.atNewestLevel().seedAccess();
        must(PutQuotaRequest.newBuilder()
                .setNamespaceQuota(NamespaceQuota.newBuilder().setNamespace("*").setShardsMax(10))
                .build());
        List<Map<String, Integer>> rowsByMonth = new ArrayList<>();
        for (int month = 0; month < 8; month++) {
            for (int job = 0; job < 16; job++) {
                runJob("job-" + month + "-" + job, month * 100 + job);
            }
            registry.nowMs += 32 * DAY_MS;
            upkeep(LeftPeers.nextRemoval(registry.store, registry.nowMs).orElseThrow());
            removeUnused();
            compactJournal();
            rowsByMonth.add(rows());
        }

        // Later commands remove some kinds of rows a few at a time, so their number varies, but by less than one per
        // job. Expired outcomes wait for the next sweep.
        rowsByMonth
                .getLast()
                .forEach((table, rows) -> assertThat(rows)
                        .as(table)
                        .isLessThan(rowsByMonth.get(2).get(table)
                                + (table.startsWith("dedupe") ? DomainLimits.DEDUPE_SWEEP_EVERY : 16)));
    }

    /** A CI job with names of its own for everything. It deletes only the records that stay by design. */
    private void runJob(String name, int number) {
        must(IssueTokenRequest.newBuilder()
                .setPrincipal(name)
                .setTokenId(name)
                .setSecretSha256(HASH)
                .setTtl(Durations.fromHours(1))
                .build());
        must(GrantAccessRequest.newBuilder()
                .setBinding(Binding.newBuilder()
                        .setPrincipal(name)
                        .setRole("mesh.operate")
                        .setExpiresAt(Times.timestamp(registry.nowMs + DAY_MS)))
                .setForce(true)
                .build());
        must(IssueJoinTokenRequest.newBuilder()
                .setSpiffeId("spiffe://mesh/workload/ci/*")
                .setRole("ci")
                .setTokenId("j-" + name)
                .setSecretSha256(HASH)
                .build());
        accepted(registry.mutate(
                new Caller(
                        "join/j-" + name,
                        Credential.newBuilder()
                                .setMethod("join")
                                .setId("j-" + name)
                                .build()),
                JoinRequest.newBuilder()
                        .setSpiffeId("spiffe://mesh/workload/ci/" + name)
                        .setSerial(String.format("4%031x", number + 1))
                        .setPublicKeySha256(HASH)
                        .build()));
        Caller job = new Caller(name, Credential.newBuilder().setMethod("test").build());
        for (Message request : List.of(
                Make.leased(name, 10_000),
                Make.patch(name, "{\"a\": 1}"),
                Make.patch(name, "{\"a\": 2}"),
                Make.shard(name, "1", name),
                Make.deleteShard(name, "1"),
                Make.deleteConfig(name))) {
            accepted(registry.mutate(job, request));
        }
        lockAndRelease(name);
        workIn(name, name);
        must(Make.leave(name, 0));
    }

    private Map<String, Integer> rows() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Table table : Tables.ALL) {
            int count = 0;
            try (Cursor cursor = registry.store.scan(table, new byte[0], new byte[] {-1, -1})) {
                while (cursor.next()) {
                    count++;
                }
            }
            counts.put(table.name(), count);
        }
        return counts;
    }
}
