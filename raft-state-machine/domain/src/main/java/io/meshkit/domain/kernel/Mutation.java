package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.MutationOptions;

/**
 * The identity of a mutation: its request without the fields that differ between attempts, such as the request id. An
 * approval stores its hash, so that it authorizes exactly the mutation that was approved.
 *
 * @param tag the field number of the operation in the command
 * @param content the request, with only those options that affect the result or give its reason
 */
public record Mutation(int tag, Message content) {
    static <Q extends Message> Mutation of(DecodedCommand<Q> request) {
        Q stableRequest = request.handler().withoutPerAttemptFields(request.operation());
        MutationOptions relevantOptions = Requests.options(stableRequest).toBuilder()
                .clearRequestId()
                .clearDryRun()
                .clearRequestApproval()
                .clearApprovalId()
                .build();
        return new Mutation(request.tag(), Requests.withOptions(stableRequest, relevantOptions));
    }

    /** Returns a 32-byte hash that is equal for equal mutations. */
    public byte[] sha256() {
        return Dedupe.payloadHash(tag, content).toByteArray();
    }
}
