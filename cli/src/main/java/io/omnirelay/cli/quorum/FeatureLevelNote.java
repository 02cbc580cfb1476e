package io.omnirelay.cli.quorum;

import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.omnirelay.cli.ops.members.QuorumView;
import io.omnirelay.cli.ops.members.QuorumView.NodeStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Builds the line of {@code quorum status} about a rolling upgrade. The line shows the quorum's feature level (like
 * etcd's cluster version, it determines the features in use), and says whether all members support a higher level, so
 * that the upgrade can be finalized.
 */
final class FeatureLevelNote {
    private FeatureLevelNote() {}

    /** Returns the line, or empty if no node responded. */
    static Optional<String> build(QuorumView view) {
        List<GetQuorumStatusResponse> responses = view.nodes().stream()
                .map(NodeStatus::status)
                .filter(Objects::nonNull)
                .toList();
        if (responses.isEmpty()) {
            return Optional.empty();
        }
        int level = Math.max(
                1,
                responses.stream()
                        .mapToInt(GetQuorumStatusResponse::getFeatureLevel)
                        .max()
                        .getAsInt());
        List<GetQuorumStatusResponse> nodesWithoutHigherLevel = responses.stream()
                .filter(response -> response.getFeatureLevelMax() <= level)
                .toList();
        String text = "feature level " + level;
        if (nodesWithoutHigherLevel.size() == responses.size()) {
            return Optional.of(text);
        }
        if (!nodesWithoutHigherLevel.isEmpty()) {
            return Optional.of(text + ": not upgraded yet: " + names(nodesWithoutHigherLevel));
        }
        String unknownMembers = view.members().stream()
                .map(QuorumMember::getNode)
                .filter(member -> responses.stream()
                        .noneMatch(response -> response.getNode().equals(member)))
                .collect(Collectors.joining(", "));
        if (!unknownMembers.isEmpty()) {
            return Optional.of(text + ": upgraded: " + names(responses) + "; version unknown: " + unknownMembers);
        }
        return Optional.of(text + ": every member supports a higher level. Once no rollback is needed:"
                + " omnirelay quorum upgrade finalize");
    }

    private static String names(List<GetQuorumStatusResponse> responses) {
        return responses.stream().map(GetQuorumStatusResponse::getNode).collect(Collectors.joining(", "));
    }
}
