package io.meshkit.domain.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** However one registry takes the place of another, no fencing number is issued twice, and none falls. */
@SampledTries
class FencingProperties {
    enum Step {
        SAVE,
        RESTORE_IN_PLACE,
        RESTORE_INTO_NEW_QUORUM,
        RECOVER,
        /** Two followers that have missed the primary's last changes are forced, one after the other. */
        FORCE_TWICE
    }

    private final List<Backup> backups = new ArrayList<>();
    private final Map<String, Long> highest = new TreeMap<>();
    private Registry registry;
    private int names;

    @Provide
    Arbitrary<List<Step>> steps() {
        return Arbitraries.of(Step.class).list().ofMinSize(2).ofMaxSize(8);
    }

    @Property(tries = 60, seed = "36")
    void numbers_onlyGrow(@ForAll("steps") List<Step> steps, @ForAll long seed) {
        Random random = new Random(seed);
        backups.clear();
        highest.clear();
        registry = Mesh.quorum("main");
        backups.add(Backup.of(registry, "q-main"));
        for (Step step : steps) {
            issue(registry);
            Backup backup = backups.get(random.nextInt(backups.size()));
            long nowMs = registry.nowMs + 1 + random.nextInt(2_000);
            registry.nowMs = nowMs;
            switch (step) {
                case SAVE -> backups.add(Backup.of(registry, "q-main"));
                case RESTORE_IN_PLACE -> backup.restore(registry);
                case RESTORE_INTO_NEW_QUORUM -> {
                    registry = quorum("main", nowMs);
                    backup.restore(registry, backup.begin().setClusterId("q-other"));
                }
                case RECOVER -> recover(backup, nowMs);
                case FORCE_TWICE -> forceTwice(nowMs);
            }
        }
        issue(registry);
    }

    private static Registry quorum(String name, long nowMs) {
        Registry quorum = Mesh.quorum(name);
        quorum.nowMs = nowMs;
        return quorum;
    }

    private void recover(Backup backup, long nowMs) {
        registry = backup.load(nowMs);
        assertThat(Backup.recover(registry, backup.recovery().setSkipLeaseWait(true))
                        .error())
                .isNull();
        Mesh.installKey(registry, "main");
    }

    private void forceTwice(long nowMs) {
        Mesh mesh = new Mesh(
                ReplicationScope.getDefaultInstance(),
                name -> name.equals("main") ? registry : quorum(name, nowMs),
                "main",
                "ap",
                "us");
        mesh.away.addAll(mesh.regions.keySet());
        issue(registry);
        // The second has the lower region number, and does not know of the first.
        for (String region : List.of("us", "ap")) {
            mesh.regions.get(region).nowMs = registry.nowMs + 1;
            registry = mesh.regions.get(region);
            assertThat(mesh.force(region).error()).isNull();
            issue(registry);
        }
        recover(backups.getLast(), registry.nowMs + 1);
    }

    /** Has the registry issue a number of each kind. */
    private void issue(Registry issuer) {
        String name = "n" + ++names;
        Peer peer = accepted(issuer, Make.leased(name, 5_000)).record("peer");
        grows("etag", peer.getMeta().getModRevision());
        grows("grant", peer.getLease().getId());
        grows(
                "grant",
                ((CampaignResponse) accepted(issuer, Make.campaign(name, "c", false))
                                .response())
                        .getFencingToken());
        grows(
                "owner epoch",
                accepted(issuer, Make.shard("orders", "s", name))
                        .<Shard>record("shard")
                        .getOwnerEpoch());
        long failoverEpoch = StateMeta.failoverEpoch(issuer.store);
        assertThat(failoverEpoch).isGreaterThanOrEqualTo(highest.getOrDefault("failover epoch", 0L));
        highest.put("failover epoch", failoverEpoch);
    }

    private static Registry.Answer accepted(Registry issuer, Message request) {
        Registry.Answer answer = issuer.mutate(Registry.ROOT, request);
        assertThat(answer.error()).isNull();
        return answer;
    }

    private void grows(String kind, long number) {
        assertThat(number)
                .as(kind)
                .isGreaterThan(highest.getOrDefault(kind, 0L))
                .isLessThan(1L << 53);
        highest.put(kind, number);
    }
}
