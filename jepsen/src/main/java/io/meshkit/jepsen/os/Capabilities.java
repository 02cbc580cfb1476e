package io.meshkit.jepsen.os;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records which of the operating system features that fault injection needs are available on this machine, as detected
 * by {@link CapabilityProbe}.
 *
 * @param missing the reason for each missing capability; all others are available
 */
public record Capabilities(Map<Capability, String> missing) {
    public Capabilities {
        Map<Capability, String> sorted = new EnumMap<>(Capability.class);
        sorted.putAll(missing);
        missing = sorted;
    }

    /** Returns the reason for the first missing capability among these, or null if all are available. */
    public @Nullable String firstMissingReason(Set<Capability> requiredCapabilities) {
        for (Capability capability : requiredCapabilities) {
            String reason = missing.get(capability);
            if (reason != null) {
                return capability.id() + ": " + reason;
            }
        }
        return null;
    }

    /** Formats a table with one line per capability. */
    public String toTable() {
        StringBuilder table = new StringBuilder();
        for (Capability capability : Capability.values()) {
            String reason = missing.get(capability);
            table.append(String.format(
                    java.util.Locale.ROOT,
                    "  %-11s %-4s %s%n",
                    capability.id(),
                    reason == null ? "yes" : "no",
                    reason == null ? capability.description() : reason));
        }
        return table.toString();
    }
}
