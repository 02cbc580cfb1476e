package io.meshkit.domain.records;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.UpkeepResponse;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A generic handler for internal maintenance commands, which the Raft leader proposes itself, for example to move
 * shards. It is built from two functions, and its response carries no record.
 *
 * @param checks validates the request without reading the state
 * @param effect adds the changes to the context and returns null, or returns the error that rejects the command
 */
public record UpkeepHandler<Q extends Message>(
        Q requestPrototype, BiConsumer<Q, Check> checks, BiFunction<CommandContext, Q, @Nullable ErrorDetail> effect)
        implements CommandHandler<Q> {
    /** Returns a handler that accepts every valid request. */
    public static <Q extends Message> UpkeepHandler<Q> accepting(
            Q requestPrototype, BiConsumer<Q, Check> checks, BiConsumer<CommandContext, Q> effect) {
        return new UpkeepHandler<>(requestPrototype, checks, (context, request) -> {
            effect.accept(context, request);
            return null;
        });
    }

    @Override
    public Message responsePrototype() {
        return UpkeepResponse.getDefaultInstance();
    }

    @Override
    public void check(Q request, Check check) {
        checks.accept(request, check);
    }

    @Override
    public HandlerReply decide(CommandContext context, Q request) {
        ErrorDetail refusal = effect.apply(context, request);
        // The response has no etag, and reports the current revision.
        return refusal == null
                ? HandlerReply.Accepted.atCurrentRevision(UpkeepResponse.newBuilder(), context)
                : new HandlerReply.Rejected(refusal);
    }
}
