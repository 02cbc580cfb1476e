package io.meshkit.domain.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Backup;
import io.meshkit.domain.Make;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Registry;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.LeaveReplicationRequest;
import io.meshkit.v1.RecoverBegin;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RemoveRegionRequest;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.BeforeTry;

/** Fencing tokens and owner epochs only grow, in any order of recovery, promotion and rejoining of three regions. */
@SampledTries
class RegionFencingProperties {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");

    enum Step {
        SAVE,
        PROMOTE,
        FORCE,
        /** The former primary is restored from a backup before it learns of the forced failover. */
        FORCE_AND_RESTORE_FORMER_PRIMARY,
        RECOVER_FOLLOWER,
        RECOVER_PRIMARY,
        RECOVER_INDEPENDENT_AND_ADD,
        LEAVE_AND_ADD,
        /** The backup is from before the region left, and so knows nothing of the tokens that it issued then. */
        LEAVE_AND_RECOVER
    }

    private final Map<String, List<Backup>> backups = new TreeMap<>();
    private final Map<String, Long> highest = new TreeMap<>();
    private Mesh mesh;
    private Random random;
    private String primary;
    private int names;

    @BeforeTry
    void createRegions() {
        mesh = new Mesh(ReplicationScope.getDefaultInstance(), REGIONS.toArray(String[]::new));
        primary = REGIONS.getFirst();
        backups.clear();
        highest.clear();
        save();
    }

    @Property(tries = 40, seed = "98")
    void numbers_onlyGrow(@ForAll @Size(min = 2, max = 6) List<Step> steps, @ForAll long seed) {
        random = new Random(seed);
        issue(primary);
        for (Step step : steps) {
            take(
                    step,
                    any(REGIONS.stream().filter(name -> !name.equals(primary)).toList()));
            mesh.settle();
            issue(primary);
            mesh.settle();
            for (String region : REGIONS) {
                assertThat(mesh.records(region)).isEqualTo(mesh.records(primary));
                assertThat(mesh.state(region).getRecovering()).isFalse();
                assertThat(mesh.state(region).getRole())
                        .isEqualTo(
                                region.equals(primary)
                                        ? RegionRole.REGION_ROLE_PRIMARY
                                        : RegionRole.REGION_ROLE_FOLLOWER);
            }
        }
    }

    @Example
    void addRegion_movesThePrimaryAtOnce() {
        leave("us");

        mesh.accept(
                "eu",
                AddRegionRequest.newBuilder()
                        .setRegion(Mesh.region("us"))
                        .setHighestIssued(mesh.state("us").getHighestIssued())
                        .build());

        issue("eu");
    }

    @Example
    void forcedFailover_withCountersAheadOfTheClock_repeatsNoToken() {
        mesh.regions.get("ap").nowMs += Duration.ofDays(40).toMillis();
        leave("ap");
        add("ap");
        mesh.settle();
        issue("eu");
        mesh.settle();
        for (int unreplicated = 0; unreplicated < 50; unreplicated++) {
            issue("eu");
        }

        force("us");
    }

    private void take(Step step, String follower) {
        String formerPrimary = primary;
        switch (step) {
            case SAVE -> save();
            case PROMOTE -> {
                mesh.accept(primary, mesh.promotion(primary, follower).build());
                primary = follower;
            }
            case FORCE -> {
                force(follower);
                rejoin(formerPrimary);
            }
            case FORCE_AND_RESTORE_FORMER_PRIMARY -> {
                force(follower);
                any(backups.get(formerPrimary)).restore(mesh.regions.get(formerPrimary));
                issue(formerPrimary);
                rejoin(formerPrimary);
            }
            case RECOVER_FOLLOWER -> recoverToRejoin(follower);
            case RECOVER_PRIMARY -> {
                issue(primary);
                recoverToRejoin(primary);
                mesh.settle();
                assertGrantsNothing(primary);
                assertThat(mesh.force(follower).error()).isNull();
                primary = follower;
            }
            case RECOVER_INDEPENDENT_AND_ADD -> {
                recover(
                        follower,
                        RecoverBegin.newBuilder().setLeaveReplication(true).setSkipLeaseWait(true));
                issue(follower);
                add(follower);
            }
            case LEAVE_AND_ADD -> {
                mesh.accept(
                        primary,
                        RemoveRegionRequest.newBuilder().setRegion(follower).build());
                leave(follower);
                add(follower);
            }
            case LEAVE_AND_RECOVER -> {
                leave(follower);
                recoverToRejoin(follower);
            }
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void save() {
        mesh.regions.forEach((name, registry) ->
                backups.computeIfAbsent(name, key -> new ArrayList<>()).add(Backup.of(registry, "q-" + name)));
    }

    private void force(String region) {
        mesh.away.add(primary);
        issue(primary);
        assertThat(mesh.force(region).error()).isNull();
        primary = region;
        issue(primary);
    }

    private void rejoin(String region) {
        mesh.away.clear();
        mesh.settle();
        assertThat(mesh.rejoin(region).error()).isNull();
    }

    private void leave(String region) {
        mesh.accept(region, LeaveReplicationRequest.getDefaultInstance());
        issue(region);
    }

    /** Omits highestIssued, as a client of an earlier release does. */
    private void add(String region) {
        mesh.accept(region, mesh.add(primary, region).setReplace(true).build());
    }

    private void recoverToRejoin(String region) {
        recover(region, RecoverBegin.newBuilder().setRejoinQuorumId("q-" + region));
        assertGrantsNothing(region);
    }

    /** Recovers from any backup or, if the quorum is still a region, sometimes from a survivor. */
    private void recover(String region, RecoverBegin.Builder begin) {
        Registry survivor = mesh.regions.get(region);
        boolean usesSurvivor =
                random.nextBoolean() && !mesh.state(region).getRegion().isEmpty();
        Backup source = usesSurvivor ? Backup.of(survivor, "q-" + region) : any(backups.get(region));
        Registry recovered = usesSurvivor ? survivor : source.load(survivor.nowMs);
        assertThat(Backup.recover(recovered, begin.setCounters(source.counters()))
                        .error())
                .isNull();
        Mesh.installKey(recovered, region);
        mesh.regions.put(region, recovered);
        passTime();
    }

    private void assertGrantsNothing(String region) {
        assertThat(mesh.mutate(region, Make.leased("p", 5_000)).code()).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(mesh.state(region).getRecovering()).isTrue();
    }

    private void issue(String region) {
        String name = "n" + ++names;
        var elected = (CampaignResponse)
                mesh.accept(region, Make.campaign("job", name, false)).response();
        assertGrows("fencing token", elected.getFencingToken());
        mesh.accept(
                region,
                ResignRequest.newBuilder()
                        .setScope("job")
                        .setCandidateId(name)
                        .setLeaseId(elected.getLeaseId())
                        .build());
        mesh.accept(region, Make.register(name));
        Shard shard = mesh.accept(region, Make.shard("orders", "s", name)).record("shard");
        assertGrows("owner epoch", shard.getOwnerEpoch());
        passTime();
    }

    private void passTime() {
        mesh.regions.values().forEach(registry -> registry.nowMs += 1_000);
    }

    private void assertGrows(String kind, long number) {
        assertThat(number).as(kind).isGreaterThan(highest.getOrDefault(kind, 0L));
        highest.put(kind, number);
    }
}
