package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.SequencedMap;

/**
 * A fault that has been injected into a test cluster and not yet healed. Used only on the runner's fault thread.
 *
 * @param target describes what the fault affects, for reports
 * @param value the same as JSON, for the test's recorded history of events
 */
public record Injection(String target, JsonElement value, Healer healer) {
    /** Ends a fault and returns the evidence of its effect. */
    @FunctionalInterface
    public interface Healer {
        SequencedMap<String, Long> heal() throws IOException, InterruptedException;
    }

    Injection(String target, Healer healer) {
        this(target, new JsonPrimitive(target), healer);
    }

    /**
     * Ends the fault and repairs lasting damage, for example by restarting a killed process.
     *
     * @return named counters that prove that the fault had an effect; it had none if all are zero
     */
    public SequencedMap<String, Long> heal() throws IOException, InterruptedException {
        return healer.heal();
    }
}
