package io.meshkit.domain.replication;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PreflightCheck;
import io.meshkit.v1.ReplicationMutationResponse;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The generic handler of a command that manages cross-region replication, built from a validation function and an
 * effect. It skips the usual check that only the primary region may write, because each effect checks the role itself.
 * The response contains the current replication record.
 */
record ReplicationCommandHandler<Q extends Message>(Q requestPrototype, BiConsumer<Q, Check> checks, Effect<Q> effect)
        implements CommandHandler<Q> {
    interface Effect<Q> {
        /** Adds the changes to the context and returns null, or returns the error that rejects the command. */
        @Nullable
        ErrorDetail apply(CommandContext context, Q request);
    }

    static <Q extends Message> ReplicationCommandHandler<Q> withoutValidation(Q request, Effect<Q> effect) {
        return new ReplicationCommandHandler<>(request, (ignoredRequest, check) -> {}, effect);
    }

    @Override
    public Message responsePrototype() {
        return ReplicationMutationResponse.getDefaultInstance();
    }

    @Override
    public void check(Q request, Check check) {
        checks.accept(request, check);
    }

    @Override
    public HandlerReply decide(CommandContext context, Q request) {
        context.region().skipRoleCheck();
        ErrorDetail error = checkEtag(context);
        error = error == null ? effect.apply(context, request) : error;
        return error == null ? accepted(context, List.of()) : new HandlerReply.Rejected(error);
    }

    /** Returns an error if the replication record fails the request's etag preconditions, otherwise null. */
    static @Nullable ErrorDetail checkEtag(CommandContext context) {
        return context.caller().isSystem() || !context.region().isReplicated()
                ? null
                : Etags.mismatchError(
                        ReplicationKind.REPLICATION.ref(),
                        Topology.of(context.view()).record().getMeta(),
                        context.options());
    }

    /** Returns a successful reply at the current revision. Internal commands get no replication record or etag. */
    static HandlerReply accepted(CommandContext context, List<PreflightCheck> checks) {
        ReplicationMutationResponse.Builder response =
                ReplicationMutationResponse.newBuilder().addAllChecks(checks);
        String etag = "";
        if (!context.caller().isSystem() && context.region().isReplicated()) {
            response.setReplication(Topology.of(context.view()).record());
            etag = Etags.etagOf(response.getReplication().getMeta());
        }
        return new HandlerReply.Accepted(response, etag, context.nextRevision() - 1);
    }

    /** Returns an error unless this quorum is the primary region and accepts writes, otherwise null. */
    static @Nullable ErrorDetail checkPrimary(CommandContext context) {
        return context.region().isReplicated() ? context.region().checkMayWrite() : RegionStates.notReplicated();
    }
}
