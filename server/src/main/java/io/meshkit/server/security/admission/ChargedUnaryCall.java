package io.meshkit.server.security.admission;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.omnirelay.transport.GrpcErrors;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a unary call and charges its response to the call's admission {@link Permit} until the client has received it.
 * If the caller already has too many unsent response bytes, the response is replaced by a retryable error.
 */
final class ChargedUnaryCall<Q, R> extends ChargedCall<Q, R> {
    /** Responses up to this size are charged in advance, and are therefore never refused. */
    static final int SMALL_BYTES = 2 << 10;

    /**
     * After a response of this size, the caller's next calls of the same RPC must queue with the expensive list reads.
     */
    static final int LARGE_BYTES = 64 << 10;

    private @Nullable RegistryException refusal;

    ChargedUnaryCall(ServerCall<Q, R> call, Permit permit, StalledStreams stalledStreams) {
        super(call, permit, stalledStreams);
    }

    @Override
    int prepaidBytes() {
        return SMALL_BYTES;
    }

    @Override
    public void sendMessage(R response) {
        Resource exhaustedResource = charge(response);
        if (exhaustedResource == null) {
            super.sendMessage(response);
        } else {
            refusal = isMutation()
                    ? responseDropped(permit.refusal(exhaustedResource))
                    : permit.refusal(exhaustedResource);
        }
    }

    /** Charges the response. Returns null on success, or else the resource that has no room for it. */
    private @Nullable Resource charge(R response) {
        long bytes = sizeOf(response);
        boolean isLarge = bytes >= LARGE_BYTES;
        if (isLarge) {
            permit.recordLargeResponse();
            if (permit.kind == CallKind.LIST
                    && !permit.tryCharge(Resource.LIST_RESPONSES, MessageSizes.encoded(response))) {
                return Resource.LIST_RESPONSES;
            }
        }
        if (bytes <= SMALL_BYTES || permit.tryCharge(Resource.RESPONSES, bytes)) {
            return null;
        }
        // Free some budget by closing streams whose clients have stopped reading.
        stalledStreams.closeStalled();
        // Small responses, and those of applied mutations, may fall back to the general memory budget.
        return (!isLarge || isMutation()) && permit.tryCharge(Resource.MEMORY, bytes) ? null : Resource.RESPONSES;
    }

    private boolean isMutation() {
        return getMethodDescriptor().getRequestMarshaller() instanceof PrototypeMarshaller<Q> marshaller
                && marshaller.getMessagePrototype() instanceof Message request
                && Commands.isMutation(request.getDescriptorForType());
    }

    @Override
    public void close(Status status, Metadata trailers) {
        // Refund before closing, so that the caller's next call is not rejected because of this one.
        permit.refund(Resource.CALLS, 1);
        try {
            if (refusal == null) {
                super.close(status, trailers);
            } else {
                GrpcErrors.close(delegate(), refusal);
            }
        } finally {
            // Let the next queued call run. This comes last, because REST encodes the response during close.
            permit.releaseTurn();
        }
    }

    /**
     * Converts the error for a mutation that has been applied, because OVERLOADED would tell the client that it was
     * not.
     */
    private static RegistryException responseDropped(RegistryException overloaded) {
        return new RegistryException(RegistryException.detail(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the response was dropped, because "
                                + overloaded.detail().getMessage(),
                        "The mutation may have been applied. Retry with the same request id to get the outcome.")
                .setRetryDelay(overloaded.detail().getRetryDelay())
                .build());
    }
}
