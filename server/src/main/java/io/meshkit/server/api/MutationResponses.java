package io.meshkit.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.meshkit.domain.rows.WireField;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.omnirelay.transport.WireForm;
import java.io.IOException;

/** Turns the outcome of an accepted command into the response of its RPC. */
final class MutationResponses {

    private MutationResponses() {}

    /** Returns the response, which may be partly unparsed; see {@link WireForm}. */
    static Message of(Rpc rpc, PreprocessedRequest preprocessed, CommandOutcome outcome) {
        try {
            if (preprocessed.request() instanceof TransactRequest && !preprocessed.needsCompletion()) {
                return transactResponse(outcome);
            }
            if (!preprocessed.needsCompletion()) {
                // Leave the records in the response serialized, since they are only sent on.
                return WireForm.half(rpc.responsePrototype(), outcome.getResponse());
            }
            Message response = rpc.responsePrototype().getParserForType().parseFrom(outcome.getResponse());
            boolean awaitsApproval = !result(response).getApprovalId().isEmpty();
            return awaitsApproval ? response : preprocessed.completion().apply(response);
        } catch (IOException e) {
            throw new IllegalStateException("the outcome of " + rpc.name() + " is not a " + rpc.responseName(), e);
        }
    }

    /**
     * Builds a transaction's response with the records still serialized, as unknown fields, because their documents
     * would take far more memory when parsed.
     */
    private static Message transactResponse(CommandOutcome outcome) {
        TransactResponse.Builder response = TransactResponse.newBuilder();
        UnknownFieldSet.Field.Builder records = UnknownFieldSet.Field.newBuilder();
        for (WireField field : WireField.split(outcome.getResponse())) {
            ByteString record = field.contentOf(TransactResponse.RECORDS_FIELD_NUMBER);
            if (record == null) {
                field.mergeInto(response);
            } else {
                records.addLengthDelimited(record);
            }
        }
        return response.mergeUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(TransactResponse.RECORDS_FIELD_NUMBER, records.build())
                        .build())
                .build();
    }

    static Message withResult(Message response, MutationResult result) {
        return response.toBuilder()
                .setField(response.getDescriptorForType().findFieldByName("result"), result)
                .build();
    }

    static MutationResult result(Message response) {
        var field = response.getDescriptorForType().findFieldByName("result");
        return field != null && response.getField(field) instanceof MutationResult result
                ? result
                : MutationResult.getDefaultInstance();
    }
}
