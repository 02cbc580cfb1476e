package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonObject;
import io.meshkit.jepsen.os.Capability;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Injects several faults (each by a "nemesis", as in Jepsen) into a test cluster at the same time, as selected by a
 * name such as {@code kill+clock}. They are healed in reverse order. Healing a fault returns its evidence: named
 * counters, which are positive if the fault had an effect. Unless every fault had an effect, all counters are reported
 * as zero.
 */
record CompositeNemesis(List<Nemesis> nemeses) implements Nemesis {
    CompositeNemesis {
        nemeses = List.copyOf(nemeses);
    }

    @Override
    public String name() {
        return nemeses.stream().map(Nemesis::name).collect(Collectors.joining("+"));
    }

    @Override
    public Set<Capability> requiredCapabilities() {
        Set<Capability> capabilities = EnumSet.noneOf(Capability.class);
        nemeses.forEach(nemesis -> capabilities.addAll(nemesis.requiredCapabilities()));
        return capabilities;
    }

    @Override
    public boolean needsSeparateRun() {
        return true;
    }

    @Override
    public List<String> requiredWorkloads() {
        return nemeses.stream()
                .flatMap(nemesis -> nemesis.requiredWorkloads().stream())
                .distinct()
                .toList();
    }

    @Override
    public Duration requiredLoadDuration() {
        return nemeses.stream()
                .map(Nemesis::requiredLoadDuration)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    @Override
    public void prepare(FaultContext context) throws IOException, InterruptedException {
        for (Nemesis nemesis : nemeses) {
            nemesis.prepare(context);
        }
    }

    @Override
    public Injection inject(FaultContext context) throws IOException, InterruptedException {
        List<Injection> injections = new ArrayList<>();
        JsonObject faultDetails = new JsonObject();
        // Faults that must be healed last are injected first.
        List<Nemesis> injectionOrder = nemeses.stream()
                .sorted(Comparator.comparing(Nemesis::isHealedLast).reversed())
                .toList();
        try {
            for (Nemesis nemesis : injectionOrder) {
                Injection injection = nemesis.inject(context);
                injections.add(injection);
                faultDetails.add(nemesis.name(), injection.value());
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            for (Injection injection : injections) {
                injection.heal();
            }
            throw e;
        }
        String target = injections.stream().map(Injection::target).collect(Collectors.joining(" + "));
        return new Injection(target, faultDetails, () -> {
            SequencedMap<String, Long> evidence = new LinkedHashMap<>();
            boolean allTookEffect = true;
            for (int i = injections.size() - 1; i >= 0; i--) {
                SequencedMap<String, Long> faultEvidence = injections.get(i).heal();
                allTookEffect &= faultEvidence.values().stream().anyMatch(count -> count > 0);
                evidence.putAll(faultEvidence);
            }
            return allTookEffect ? evidence : withZeroCounts(evidence);
        });
    }

    @Override
    public boolean isUnfinished() {
        return nemeses.stream().anyMatch(Nemesis::isUnfinished);
    }

    @Override
    public SequencedMap<String, Long> finish(FaultContext context) throws IOException, InterruptedException {
        SequencedMap<String, Long> evidence = new LinkedHashMap<>();
        boolean allTookEffect = true;
        for (Nemesis nemesis : nemeses) {
            SequencedMap<String, Long> faultEvidence = nemesis.finish(context);
            allTookEffect &=
                    faultEvidence.isEmpty() || faultEvidence.values().stream().anyMatch(count -> count > 0);
            evidence.putAll(faultEvidence);
        }
        return allTookEffect ? evidence : withZeroCounts(evidence);
    }

    /** Sets every counter to 0 because some fault had no effect, and keeps its real value in its name. */
    private static SequencedMap<String, Long> withZeroCounts(SequencedMap<String, Long> partialEvidence) {
        SequencedMap<String, Long> zeroedEvidence = new LinkedHashMap<>();
        partialEvidence.forEach((counter, count) ->
                zeroedEvidence.put(counter + " (" + count + ", but not every fault took effect)", 0L));
        return zeroedEvidence;
    }
}
