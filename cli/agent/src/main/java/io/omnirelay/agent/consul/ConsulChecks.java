package io.omnirelay.agent.consul;

import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the old Consul agent last said about one local instance. While that agent answers, its results count, and ours
 * are only compared with them. Not thread-safe.
 */
final class ConsulChecks {
    private static final int GAPS_MAX = 8;

    /** An instance is missing for a moment while Consul reloads its files. */
    private static final int MISSES_MAX = 2;

    private static final Check REMOVED = new Check(
            "_consul_registration",
            "Registration in Consul",
            "",
            "",
            CatalogInstance.CRITICAL,
            "The instance was deregistered only in Consul."
                    + " Deregister it from this agent too, or register it again.",
            false);

    /** Null if Consul has never had the instance. */
    private @Nullable List<Check> checks;

    private boolean current;
    private int misses;

    /** Takes the checks of the instance and of its node, or null if Consul does not have the instance. */
    void update(@Nullable List<Check> latest) {
        if (latest != null) {
            checks = latest.stream().filter(check -> !check.isMaintenance()).toList();
        }
        current = checks != null;
        misses = latest == null ? Math.min(misses + 1, MISSES_MAX) : 0;
    }

    /** Returns what {@link #restore} needs after a restart, or empty if Consul has never had the instance. */
    Optional<List<Check>> last() {
        return Optional.ofNullable(checks).map(known -> misses == MISSES_MAX ? List.of(REMOVED) : known);
    }

    /** Resumes with saved results. The instance may have been removed meanwhile, so the first miss counts. */
    void restore(List<Check> saved) {
        boolean wasRemoved = saved.stream().anyMatch(check -> check.id().equals(REMOVED.id()));
        checks = wasRemoved ? List.of() : saved;
        misses = wasRemoved ? MISSES_MAX : MISSES_MAX - 1;
    }

    /** Lets our own results count. The checks that only Consul runs keep their last results. */
    void markStale() {
        current = false;
    }

    /** Returns the instance as its callers should see it. */
    CatalogInstance applyTo(CatalogInstance own) {
        if (checks == null) {
            return own;
        }
        Map<String, Check> merged = new TreeMap<>();
        own.checks().forEach(check -> merged.put(check.id(), check));
        List<String> gaps = new ArrayList<>();
        if (misses == MISSES_MAX) {
            merged.put(REMOVED.id(), REMOVED);
            gaps.add(REMOVED.output());
        }
        for (Check consuls : checks) {
            Check ours = merged.get(consuls.id());
            String subject = (consuls.ofNode() ? "The node's check " : "The check ") + consuls.id();
            if (ours == null || !(consuls.type().isEmpty() || ours.isTtl() == consuls.isTtl())) {
                merged.put(consuls.id(), consuls);
                gaps.add(subject + " runs only in Consul. "
                        + (consuls.type().matches("script|docker|os_service")
                                ? "The agent runs no " + consuls.type() + " checks, so replace it with a TTL check."
                                : "Send its definition to /v1/agent/check/register on its host."));
            } else if (current && ours.hasExpired() && !consuls.status().equals(CatalogInstance.CRITICAL)) {
                merged.put(consuls.id(), consuls);
                gaps.add(subject + " receives its TTL updates only in Consul."
                        + " Configure the application to send them to this agent's port.");
            } else if (current && !ours.isTtl() && !ours.status().equals(consuls.status())) {
                merged.put(consuls.id(), consuls);
                gaps.add(subject + " is " + consuls.status() + " in Consul, but " + ours.status()
                        + " in the agent. For the agent's result, see /v1/agent/checks on its host.");
            }
        }
        return new CatalogInstance(
                own.node(),
                own.service(),
                List.copyOf(merged.values()),
                current ? Origin.ATTACHED_AGENT : Origin.AGENT,
                gaps.stream().limit(GAPS_MAX).toList());
    }
}
