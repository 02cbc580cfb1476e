package io.meshkit.bench.run.sidebyside;

import java.util.Locale;

/** The node that a benchmark's client calls, as selected by {@code bench run --via}. */
public enum Via {
    /** The registry's client chooses a node for each call. Other clients call the node that led at the start. */
    DEFAULT,
    LEADER,
    FOLLOWER;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the constant with this label.
     *
     * @throws IllegalArgumentException if the label is unknown
     */
    public static Via fromLabel(String label) {
        for (Via via : values()) {
            if (via.label().equals(label)) {
                return via;
            }
        }
        throw new IllegalArgumentException("'" + label + "' is not one of default, leader, follower");
    }
}
