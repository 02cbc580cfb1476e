package io.omnirelay.cli.quorum;

/**
 * The state of a node that {@code quorum up} has to start.
 *
 * @param answers whether it responds, ready or not
 * @param why     why it is not ready, as lines for people; for a starting node, what it reported last
 */
record StartupState(String node, State state, boolean answers, String why) {
    enum State {
        READY,
        /** Its process runs: it is starting, waiting for others or fetching missing data. */
        COMING,
        ENDED,
        /** Time ran out before its first start had done anything, and it was stopped again. */
        NOT_BEGUN,
        /** Another program uses its ports, so it was not started. */
        PORTS_TAKEN,
        /** Removed from the quorum: neither started nor waited for. */
        REMOVED
    }

    boolean failed() {
        return state == State.ENDED || state == State.PORTS_TAKEN;
    }

    boolean runs() {
        return state == State.READY || state == State.COMING;
    }
}
