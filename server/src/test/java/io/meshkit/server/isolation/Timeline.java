package io.meshkit.server.isolation;

import io.meshkit.server.leader.leases.SimulatedMesh;
import io.meshkit.v1.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;

/**
 * Five simulated minutes in which team A's peers die and return, and its cluster fails over. One of its peers keeps
 * renewing, because a registry that hears from no peer at all must assume that it is cut off.
 */
final class Timeline {
    private static final int SECONDS = 300;
    private static final List<String> GROUPS_OF_A = List.of("web.east.1", "web.east", "web.west", "web", "jobs");

    /** What team A sees in one second. */
    record Moment(int second, List<String> web, List<String> jobs, List<PeerStatus> statuses, boolean hasFailedOver) {}

    private Timeline() {}

    static List<Moment> alone(long seed) {
        return run(seed, (mesh, second) -> {});
    }

    static List<Moment> besideTeamB(long seed) {
        Random random = new Random(~seed);
        return run(seed, (mesh, second) -> {
            if (second == 0) {
                mesh.manualCluster("b-edge", "staging");
                mesh.cluster("b-standby");
                mesh.cluster("b-main", "b-standby");
                mesh.start("b-shop", "b-standby", 3, 10);
            }
            switch (random.nextInt(24)) {
                case 0 -> mesh.start("b-shop", "b-main", 60, 1 + random.nextInt(20));
                case 1 -> mesh.start("b-cdn", "b-edge", 20, 10);
                case 2 -> mesh.silence("b-shop.b-main");
                case 3 -> mesh.silence("b-");
                case 4 -> mesh.resume("b-");
                case 5 -> {
                    mesh.start("b-crash" + second, "", 12, 5);
                    mesh.silence("b-crash");
                }
                default -> {}
            }
        });
    }

    private static List<Moment> run(long seed, ObjIntConsumer<SimulatedMesh> teamB) {
        Random random = new Random(seed);
        List<Moment> moments = new ArrayList<>();
        try (SimulatedMesh mesh = new SimulatedMesh()) {
            mesh.cluster("west");
            mesh.cluster("staging");
            mesh.cluster("east", "west");
            mesh.start("monitor", "", 1, 10);
            for (int second = 0; second < SECONDS; second++) {
                actAsTeamA(mesh, second, random);
                teamB.accept(mesh, second);
                mesh.pass(1);
                List<PeerStatus> statuses = new ArrayList<>(mesh.statuses("web"));
                statuses.addAll(mesh.statuses("jobs"));
                moments.add(
                        new Moment(second, mesh.called("web"), mesh.called("jobs"), statuses, mesh.isActive("west")));
            }
        }
        return moments;
    }

    private static void actAsTeamA(SimulatedMesh mesh, int second, Random random) {
        if (second % 100 == 0) {
            List.of("east", "west", "staging").forEach(cluster -> mesh.start("web", cluster, 12, 10));
            mesh.start("jobs", "", 2, 5);
        } else if (second > 220) {
            mesh.silence("web.east");
        } else if (second < 200 && random.nextInt(8) == 0) {
            Consumer<String> action = random.nextBoolean() ? mesh::silence : mesh::resume;
            action.accept(GROUPS_OF_A.get(random.nextInt(GROUPS_OF_A.size())));
        }
    }
}
