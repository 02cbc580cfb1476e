package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ReadInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeHashesTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    private long calls;

    private static CompletableFuture<GetStateHashResponse> hash(long revision, String content) {
        return CompletableFuture.completedFuture(GetStateHashResponse.newBuilder()
                .setReadInfo(ReadInfo.newBuilder().setRevision(revision))
                .setContentHash(content)
                .build());
    }

    @Test
    void writesBetweenTheAnswers_doNotHideADivergence() {
        NodeHashes hashes =
                NodeHashes.fetch(NODES, node -> hash(Math.min(++calls, 7), node.equals("c") ? "bad" : "good"));

        assertThat(hashes.diverged()).isTrue();
    }

    @Test
    void writesThatNeverPause_leaveTheNodesUncompared() {
        NodeHashes hashes = NodeHashes.fetch(NODES, node -> hash(++calls, node));

        assertThat(hashes.atSameRevision()).isFalse();
        assertThat(hashes.diverged()).isFalse();
    }

    @Test
    void nodeIsDown_theOthersAreCompared() {
        RegistryException down = RegistryException.of(ErrorCode.NO_QUORUM, "connection refused", "");

        NodeHashes hashes = NodeHashes.fetch(
                NODES,
                node -> node.equals("a") ? CompletableFuture.failedFuture(down) : hash(Math.min(++calls, 3), node));

        assertThat(hashes.failures()).containsExactly(down);
        assertThat(hashes.diverged()).isTrue();
    }
}
