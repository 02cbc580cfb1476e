package io.meshkit.domain.kernel;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.WireField;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.MutationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Builds and edits {@link CommandOutcome}s, the serialized response or rejection of a command. Every mutation response
 * has a {@code result} field with its revision and etag. This class reads and replaces that field in the serialized
 * bytes, without parsing the records beside it.
 */
public final class Outcomes {
    /** The maximum length of each text in a rejection, which may quote the request. */
    private static final int REJECTION_CHARS_MAX = 2_048;

    private Outcomes() {}

    static CommandOutcome of(ByteString response, long revision) {
        return CommandOutcome.newBuilder()
                .setResponse(response)
                .setRevision(revision)
                .build();
    }

    /**
     * Returns a rejection. Its texts are truncated only from feature level BUDGET on, so that all replicas store the
     * same bytes during an upgrade.
     */
    static CommandOutcome rejected(ErrorDetail error, StateCounters counters) {
        return CommandOutcome.newBuilder()
                .setRejection(counters.featureLevel < FeatureLevel.BUDGET ? error : truncate(error))
                .setRevision(counters.revision)
                .build();
    }

    private static ErrorDetail truncate(ErrorDetail error) {
        return error.toBuilder()
                .setMessage(truncate(error.getMessage()))
                .setHint(truncate(error.getHint()))
                .setField(truncate(error.getField()))
                .build();
    }

    private static String truncate(String text) {
        if (text.length() <= REJECTION_CHARS_MAX) {
            return text;
        }
        boolean splitsSurrogatePair = Character.isLowSurrogate(text.charAt(REJECTION_CHARS_MAX));
        return text.substring(0, REJECTION_CHARS_MAX - (splitsSurrogatePair ? 1 : 0)) + "…";
    }

    /**
     * Returns the retryable outcome of a command that was not applied because its log entry had used up its work limit.
     */
    static CommandOutcome postponed(long revision) {
        return CommandOutcome.newBuilder()
                .setPostponed(true)
                .setRejection(Errors.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the mutation was not applied, because too many mutations of large records are in progress",
                        "Retry with the same request id, and send fewer at a time."))
                .setRevision(revision)
                .build();
    }

    /**
     * Returns true if the outcome must be stored for retries. A rejection is not stored if the request may succeed
     * later: in the primary region, with more permissions, or when the quorum is available again.
     */
    static boolean isFinal(CommandOutcome outcome) {
        String code = outcome.getRejection().getCode();
        return !outcome.getRejection().hasPrimary()
                && !code.equals(ErrorCode.FORBIDDEN.name())
                && !code.equals(ErrorCode.UNAUTHENTICATED.name())
                && !code.equals(ErrorCode.NO_QUORUM.name());
    }

    static MutationResult.Builder result(MutationOptions options, HandlerReply.Accepted accepted) {
        return MutationResult.newBuilder().setRequestId(options.getRequestId()).setEtag(accepted.etag());
    }

    /**
     * Encodes the response and counts its size against the command's work limit (the budget). An oversized response is
     * reduced to its {@code result} field.
     */
    static HandlerReply.EncodedResponse encode(
            HandlerReply.Accepted accepted, MutationResult.Builder result, Budget budget) {
        Message.Builder response = accepted.response();
        FieldDescriptor field = resultField(response.getDescriptorForType());
        response.setField(field, result.build());
        HandlerReply.EncodedResponse encoded = accepted.encode();
        int bytes = encoded.toByteString().size();
        budget.chargeResponse(bytes);
        return bytes <= Budget.RESPONSE_BYTES_MAX
                ? encoded
                : new HandlerReply.EncodedResponse(
                        null, WireField.encode(field.getNumber(), result.build().toByteString()));
    }

    /** Returns the outcome with nothing in its response but the result. */
    static CommandOutcome withResultOnly(CommandHandler<?> handler, CommandOutcome outcome) {
        return of(findResultField(handler, outcome).encoded(), outcome.getRevision());
    }

    private static WireField findResultField(CommandHandler<?> handler, CommandOutcome outcome) {
        int resultFieldNumber =
                resultField(handler.responsePrototype().getDescriptorForType()).getNumber();
        return WireField.split(outcome.getResponse()).stream()
                .filter(field -> field.number() == resultFieldNumber)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a stored outcome for a retried request, with {@code replayed} set in its result. */
    static CommandOutcome markReplayed(CommandHandler<?> handler, CommandOutcome outcome) {
        if (outcome.hasRejection()) {
            return outcome;
        }
        int resultFieldNumber =
                resultField(handler.responsePrototype().getDescriptorForType()).getNumber();
        List<ByteString> fields = new ArrayList<>();
        for (WireField field : WireField.split(outcome.getResponse())) {
            if (field.number() != resultFieldNumber) {
                fields.add(field.encoded());
                continue;
            }
            MutationResult.Builder result = parseResult(field).toBuilder().setReplayed(true);
            if (result.getChanged()) {
                // For a mutation replicated from another region, this replaces that region's revision with the local
                // one.
                result.setRevision(outcome.getRevision());
            }
            fields.add(WireField.encode(resultFieldNumber, result.build().toByteString()));
        }
        return of(ByteString.copyFrom(fields), outcome.getRevision());
    }

    private static MutationResult parseResult(WireField field) {
        return Bytes.parse(
                MutationResult.parser(), Objects.requireNonNull(field.content()).toByteArray());
    }

    private static FieldDescriptor resultField(Descriptor response) {
        return response.findFieldByName("result");
    }
}
