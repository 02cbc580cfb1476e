package io.omnirelay.cli.quorum.process;

/**
 * The state of a node that {@code quorum up} has to start.
 *
 * @param answers whether it responds, ready or not
 * @param why     why it is not ready, as lines for people; for a starting node, what it reported last
 */
public record StartupState(String node, State state, boolean answers, String why) {
    public enum State {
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

    public boolean failed() {
        return state == State.ENDED || state == State.PORTS_TAKEN;
    }

    public boolean runs() {
        return state == State.READY || state == State.COMING;
    }
}
