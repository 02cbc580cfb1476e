package io.meshkit.bench.systems;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** An enum constant that options and reports name in lower case and with hyphens, such as {@code read-local}. */
public interface Labeled {
    String name();

    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * Returns the constant with this label.
     *
     * @throws IllegalArgumentException if the label is unknown
     */
    static <T extends Labeled> T parse(T[] constants, String label) {
        for (T constant : constants) {
            if (constant.label().equals(label)) {
                return constant;
            }
        }
        throw new IllegalArgumentException("'" + label + "' is not one of "
                + Arrays.stream(constants).map(Labeled::label).collect(Collectors.joining(", ")));
    }
}
