package io.meshkit.jepsen.nemesis;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Factory methods for the fault injectors of the Jepsen-style tests. They create an {@link Injection} (an active
 * fault), and the evidence that healing it returns: named counters that prove that the fault had an effect.
 */
final class Evidence {
    private Evidence() {}

    /** Ends a fault and returns the evidence of its effect. */
    @FunctionalInterface
    interface Healer {
        SequencedMap<String, Long> heal() throws IOException, InterruptedException;
    }

    static Injection injection(String target, Healer healer) {
        return injection(target, new JsonPrimitive(target), healer);
    }

    /**
     * Creates an injection.
     *
     * @param target describes what the fault affects, for reports
     * @param value the same as JSON, for the test's recorded history of events
     */
    static Injection injection(String target, JsonElement value, Healer healer) {
        return new Injection() {
            @Override
            public String target() {
                return target;
            }

            @Override
            public JsonElement value() {
                return value;
            }

            @Override
            public SequencedMap<String, Long> heal() throws IOException, InterruptedException {
                return healer.heal();
            }
        };
    }

    /** Returns the evidence of a fault that did not take effect. */
    static SequencedMap<String, Long> noEffect(String reason) {
        return of(reason, 0);
    }

    /** Returns evidence with one counter, to which the caller may add more. */
    static SequencedMap<String, Long> of(String counter, long count) {
        SequencedMap<String, Long> evidence = new LinkedHashMap<>();
        evidence.put(counter, count);
        return evidence;
    }
}
