package io.meshkit.domain.time;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.LogTime;
import io.meshkit.domain.kernel.Restoration;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.RewindLogTimeRequest;
import io.meshkit.v1.UpkeepResponse;

/**
 * Handles the command with which an administrator repairs log time, the state machine's clock, after a leader with a
 * wrong clock has pushed it into the future. It moves log time back. From the feature level (cluster-wide version)
 * DEADLINES on, it also starts correcting the stored deadlines, which were computed from the wrong time.
 */
public final class RewindHandler extends AbstractCommandHandler<RewindLogTimeRequest> {
    public RewindHandler() {
        super(RewindLogTimeRequest.getDefaultInstance(), UpkeepResponse.getDefaultInstance());
    }

    /**
     * Returns true, because a restore of a backup could otherwise never finish: it waits for log time to advance, and
     * log time stands still while it is ahead of the real time. Below the feature level DEADLINES, {@link #decide}
     * still rejects the command during a restore.
     */
    @Override
    public boolean worksDuringRestore() {
        return true;
    }

    @Override
    public void check(RewindLogTimeRequest request, Check check) {
        check.that(request.getTimeMs() > 0, () -> Errors.notPositive("timeMs", request.getTimeMs()));
    }

    @Override
    public HandlerReply decide(CommandContext context, RewindLogTimeRequest request) {
        boolean correctsDeadlines = context.featureLevel() >= FeatureLevel.DEADLINES;
        ErrorDetail restoreInProgressError =
                Restoration.checkNotRestoring(context.restoration().restoreProgress());
        if (restoreInProgressError != null && !correctsDeadlines) {
            return new HandlerReply.Rejected(restoreInProgressError);
        }
        long aheadMs = context.timeMs() - request.getTimeMs();
        LogTime.rewind(context, request.getTimeMs());
        if (correctsDeadlines && aheadMs > 0) {
            DeadlineCorrector.correctMetaRows(context, aheadMs);
        }
        // No record changes, so the reply has no etag and reports the current revision.
        return HandlerReply.Accepted.atCurrentRevision(UpkeepResponse.newBuilder(), context);
    }
}
