package io.meshkit.server.quorum.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.raft.FollowerProgress;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RaftReconnectTest {
    private static final NodeId THIRD = new NodeId("node-3");

    private final FakeReplica replica = new FakeReplica();
    private final List<NodeId> disconnected = new ArrayList<>();
    private final RaftReconnect reconnect = new RaftReconnect(replica, disconnected::add);

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void leader_leavesTheStreamsToWhomRaftHears() {
        replica.followers =
                List.of(new FollowerProgress(FakeReplica.OTHER, 7, 400), new FollowerProgress(THIRD, 7, 3_100));

        reconnect.accept(FakeReplica.OTHER);
        assertThat(disconnected).isEmpty();

        reconnect.accept(THIRD);
        assertThat(disconnected).containsExactly(THIRD);
    }

    @Test
    void nonLeader_hasNothingToLose() {
        replica.elect(Optional.of(FakeReplica.OTHER));
        reconnect.accept(THIRD);
        replica.elect(Optional.empty());
        reconnect.accept(FakeReplica.OTHER);

        assertThat(disconnected).containsExactly(THIRD, FakeReplica.OTHER);
    }
}
