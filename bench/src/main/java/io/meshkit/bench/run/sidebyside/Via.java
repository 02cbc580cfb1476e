package io.meshkit.bench.run.sidebyside;

import io.meshkit.bench.systems.Labeled;

/** The node that a benchmark's client calls, as selected by {@code bench run --via}. */
public enum Via implements Labeled {
    /** The registry's client chooses a node for each call. Other clients call the node that led at the start. */
    DEFAULT,
    LEADER,
    FOLLOWER
}
