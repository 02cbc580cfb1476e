package io.meshkit.probes;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ProbeSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The catalog of the kinds of health probes, such as {@code tcp} and {@code http}. It validates probe specs, fills in
 * their defaults and creates the probes. Registry nodes and the standalone probe agent add further kinds with
 * {@link #withKind}.
 */
public final class ProbeKinds {
    private static final int PROBES_MAX = 2_000;
    private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");

    private final Map<String, Function<ProbeParams, Probe>> factories = new TreeMap<>();

    /** A probe and its spec, with all defaults filled in. */
    public record ConfiguredProbe(ProbeSpec spec, Probe probe) {}

    /** Starts with the {@code tcp} and {@code http} kinds, which need no access to the registry. */
    public ProbeKinds() {
        factories.put("tcp", NetworkProbes::tcp);
        factories.put("http", NetworkProbes::http);
    }

    public ProbeKinds withKind(String kind, Function<ProbeParams, Probe> factory) {
        factories.put(kind, factory);
        return this;
    }

    public static String nameOf(ProbeSpec spec) {
        return spec.getName().isEmpty() ? spec.getKind() : spec.getName();
    }

    /**
     * Validates the specs and creates their probes.
     *
     * @throws RegistryException INVALID_REQUEST for the first invalid spec
     */
    public List<ConfiguredProbe> create(List<ProbeSpec> specs) {
        return create(specs, "probes", ProbeKinds::invalidSpec);
    }

    /**
     * Like {@link #create(List)}, for users who know probes by another word.
     *
     * @param plural that word, such as "checks"
     * @param error creates the exception from the name of an invalid spec and its problem
     */
    public List<ConfiguredProbe> create(
            List<ProbeSpec> specs,
            String plural,
            BiFunction<String, IllegalArgumentException, RuntimeException> error) {
        Map<String, ConfiguredProbe> probesByName = new LinkedHashMap<>();
        for (ProbeSpec spec : specs) {
            try {
                require(probesByName.size() < PROBES_MAX, "at most " + PROBES_MAX + " " + plural + " are allowed");
                require(probesByName.put(nameOf(spec), create(spec)) == null, "two " + plural + " have this name");
            } catch (IllegalArgumentException e) {
                throw error.apply(nameOf(spec), e);
            }
        }
        return List.copyOf(probesByName.values());
    }

    private ConfiguredProbe create(ProbeSpec userSpec) {
        Function<ProbeParams, Probe> factory = factories.get(userSpec.getKind());
        if (factory == null) {
            throw new IllegalArgumentException("its kind must be one of " + String.join(", ", factories.keySet()));
        }
        ProbeSpec spec = ProbeSpec.newBuilder()
                .setJitterPercent(10)
                .setFailures(2)
                .setSuccesses(1)
                .mergeFrom(userSpec)
                .setName(nameOf(userSpec))
                .setInterval(userSpec.hasInterval() ? userSpec.getInterval() : Durations.fromSeconds(30))
                .setTimeout(userSpec.hasTimeout() ? userSpec.getTimeout() : Durations.fromSeconds(10))
                .build();
        require(
                NAME_PATTERN.matcher(spec.getName()).matches(),
                "its name must be 1 to 128 letters, digits, dots, underscores or hyphens");
        require(isBetweenMinAndOneDay(spec.getInterval(), 100), "interval must be 100ms to 1d");
        require(isBetweenMinAndOneDay(spec.getTimeout(), 1), "timeout must be 1ms to 1d");
        require(
                !spec.hasLatencyMax() || isBetweenMinAndOneDay(spec.getLatencyMax(), 1),
                "latencyMax must be 1ms to 1d");
        require(spec.getJitterPercent() >= 0 && spec.getJitterPercent() <= 50, "jitterPercent must be 0 to 50");
        require(spec.getFailures() > 0 && spec.getSuccesses() > 0, "failures and successes must be 1 or more");
        ProbeParams params = new ProbeParams(spec);
        Probe probe = factory.apply(params);
        params.rejectUnknownKeys();
        return new ConfiguredProbe(spec, probe);
    }

    private static boolean isBetweenMinAndOneDay(Duration time, long minMs) {
        return Durations.toMillis(time) >= minMs && Durations.toMillis(time) <= TimeUnit.DAYS.toMillis(1);
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static RegistryException invalidSpec(String name, IllegalArgumentException problem) {
        return RegistryException.invalid(
                "probe '" + name + "': " + problem.getMessage(),
                "For the probe kinds and their fields, see docs/operations/monitoring.md");
    }
}
