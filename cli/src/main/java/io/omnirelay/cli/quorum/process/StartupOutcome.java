package io.omnirelay.cli.quorum.process;

import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.quorum.process.StartupState.State;
import java.util.List;
import java.util.function.Predicate;

/**
 * The startup state of all local nodes during {@code quorum up}. It determines whether the start is complete, or
 * whether waiting longer could help.
 *
 * @param nodeStates the states of the nodes in the quorum's directory
 * @param voters the number of voters, including those on other machines
 * @param isServing whether a majority of the voters is ready
 */
public record StartupOutcome(List<StartupState> nodeStates, int voters, boolean isServing) {

    static StartupOutcome of(List<StartupState> nodeStates, QuorumView view) {
        return new StartupOutcome(nodeStates, view.voters(), view.ready());
    }

    public List<String> nodes(Predicate<StartupState> filter) {
        return nodeStates.stream().filter(filter).map(StartupState::node).toList();
    }

    /** Returns true if the quorum serves, and all its local nodes are ready. */
    public boolean isComplete() {
        return isServing
                && nodeStates.stream()
                        .allMatch(nodeState -> nodeState.state() == State.READY || nodeState.state() == State.REMOVED);
    }

    /** Returns true if waiting longer would change nothing. A node in the state {@code COMING} is still starting. */
    boolean isSettled() {
        if (isServing) {
            return nodeStates.stream().noneMatch(nodeState -> nodeState.state() == State.COMING);
        }
        // Even if the majority is lost, wait for starting nodes that do not respond yet, so that their failures are
        // reported too.
        return majorityIsLost()
                && nodeStates.stream()
                        .allMatch(nodeState -> nodeState.state() != State.COMING || nodeState.isResponding());
    }

    /** Returns true if too many nodes have failed for the rest to form a majority. */
    public boolean majorityIsLost() {
        return voters - nodeStates.stream().filter(StartupState::hasFailed).count() < majority();
    }

    public int majority() {
        return voters / 2 + 1;
    }
}
