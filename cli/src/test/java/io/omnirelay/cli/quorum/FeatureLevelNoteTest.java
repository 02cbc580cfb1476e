package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureLevelNoteTest {
    private static final NodeStatus SILENT = new NodeStatus("node-9", true, null, null);

    /** A member of the first release says neither. */
    private static NodeStatus node(String id, int level, int known) {
        return new NodeStatus(
                id,
                true,
                GetQuorumStatusResponse.newBuilder()
                        .setNode(id)
                        .setFeatureLevel(level)
                        .setFeatureLevelMax(known)
                        .addMembers(QuorumMember.newBuilder().setNode("node-1"))
                        .addMembers(QuorumMember.newBuilder().setNode("node-2"))
                        .build(),
                null);
    }

    private static String note(NodeStatus... nodes) {
        return FeatureLevelNote.build(new QuorumView(Stream.of(nodes).toList(), Set.of()))
                .orElse("");
    }

    @Test
    void note_saysHowFarTheUpgradeIs() {
        assertThat(note(SILENT)).isEmpty();
        assertThat(note(node("node-1", 0, 0), SILENT)).isEqualTo("feature level 1");
        assertThat(note(node("node-1", 2, 2), node("node-2", 2, 2))).isEqualTo("feature level 2");
        assertThat(note(node("node-1", 1, 2), node("node-2", 0, 0)))
                .isEqualTo("feature level 1: not upgraded yet: node-2");
        assertThat(note(node("node-1", 1, 2), node("node-2", 1, 2))).endsWith("omnirelay quorum upgrade finalize");
    }

    @Test
    void memberThatHasNotResponded_preventsTheAdviceToFinalize() {
        assertThat(note(node("node-1", 1, 2))).isEqualTo("feature level 1: upgraded: node-1; version unknown: node-2");
    }
}
