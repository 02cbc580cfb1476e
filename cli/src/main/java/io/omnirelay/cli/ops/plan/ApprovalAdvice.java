package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.meshkit.api.internal.Quantities;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ReleaseConfigRequest;
import io.omnirelay.cli.output.ShellWord;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Says how to get a change from a file approved, because {@code apply} and {@code import} cannot request an approval. */
final class ApprovalAdvice {
    private ApprovalAdvice() {}

    /** Returns the error with that advice, if the change's requests lack an approval. */
    static ErrorDetail addTo(ErrorDetail error, List<Message> requests) {
        if (!error.getField().equals("options.approvalId")) {
            return error;
        }
        String advice = !requests.isEmpty() && requests.getLast() instanceof ReleaseConfigRequest release
                ? "; to release it by the file's plan, save its content as FILE"
                        + (release.hasText() && !release.getText().getContent().endsWith("\n")
                                ? " without a final newline"
                                : "")
                        + ", and run: " + commandOf(release)
                : "; use the record's own command with --request-approval";
        return error.toBuilder()
                .setMessage(error.getMessage() + advice)
                .setHint("A file cannot request an approval. Apply it again after the approved change.")
                .build();
    }

    private static String commandOf(ReleaseConfigRequest release) {
        ConfigReleasePlan plan = release.getPlan();
        StringBuilder command =
                new StringBuilder("omnirelay mesh config release " + ShellWord.quote(release.getName()) + " -f FILE");
        plan.getInstancesList().forEach(name -> command.append(" --instance ").append(ShellWord.quote(name)));
        new TreeMap<>(plan.getLabelsMap())
                .forEach((key, value) ->
                        command.append(" --instance-label ").append(ShellWord.quote(key + "=" + value)));
        if (plan.getPercentagesCount() > 0) {
            command.append(" --steps ")
                    .append(plan.getPercentagesList().stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(",")));
        }
        if (plan.hasWait()) {
            command.append(" --wait ").append(format(plan.getWait()));
        }
        if (plan.hasProgressDeadline()) {
            command.append(" --progress-deadline ").append(format(plan.getProgressDeadline()));
        }
        return command + " --request-approval";
    }

    private static String format(Duration time) {
        return Quantities.formatMs(Durations.toMillis(time)).replace(" ", "");
    }
}
