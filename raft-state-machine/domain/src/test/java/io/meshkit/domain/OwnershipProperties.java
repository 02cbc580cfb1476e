package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.SampledTries;
import io.meshkit.v1.ListRebalancePlansRequest;
import io.meshkit.v1.ListRebalancePlansResponse;
import io.meshkit.v1.RebalanceMove;
import io.meshkit.v1.RebalancePlan;
import io.meshkit.v1.RetireWorkerRequest;
import io.meshkit.v1.Shard;
import java.util.List;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Workers come, go, die, hang and retire while the leader moves shards, or is another one. */
@SampledTries
class OwnershipProperties {
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    enum What {
        START,
        DIE,
        RETIRE,
        HANG,
        CORDON,
        UNCORDON,
        DRAIN,
        RESUME,
        LEAD,
        WORK,
        TIME
    }

    record Event(What what, String node) {}

    @Provide
    Arbitrary<List<Event>> events() {
        return Combinators.combine(Arbitraries.of(What.class), Arbitraries.of(NODES))
                .as(Event::new)
                .list()
                .ofMinSize(5)
                .ofMaxSize(60);
    }

    @Property(tries = 150, edgeCases = EdgeCasesMode.NONE, seed = "1")
    void neverTwoWorkersOnAShard_andInTheEndOneOnEach(@ForAll("events") List<Event> events) {
        try (ShardFleet fleet = new ShardFleet().shards(12).start("a", "b")) {
            TreeMap<String, Long> epochs = new TreeMap<>();
            for (Event event : events) {
                happen(fleet, event);
                requireOneWorkerEach(fleet, epochs);
            }
            // Each hanging process resumes or dies; then everything settles.
            fleet.processes.values().forEach(process -> process.stuck = false);
            NODES.forEach(node -> {
                fleet.registry.mutate(Make.uncordon(node));
                fleet.registry.mutate(Make.resume(node));
            });
            // One that is not retiring.
            if (fleet.processes.containsKey("e")) {
                fleet.leave("e");
            }
            fleet.start("e");
            fleet.settleFor(600_000);
            requireOneWorkerEach(fleet, epochs);
            assertThat(fleet.all())
                    .allMatch(shard ->
                            fleet.isHeld(shard) && shard.getHolder().getNodeId().equals(shard.getOwnerNodeId()));
            assertThat(plans(fleet)).allMatch(RebalancePlan::hasEndedAt);
            assertThat(plans(fleet).stream().flatMap(plan -> plan.getMovesList().stream()))
                    .noneMatch(move -> move.getState() == RebalanceMove.State.MOVING);
        }
    }

    private static List<RebalancePlan> plans(ShardFleet fleet) {
        return fleet.registry
                .query(ListRebalancePlansRequest.getDefaultInstance(), ListRebalancePlansResponse.class)
                .getRebalancePlansList();
    }

    private static void happen(ShardFleet fleet, Event event) {
        ShardFleet.Process process = fleet.processes.get(event.node());
        switch (event.what()) {
            case START -> {
                if (process == null) {
                    fleet.start(event.node());
                }
            }
            case DIE -> {
                if (process != null) {
                    fleet.die(event.node());
                }
            }
            case RETIRE -> {
                if (process != null) {
                    fleet.registry.mutate(RetireWorkerRequest.newBuilder()
                            .setNamespace(ShardFleet.NS)
                            .setNodeId(event.node())
                            .build());
                }
            }
            case HANG -> {
                if (process != null) {
                    process.stuck = !process.stuck;
                }
            }
            case CORDON -> fleet.registry.mutate(Make.cordon(event.node()));
            case UNCORDON -> fleet.registry.mutate(Make.uncordon(event.node()));
            case DRAIN ->
                fleet.registry.mutate(
                        Make.drain(event.node()).toBuilder().setHandOver(true).build());
            case RESUME -> fleet.registry.mutate(Make.resume(event.node()));
            case LEAD -> fleet.lead();
            case WORK -> fleet.work();
            case TIME -> fleet.registry.nowMs += 20_000;
        }
    }

    /** What processes believe is the truth here: a dead one works on nothing. */
    private static void requireOneWorkerEach(ShardFleet fleet, TreeMap<String, Long> epochs) {
        TreeMap<String, String> workers = new TreeMap<>();
        fleet.processes
                .values()
                .forEach(process -> process.works.forEach((shard, epoch) -> {
                    assertThat(workers.put(shard, process.node)).as(shard).isNull();
                    Shard stored = fleet.shard(shard);
                    assertThat(stored.getHolder().getNodeId()).isEqualTo(process.node);
                    assertThat(stored.getHolder().getEpoch()).isEqualTo(epoch);
                }));
        fleet.all().forEach(shard -> {
            long before = epochs.getOrDefault(shard.getShardId(), 0L);
            assertThat(shard.getOwnerEpoch()).isGreaterThanOrEqualTo(before);
            epochs.put(shard.getShardId(), shard.getOwnerEpoch());
        });
    }
}
