package io.meshkit.jepsen.workload;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Creates fault-test workloads from their names on the command line. */
public final class Workloads {
    /**
     * A workload of reads and writes on single keys (registers) that runs alongside test applications whose SDK calls
     * must never fail. It is not in {@link #names}, because most faults would make it fail.
     */
    public static final String CLIENT = "client";

    private static final SequencedMap<String, Function<WorkloadParameters, Workload>> BY_NAME = byName();

    private Workloads() {}

    private static SequencedMap<String, Function<WorkloadParameters, Workload>> byName() {
        TreeMap<String, Function<WorkloadParameters, Workload>> factories = new TreeMap<>();
        // RegisterWorkload takes a name, a key prefix, and a mapping that is NONE unless the audit log and the final
        // state are checked. "idem" tests idempotent retries, and "own" tests shard ownership.
        factories.put("register", parameters -> new RegisterWorkload("register", "r", RecordMapping.NONE, parameters));
        factories.put("lock", LockWorkload::new);
        factories.put("lease", LeaseWorkload::new);
        factories.put("watch", parameters -> new RegisterWorkload("watch", "w", DocumentRegisters.RECORDS, parameters));
        factories.put("append", AppendWorkload::new);
        factories.put("certificate", CertificateWorkload::new);
        factories.put("idem", IdemWorkload::new);
        factories.put("own", ShardOwnershipWorkload::new);
        factories.put("rbac", RbacWorkload::new);
        factories.put("shard", ShardWorkload::new);
        factories.put(StandbyWorkload.NAME, parameters -> new StandbyWorkload());
        factories.put("audit", parameters -> new RegisterWorkload("audit", "u", DocumentRegisters.RECORDS, parameters));
        return Collections.unmodifiableSequencedMap(factories);
    }

    public static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    /**
     * Creates the workload with this name.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static Workload create(String name, WorkloadParameters parameters) {
        if (name.equals(CLIENT)) {
            return new RegisterWorkload(CLIENT, "c", RecordMapping.NONE, parameters);
        }
        Function<WorkloadParameters, Workload> factory = BY_NAME.get(name);
        if (factory == null) {
            throw new IllegalArgumentException(
                    "unknown workload '" + name + "'; expected one of " + String.join(", ", names()));
        }
        return factory.apply(parameters);
    }

    /**
     * Returns a workload that combines the named ones, which share the rate.
     *
     * @throws IllegalArgumentException if a name is unknown or repeated
     */
    public static Workload create(List<String> names, WorkloadParameters parameters) {
        if (names.size() == 1) {
            return create(names.get(0), parameters);
        }
        if (names.isEmpty() || Set.copyOf(names).size() != names.size()) {
            throw new IllegalArgumentException(
                    "the list of workloads contains a duplicate: " + String.join(", ", names));
        }
        return new MixedWorkload(names.stream()
                .map(name -> create(
                        name,
                        new WorkloadParameters(
                                parameters.threads(),
                                parameters.nodes(),
                                parameters.operationsPlanned() / names.size() + 1,
                                new Random(parameters.random().nextLong()))))
                .toList());
    }
}
