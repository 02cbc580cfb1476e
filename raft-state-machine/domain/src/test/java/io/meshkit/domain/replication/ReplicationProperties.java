package io.meshkit.domain.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Mesh;
import io.meshkit.domain.Mutations;
import io.meshkit.domain.Registry;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.testing.SampledTries;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.ReplicationPosition;
import io.meshkit.v1.ReplicationScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Three regions under any order of writes, steps, cuts, promotions and rejoins. */
@SampledTries
class ReplicationProperties {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");

    @Provide
    Arbitrary<List<Message>> writes() {
        return Mutations.lists(60);
    }

    @Property(tries = 20, seed = "1")
    void withoutForce_thereIsOnePrimaryAtMost_andNothingIsLost(
            @ForAll("writes") List<Message> writes, @ForAll long seed) {
        assertThat(new Run(seed, false).play(writes).listed).isEmpty();
    }

    @Property(tries = 30, seed = "1")
    void withForce_everyLostWriteIsListed(@ForAll("writes") List<Message> writes, @ForAll long seed) {
        new Run(seed, true).play(writes);
    }

    private static final class Run {
        final Mesh mesh = new Mesh(ReplicationScope.getDefaultInstance(), "eu", "us", "ap");
        final Map<ReplicationPosition, List<Object>> contents = new HashMap<>();
        final Map<Long, String> writers = new HashMap<>();
        final List<ReplicationPosition> acknowledged = new ArrayList<>();
        final List<ReplicationPosition> listed = new ArrayList<>();
        final Random random;
        final boolean forces;

        Run(long seed, boolean forces) {
            this.random = new Random(seed);
            this.forces = forces;
        }

        Run play(List<Message> writes) {
            for (Message write : writes) {
                REGIONS.forEach(region -> write(region, write));
                for (int i = 0; i < 6; i++) {
                    disturb(any());
                    check();
                }
            }
            mesh.away.clear();
            mesh.settle();
            REGIONS.forEach(this::rejoin);
            mesh.settle();
            check();
            assertThat(REGIONS.stream().map(region -> mesh.state(region).getRole()))
                    .containsExactlyInAnyOrder(
                            RegionRole.REGION_ROLE_PRIMARY,
                            RegionRole.REGION_ROLE_FOLLOWER,
                            RegionRole.REGION_ROLE_FOLLOWER);
            assertThat(REGIONS.stream().map(mesh::records).distinct()).hasSize(1);
            Topology history = Topology.of(mesh.store("eu"));
            assertThat(acknowledged).allMatch(position -> history.contains(position) || listed.contains(position));
            return this;
        }

        private void write(String region, Message write) {
            Registry.Answer answer = mesh.mutate(region, write);
            if (!answer.isRejected() && answer.result().getChanged()) {
                ReplicationPosition position = mesh.state(region).getPosition();
                acknowledged.add(position);
                assertThat(writers.computeIfAbsent(position.getEpoch(), epoch -> region))
                        .as("the writer under an epoch")
                        .isEqualTo(region);
            }
        }

        private void disturb(String region) {
            switch (random.nextInt(24)) {
                case 0 -> mesh.away.add(region);
                case 1, 2 -> mesh.away.remove(region);
                case 3, 4 -> mesh.mutate(region, mesh.promotion(region, any()).build());
                case 5 -> mesh.regions.get(region).nowMs += 6_000;
                case 6 -> rejoin(region);
                // A journal that was cut cannot list a loss.
                case 7 -> {
                    if (forces) {
                        mesh.force(region);
                    } else {
                        mesh.compact(region);
                    }
                }
                default -> mesh.step(region);
            }
        }

        private void rejoin(String region) {
            if (mesh.state(region).getRole() == RegionRole.REGION_ROLE_INVALIDATED) {
                mesh.lost(region).forEach(entry -> listed.add(entry.getOrigin().getAfter()));
                // What a backfill has brought is not in the journal: such a loss is counted, but not listed.
                long fence = RegionStates.row(mesh.store(region)).getFenceSequence();
                long copied = mesh.backfilledTo.getOrDefault(region, 0L);
                acknowledged.stream()
                        .filter(position -> position.getSequence() > fence && position.getSequence() <= copied)
                        .forEach(listed::add);
                assertThat(mesh.rejoin(region).error()).isNull();
            }
        }

        /** Regions at one position have the same records and leases. */
        private void check() {
            int primaries = 0;
            for (String region : REGIONS) {
                RegionState state = mesh.state(region);
                primaries += state.getRole() == RegionRole.REGION_ROLE_PRIMARY ? 1 : 0;
                if (RegionStates.hasConsistentCopy(state.getRole())) {
                    List<Object> content = new ArrayList<>(mesh.records(region));
                    LeaseRows.forEach(
                            mesh.store(region),
                            lease -> content.add(lease.toBuilder()
                                    .clearGeneration()
                                    .clearRemainingMs()
                                    .build()));
                    assertThat(content).isEqualTo(contents.computeIfAbsent(state.getPosition(), position -> content));
                }
            }
            assertThat(forces || primaries <= 1).isTrue();
        }

        private String any() {
            return REGIONS.get(random.nextInt(REGIONS.size()));
        }
    }
}
