package io.meshkit.server.quorum.proposals;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.api.Peers;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.v1.CommandOutcome;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class LeaderProposalsTest {
    private static final long DEADLINE_MS = 30_000;

    /** This is longer than the deadline, so some of it always remains. */
    private static final long LINGER_MS = 600_000;

    private final FakeReplica replica = new FakeReplica();
    private final FakeLeader leader = new FakeLeader();
    private final LeaderProposals proposals = new LeaderProposals(
            replica,
            leader,
            new LeaderRetry(replica, new LeaderEvents(replica), () -> 500),
            new LeaderLog(replica, new DiskGate("node-1", () -> 1_000, new Counter()), () -> {}));

    @Test
    void leader_letsACommandLingerOnlyOnRequest() {
        proposals.submit(Peers.register("p1"), Deadline.inMs(DEADLINE_MS), LINGER_MS);
        assertThat(replica.lastLingerMs).isBetween(1L, LINGER_MS);

        proposals.submit(Peers.register("p2"), Deadline.inMs(DEADLINE_MS));
        assertThat(replica.lastLingerMs).isZero();
    }

    @Test
    void follower_forwardsTheLingerTime() throws Exception {
        replica.elect(Optional.of(FakeReplica.OTHER));
        try (ExecutorService caller = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<CommandOutcome> outcome =
                    caller.submit(() -> proposals.submit(Peers.register("p1"), Deadline.inMs(DEADLINE_MS), LINGER_MS));
            FakeLeader.Forwarded call = leader.forwarded(0);
            call.answer().complete(replica.apply(call.command()));

            assertThat(outcome.get().hasRejection()).isFalse();
            assertThat(call.lingerMs()).isBetween(1L, LINGER_MS);
        }
    }
}
