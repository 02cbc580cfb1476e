package io.meshkit.jepsen.nemesis;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Creates the evidence that healing an {@link Injection} returns: named counters that prove that the fault had an
 * effect.
 */
final class Evidence {
    private Evidence() {}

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
