package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import java.util.Optional;

/**
 * A command of the log, with its handler.
 *
 * @param operation the RPC's request message
 * @param tag the field number of the operation in the command
 * @param suppliedPayloadHash the hash by which a retry is recognized; empty if the command has none
 */
public record DecodedCommand<Q extends Message>(
        CommandHandler<Q> handler,
        Q operation,
        int tag,
        ByteString suppliedPayloadHash,
        Caller caller,
        Optional<ErrorDetail> validationError) {
    ByteString payloadHash() {
        return suppliedPayloadHash.isEmpty() ? Dedupe.payloadHash(handler, tag, operation) : suppliedPayloadHash;
    }

    /** Returns the hash of the request without its preconditions, or nothing if it has none. */
    ByteString unconditionalHash() {
        MutationOptions options = Requests.options(operation);
        return Etags.hasPrecondition(options)
                ? Dedupe.payloadHash(handler, tag, Requests.withOptions(operation, Etags.withoutPreconditions(options)))
                : ByteString.EMPTY;
    }
}
