package io.omnirelay.cli.mesh.policies;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ApprovalReview;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigPurge;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.RecordChange;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.config.PurgePreview;
import io.omnirelay.cli.ops.plan.Difference;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Visible;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats an approval request for its approver, with its changes as {@code mesh diff} prints them. */
final class ReviewText {
    private ReviewText() {}

    /** @param versions returns the history of a document */
    static String of(ApprovalReview review, Function<String, List<ConfigVersion>> versions) {
        Approval approval = review.getApproval();
        StringBuilder text = new StringBuilder();
        line(
                text,
                "approval",
                approval.getId() + ", " + approval.getVerb() + " by "
                        + Texts.actor(approval.getRequester(), approval.getRequesterName()));
        line(text, "reason", review.getReason());
        line(text, "ticket", review.getChangeTicket());
        line(
                text,
                "approved by",
                approval.getApprovedByList().stream()
                        .map(vote -> Texts.actor(vote.getPrincipal(), vote.getName()))
                        .collect(Collectors.joining(", ")));
        line(text, "approvals missing", Integer.toString(review.getApprovalsMissing()));
        line(text, "expires", Names.format(approval.getExpiresAt()));
        line(text, "you may approve", review.getMayApprove() ? "yes" : "no");
        line(text, "problem", review.getProblem().getMessage());
        // The registry sends this instead of changes that the caller may not read, or that are very large.
        line(text, "mutation", approval.getMutation());
        for (RecordChange change : review.getChangesList()) {
            if (change.getAfter().hasConfigPurge()) {
                appendPurge(text, change, versions.apply(change.getName()));
            } else {
                appendChange(text, change);
            }
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String label, String value) {
        if (!value.isEmpty()) {
            text.append(label).append(": ").append(Visible.escapeLine(value)).append('\n');
        }
    }

    private static void appendPurge(StringBuilder text, RecordChange change, List<ConfigVersion> versions) {
        ConfigPurge purge = change.getAfter().getConfigPurge();
        line(text, "purge of config", purge.getName());
        text.append(PurgePreview.ofListed(purge, versions))
                .append(PurgePreview.ofUnlisted(change.getBefore().getConfigPurge(), purge, versions));
    }

    private static void appendChange(StringBuilder text, RecordChange change) {
        text.append(!change.hasBefore() ? "+ " : change.hasAfter() ? "~ " : "- ")
                .append(change.getKind().replace('_', ' ') + " " + Visible.escapeLine(change.getName()) + "\n");
        Message none = RecordKinds.unwrap(change.hasBefore() ? change.getBefore() : change.getAfter())
                .getDefaultInstanceForType();
        Message before = change.hasBefore() ? RecordKinds.unwrap(change.getBefore()) : none;
        Message after = change.hasAfter() ? RecordKinds.unwrap(change.getAfter()) : none;
        if (before instanceof ConfigDocument old && after instanceof ConfigDocument document) {
            // A candidate is compared with the version that it would replace.
            before = ConfigReleases.current(old);
            after = ConfigReleases.isRunning(document.getRelease())
                    ? ConfigReleases.candidate(document).toBuilder()
                            .setRelease(
                                    ConfigRelease.newBuilder().setPlan(ConfigReleases.planOf(document.getRelease())))
                            .build()
                    : ConfigReleases.current(document);
        }
        Difference.between(RecordAdapter.withoutHeader(before), RecordAdapter.withoutHeader(after))
                .forEach(difference -> text.append(difference.toText()));
    }
}
