package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ApprovalMutationResponse;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command's handler and enforces the caller's permissions around it: for the RPC, for the records that the
 * request refers to, and for those that it changes. A permission error takes precedence over every other response, so
 * that it reveals nothing about the records (docs/adr/access.md).
 *
 * <p>A fencing error means that the request's fencing token is stale. The quorum's feature level keeps members of
 * different releases deterministic during a rolling upgrade. Older releases do not check references, so below
 * {@link FeatureLevel#REFERENCES} an error passed to {@link #recordDenial} must not change the decision or the stored
 * outcome; it only redacts the response.
 */
public final class Authorization {
    private Authorization() {}

    /**
     * The result of a dry run of a mutation with the caller's permissions, for example before it is approved.
     *
     * @param error why the mutation would be rejected, or null
     * @param permissionError the error for any permission that the caller lacks, even if {@code error} is another one; or
     *     null
     */
    public record Trial(
            @Nullable ErrorDetail error, @Nullable ErrorDetail permissionError) {}

    /** Runs the handler. Returns a permission, region or fencing error instead of its reply if one applies. */
    static <Q extends Message> HandlerReply authorizeAndRun(
            CommandContext context, FencingCheck fencingCheck, CommandHandler<Q> handler, Q operation) {
        ErrorDetail rejection = checkRpcAccess(context, handler, operation);
        if (rejection != null) {
            return new HandlerReply.Rejected(rejection);
        }
        recordDenial(context, checkReferences(context, context.options()));
        boolean isStrictAccess = context.featureLevel() >= FeatureLevel.STRICT_ACCESS;
        ErrorDetail fencingError = fencingCheck.check(context.view(), context.options());
        if (fencingError != null && !isStrictAccess) {
            return new HandlerReply.Rejected(fencingError);
        }
        HandlerReply reply = runHandler(context, handler, operation);
        ErrorDetail permissionError = enforcedPermissionError(context);
        if (permissionError != null && (isStrictAccess || reply instanceof HandlerReply.Accepted)) {
            return new HandlerReply.Rejected(permissionError);
        }
        // Rejects a write to replicated records if this region does not accept writes.
        ErrorDetail regionError = context.region().checkMayServe(operation);
        rejection = regionError == null ? fencingError : regionError;
        if (rejection == null && reply instanceof HandlerReply.Accepted) {
            rejection = context.checkGuards();
        }
        // If the handler's reply is FORBIDDEN, keep it: the caller must not learn of a region or fencing error either.
        return rejection == null || isForbidden(errorOf(reply)) ? reply : new HandlerReply.Rejected(rejection);
    }

    /** Evaluates the mutation with the caller's permissions on top of the staged changes, and discards the result. */
    @SuppressWarnings("unchecked") // The handler was looked up by the mutation's type.
    public static <Q extends Message> Trial runTrial(
            CommandContext context, CommandHandler<Q> handler, Message mutation) {
        CommandContext trialContext = context.forTrial(mutation);
        trialContext.checks().beginTrial();
        ErrorDetail rejection = checkRpcAccess(trialContext, handler, mutation);
        if (rejection != null) {
            return new Trial(rejection, rejection);
        }
        ErrorDetail error = errorOf(runHandler(trialContext, handler, (Q) mutation));
        ErrorDetail permissionError = Optional.ofNullable(trialContext.checks().firstDenial())
                .orElse(isForbidden(error) ? error : trialContext.firstForbiddenChange());
        if (error == null) {
            error = permissionError == null ? trialContext.checkGuards() : trialContext.firstForbiddenChange();
        }
        return new Trial(error, permissionError);
    }

    /** Returns an error unless the caller may refer to the other records that the operation names. */
    public static @Nullable ErrorDetail checkReferences(CommandContext context, Message operation) {
        return context.authority().checkReferences(context.view(), operation, context.timeMs());
    }

    /**
     * Records a permission error. The first one becomes the response, whatever the handler replies.
     *
     * @param denial the error, which names a field if only that reference is forbidden; null has no effect
     */
    public static void recordDenial(CommandContext context, @Nullable ErrorDetail denial) {
        context.checks().recordDenial(denial);
    }

    public static boolean isForbidden(@Nullable ErrorDetail error) {
        return error != null && error.getCode().equals(ErrorCode.FORBIDDEN.name());
    }

    /**
     * Removes from the outcome what the caller may not read. Needed only below {@link FeatureLevel#REFERENCES}. A
     * denial without a field concerns the whole operation; one with a field concerns only the record that this field
     * refers to.
     */
    static CommandOutcome redact(CommandContext context, CommandHandler<?> handler, CommandOutcome outcome) {
        ErrorDetail rejection = context.checks().firstDenial();
        if (rejection == null) {
            return outcome;
        }
        if (rejection.getField().isEmpty()) {
            return outcome.hasRejection()
                    ? outcome.toBuilder().setRejection(rejection).build()
                    : Outcomes.withResultOnly(handler, outcome);
        }
        if (!rejection.getField().equals(outcome.getRejection().getField())) {
            return outcome;
        }
        // The handler rejected the same field that the caller may not read. Hide its message, but keep its error code,
        // because the reference itself is still allowed at this feature level.
        return outcome.toBuilder()
                .setRejection(
                        rejection.toBuilder().setCode(outcome.getRejection().getCode()))
                .build();
    }

    /** Returns true if a stored outcome must be authorized again before it is returned for a retry. */
    static boolean mayNeedRedaction(DecodedCommand<?> request, CommandOutcome storedOutcome, int featureLevel) {
        return featureLevel < FeatureLevel.REFERENCES
                && request.handler().allowsLimitedBindings()
                && request.validationError().isEmpty()
                && (storedOutcome.hasRejection()
                        || request.handler().responsePrototype() instanceof ApprovalMutationResponse);
    }

    /** Checks access to the RPC. A handler that does not check each record itself requires access to all records. */
    private static @Nullable ErrorDetail checkRpcAccess(
            CommandContext context, CommandHandler<?> handler, Message operation) {
        return handler.allowsLimitedBindings()
                ? context.authority().checkAccess(operation, context.timeMs())
                : context.authority().checkAccessToAllRecords(operation, context.timeMs());
    }

    /**
     * Runs the handler. A permission error for the operation's own record takes precedence over one for its references,
     * because the latter depends on that record's content.
     */
    private static <Q extends Message> HandlerReply runHandler(
            CommandContext context, CommandHandler<Q> handler, Q operation) {
        ErrorDetail referenceError = checkReferences(context, operation);
        HandlerReply reply = handler.decide(context, operation);
        if (!isForbidden(errorOf(reply))) {
            recordDenial(context, referenceError);
        }
        return reply;
    }

    private static @Nullable ErrorDetail enforcedPermissionError(CommandContext context) {
        ErrorDetail rejection = context.checks().firstDenial();
        return rejection != null && context.featureLevel() >= FeatureLevel.REFERENCES
                ? rejection
                : context.firstForbiddenChange();
    }

    private static @Nullable ErrorDetail errorOf(HandlerReply reply) {
        return reply instanceof HandlerReply.Rejected(ErrorDetail error) ? error : null;
    }

    /** Checks the fencing token in a command's options, whatever its RPC. */
    @FunctionalInterface
    public interface FencingCheck {
        /** Returns an error if a command with these options must be rejected, otherwise null. */
        @Nullable
        ErrorDetail check(StoreView view, MutationOptions options);
    }
}
