package io.meshkit.probes;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.ProbeSpec;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * Provides typed access to the string parameters of a health probe's spec, for the code that creates the probe. It
 * remembers which keys were read, so that unknown ones can be rejected. An invalid parameter causes an
 * {@link IllegalArgumentException}.
 */
public final class ProbeParams {
    private final ProbeSpec spec;
    private final Set<String> keysRead = new TreeSet<>();

    ProbeParams(ProbeSpec spec) {
        this.spec = spec;
    }

    public String text(String key, String defaultValue) {
        keysRead.add(key);
        return spec.getParamsOrDefault(key, defaultValue);
    }

    public String required(String key) {
        String value = text(key, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException("params." + key + " is missing");
        }
        return value;
    }

    public int number(String key, int defaultValue) {
        String value = text(key, Integer.toString(defaultValue));
        if (!value.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException("params." + key + " must be a whole number");
        }
        return Integer.parseInt(value);
    }

    public Duration timeout() {
        return Duration.ofNanos(Durations.toNanos(spec.getTimeout()));
    }

    void rejectUnknownKeys() {
        for (String key : spec.getParamsMap().keySet()) {
            if (!keysRead.contains(key)) {
                throw new IllegalArgumentException(
                        "params." + key + " is unknown; the kind " + spec.getKind() + " accepts " + keysRead);
            }
        }
    }
}
