package io.meshkit.domain.rebalance.policy;

import java.util.List;

/** The keys of a policy's {@code scorer_weights}, one for each criterion by which the balancer rates a node. */
public final class ScorerIds {
    public static final String HEALTH = "health";
    public static final String LOAD = "load";
    public static final String LOCALITY = "locality";
    public static final String PLACEMENT = "placement";
    public static final String PREFERENCE = "preference";

    static final List<String> ALL = List.of(HEALTH, LOAD, LOCALITY, PLACEMENT, PREFERENCE);

    private ScorerIds() {}
}
