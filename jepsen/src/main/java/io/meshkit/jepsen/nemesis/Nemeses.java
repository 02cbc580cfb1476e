package io.meshkit.jepsen.nemesis;

import io.meshkit.jepsen.net.Partition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Creates fault injectors (nemeses) from their names on the command line, such as {@code kill}, {@code loss:30} or
 * {@code pause+clock}.
 */
public final class Nemeses {
    /** The name of the rolling-upgrade fault, which requires the cluster to start with an earlier version. */
    public static final String UPGRADE = "upgrade";

    /**
     * The name of the workload in which worker processes own shards. Faults that target workers or rebalance plans need
     * it.
     */
    public static final String OWNERSHIP_WORKLOAD = "own";

    private static final Map<String, Supplier<Nemesis>> BY_NAME = byName();

    private Nemeses() {}

    private static Map<String, Supplier<Nemesis>> byName() {
        Map<String, Supplier<Nemesis>> factories = new LinkedHashMap<>();
        List<Supplier<Nemesis>> nemeses =
                new ArrayList<>(List.of(() -> new KillNemesis(false), () -> new KillNemesis(true), PauseNemesis::new));
        for (Partition shape : Partition.values()) {
            nemeses.add(() -> new PartitionNemesis(shape));
        }
        nemeses.add(() -> new LossNemesis(LossNemesis.PERCENT_DEFAULT));
        nemeses.add(() -> new SilenceNemesis(false));
        nemeses.add(() -> new SilenceNemesis(true));
        nemeses.add(BandwidthNemesis::new);
        nemeses.add(DiskFullNemesis::new);
        nemeses.add(DiskLowNemesis::new);
        for (DiskNemesis.Kind kind : DiskNemesis.Kind.values()) {
            nemeses.add(() -> new DiskNemesis(kind));
        }
        nemeses.add(PowerNemesis::new);
        nemeses.add(TornWriteNemesis::new);
        nemeses.add(ClockNemesis::small);
        nemeses.add(ClockNemesis::large);
        nemeses.add(MemberNemesis::new);
        nemeses.add(InstallNemesis::new);
        nemeses.add(WipeNemesis::new);
        nemeses.add(RollbackNemesis::new);
        nemeses.add(TransferNemesis::new);
        nemeses.add(UpgradeNemesis::new);
        nemeses.add(PlanNemesis::new);
        nemeses.add(ClusterOutageNemesis::new);
        for (WorkerNemesis.Kind kind : WorkerNemesis.Kind.values()) {
            nemeses.add(() -> new WorkerNemesis(kind));
        }
        nemeses.forEach(nemesis -> factories.put(nemesis.get().name(), nemesis));
        return factories;
    }

    /** Returns all fault names, except combinations and parameterized ones such as loss:30 or kill:leader. */
    public static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    /** Returns the faults that work with any workload and need no earlier version. */
    public static List<String> namesForAnyWorkload() {
        return names().stream()
                .filter(name -> !name.equals(UPGRADE)
                        && create(name).requiredWorkloads().isEmpty())
                .toList();
    }

    /**
     * Creates the fault injector with this name.
     *
     * @param name one name, or several joined by {@code +} for simultaneous faults
     * @throws IllegalArgumentException if a fault is unknown
     */
    public static Nemesis create(String name) {
        if (name.contains("+")) {
            return new CompositeNemesis(
                    Arrays.stream(name.split("\\+", -1)).map(Nemeses::create).toList());
        }
        Supplier<Nemesis> factory = BY_NAME.get(name);
        if (factory != null) {
            return factory.get();
        }
        if (name.matches("loss:[0-9]{1,2}")) {
            return new LossNemesis(Integer.parseInt(name.substring("loss:".length())));
        }
        return RoleNemesis.parse(name)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "unknown nemesis '" + name + "'; expected one of " + String.join(", ", names())
                                        + ", loss:PERCENT, kill|stop|restart|pause|isolate:leader|follower, and several at once joined by +"));
    }
}
