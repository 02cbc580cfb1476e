package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.members.MemberPoll;
import io.omnirelay.cli.ops.members.QuorumView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Waits until each member of the region has removed purged content from its own files, and shows which have.
 *
 * @param revision the revision of the purge
 */
record PurgeProgress(MeshCommand mesh, Session session, long revision) {
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);
    private static final String FINISHED = "finished";
    private static final String WORKING = "not finished";

    /** @throws RegistryException PRECONDITION_FAILED if a member is down, or has not finished in time */
    void await(Duration timeout) {
        Map<String, String> states = new TreeMap<>();
        try (MemberPoll poll = new MemberPoll(session.client(), session::connect, List.of())) {
            new Poller(mesh.streams(), timeout).await(() -> {
                QuorumView view = poll.poll(POLL_TIMEOUT);
                states.clear();
                view.nodes().forEach(node -> states.put(node.node(), describe(node.status())));
                String working = namesOf(states, WORKING::equals);
                // A member that is down may stay so, and the others do not wait for it.
                return working.isEmpty() && states.containsValue(FINISHED)
                        ? Optional.empty()
                        : Optional.of(new Poller.UnmetCondition("rewriting the files of " + working, working));
            });
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.PRECONDITION_FAILED) {
                throw e;
            }
        }
        states.forEach((node, state) -> mesh.streams().err().println(node + ": " + state));
        String unfinished = namesOf(states, state -> !state.equals(FINISHED));
        if (!unfinished.isEmpty()) {
            throw RegistryException.precondition(
                    "the purge is recorded, but the files of " + unfinished + " may still have the content",
                    "Each member finishes it by itself, if it runs and has room for a copy of its largest table. Until then, it has purging: true in the output of: omnirelay quorum status --json");
        }
    }

    private String describe(@Nullable GetQuorumStatusResponse status) {
        if (status == null) {
            return "no answer";
        }
        return status.getRevision() >= revision && !status.getPurging() ? FINISHED : WORKING;
    }

    private static String namesOf(Map<String, String> states, Predicate<String> condition) {
        return states.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }
}
