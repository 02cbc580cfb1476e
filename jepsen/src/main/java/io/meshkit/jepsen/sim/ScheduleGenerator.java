package io.meshkit.jepsen.sim;

import io.meshkit.jepsen.sim.Step.Kind;
import io.meshkit.jepsen.sim.Step.Leases;
import io.meshkit.jepsen.sim.Step.Rights;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Generates random schedules (lists of requests, message deliveries and faults) for the deterministic cluster
 * simulation. The same seed gives the same schedule on every machine.
 *
 * <p>Most steps are independent random choices. They are mixed with scripted scenarios, and with steps for access
 * rights, leases, certificates and failovers, which each have their own random generator. A constant
 * {@code X_ONE_IN} means that X is added with a probability of one in that number.
 */
public final class ScheduleGenerator {
    private static final int OLDEST_MESSAGE = 0;

    /** There are few nodes, clients and keys, so that steps often concern the same one. */
    static final int NODES = 3;

    static final int CLIENTS = 4;
    static final int KEYS = 2;
    private static final int WATCHES = 2;
    private static final int CLOCK_STEP_MS_MAX = 2_000;
    private static final int SCENARIO_ONE_IN = 20;
    private static final int RIGHTS_ONE_IN = 8;
    private static final int LEASES_ONE_IN = 8;
    private static final long LEASES_SEED_OFFSET = 1L << 40;
    private static final int CERTIFICATES_ONE_IN = 16;
    /**
     * Only every fourth seed has certificate steps. They need fault-free periods, which make other bugs harder to hit.
     */
    private static final int CERTIFICATES_EVERY = 4;

    private static final long CERTIFICATES_SEED_OFFSET = 1L << 41;
    private static final int SETTLE_MESSAGES = 16;
    private static final int FAILOVERS_ONE_IN = 16;
    /** Only every eighth seed has clusters that fail over, because their long pauses let most requests time out. */
    private static final int FAILOVERS_EVERY = 8;

    private static final long FAILOVERS_SEED_OFFSET = 1L << 43;

    private ScheduleGenerator() {}

    /**
     * Returns the schedule for a seed.
     *
     * @param steps the number of basic steps; those for rights, leases and certificates add about a quarter
     */
    public static Schedule random(long seed, int steps) {
        Random random = new Random(seed);
        Random rightsRandom = new Random(~seed);
        Random leasesRandom = new Random(seed + LEASES_SEED_OFFSET);
        Random certificatesRandom = new Random(seed + CERTIFICATES_SEED_OFFSET);
        Random failoversRandom = new Random(seed + FAILOVERS_SEED_OFFSET);
        boolean hasFailovers = Math.floorMod(seed, FAILOVERS_EVERY) == 7;
        Scenarios scenarios = new Scenarios(random);
        List<Step> schedule = new ArrayList<>(hasFailovers ? FailoverScenarios.setUp() : List.of());
        int extraSteps = schedule.size();
        while (schedule.size() - extraSteps < steps) {
            if (hasFailovers && failoversRandom.nextInt(FAILOVERS_ONE_IN) == 0) {
                List<Step> addedSteps = FailoverScenarios.next(failoversRandom);
                schedule.addAll(addedSteps);
                extraSteps += addedSteps.size();
            }
            if (rightsRandom.nextInt(RIGHTS_ONE_IN) == 0) {
                schedule.add(accessStep(rightsRandom));
                extraSteps++;
            }
            if (leasesRandom.nextInt(LEASES_ONE_IN) == 0) {
                schedule.add(leaseStep(leasesRandom));
                extraSteps++;
            }
            if (seed % CERTIFICATES_EVERY == 0 && certificatesRandom.nextInt(CERTIFICATES_ONE_IN) == 0) {
                List<Step> addedSteps = certificateSteps(certificatesRandom);
                schedule.addAll(addedSteps);
                extraSteps += addedSteps.size();
            }
            if (random.nextInt(SCENARIO_ONE_IN) == 0) {
                schedule.addAll(scenarios.next());
            } else {
                schedule.add(basicStep(random));
            }
        }
        return new Schedule(NODES, schedule);
    }

    /** Returns a grant, a revocation or, twice as often, a use of a permission. */
    private static Step accessStep(Random random) {
        Rights[] kinds = {Rights.GRANT, Rights.REVOKE, Rights.USE, Rights.USE};
        return new Step.Right(
                random.nextInt(CLIENTS),
                random.nextInt(NODES),
                kinds[random.nextInt(kinds.length)],
                random.nextInt(KEYS));
    }

    /** Returns a single step, or the whole life cycle of a certificate, which random steps would rarely form. */
    private static List<Step> certificateSteps(Random random) {
        int node = random.nextInt(NODES);
        Rights[] kinds = Rights.values();
        if (random.nextBoolean()) {
            return List.of(new Step.Certificate(
                    random.nextInt(CLIENTS), node, kinds[random.nextInt(kinds.length)], random.nextInt(KEYS)));
        }
        List<Step> lifeCycle = new ArrayList<>();
        for (Rights kind : List.of(Rights.GRANT, Rights.USE, Rights.REVOKE, Rights.USE)) {
            lifeCycle.add(new Step.Certificate(random.nextInt(CLIENTS), node, kind, 0));
            lifeCycle.add(new Step.Run(SETTLE_MESSAGES));
        }
        return lifeCycle;
    }

    /** Returns a lease operation, most often a read (LOOK), or a step that advances time. */
    private static Step leaseStep(Random random) {
        Leases[] kinds = {Leases.GRANT, Leases.KEEP_ALIVE, Leases.LOOK, Leases.LOOK};
        return random.nextInt(5) == 0
                ? new Step.Tick(1 + random.nextInt(CLOCK_STEP_MS_MAX))
                : new Step.Lease(
                        random.nextInt(CLIENTS),
                        random.nextInt(NODES),
                        kinds[random.nextInt(kinds.length)],
                        random.nextInt(2));
    }

    /** Returns a request (26 %), a delivery of messages (32 %), or one of the rarer events and faults. */
    private static Step basicStep(Random random) {
        int node = random.nextInt(NODES);
        int roll = random.nextInt(100);
        if (roll < 26) {
            Kind[] kinds = Kind.values();
            return new Step.Op(
                    random.nextInt(CLIENTS), node, kinds[random.nextInt(kinds.length)], random.nextInt(KEYS));
        }
        // Deliver one message: usually the oldest, and sometimes a later one, which reorders them.
        if (roll < 46) {
            return new Step.Deliver(random.nextInt(3) == 0 ? random.nextInt(8) : OLDEST_MESSAGE);
        }
        if (roll < 58) {
            return new Step.Run(1 + random.nextInt(24));
        }
        return switch (roll) {
            case 58, 59, 60, 61, 62 -> new Step.Sync(node);
            case 63, 64, 65 -> new Step.Drop(random.nextInt(8));
            case 66, 67 -> new Step.Duplicate(random.nextInt(8));
            case 68, 69, 70 -> new Step.Retry(random.nextInt(CLIENTS), node);
            case 71, 72, 73 -> new Step.GiveUp(random.nextInt(CLIENTS));
            case 74, 75, 76 -> new Step.Elect(node);
            case 77, 78 -> Step.Crash.powerFailure(node);
            case 79 -> Step.Crash.processExit(node);
            case 80, 81, 82, 83 -> new Step.Restart(node);
            case 84, 85 -> new Step.Flush(node);
            case 86, 87 -> new Step.Snapshot(node);
            case 88 -> new Step.Cut(node, random.nextInt(NODES));
            case 89, 90, 91 -> new Step.Isolate(node);
            case 92 -> new Step.Heal();
            case 93, 94 -> new Step.Tick(1 + random.nextInt(CLOCK_STEP_MS_MAX));
            case 95 -> new Step.Skew(node, random.nextInt(2 * CLOCK_STEP_MS_MAX) - CLOCK_STEP_MS_MAX);
            case 96, 97, 98 -> new Step.WatchAt(random.nextInt(WATCHES), node);
            default -> new Step.Bookmark(random.nextInt(WATCHES));
        };
    }
}
