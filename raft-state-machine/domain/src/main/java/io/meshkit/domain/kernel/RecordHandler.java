package io.meshkit.domain.kernel;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The generic handler of a mutation on a single record. It loads the record, checks the caller's permissions and the
 * etag preconditions, asks the RPC's {@link Rule} for a decision, and stages the result.
 *
 * <p>Errors take precedence in this order: FORBIDDEN, NOT_FOUND, REVISION_MISMATCH, then the rule's own.
 *
 * @param <Q> the RPC's request message
 * @param <T> the record's message
 */
public final class RecordHandler<Q extends Message, T extends Message> implements CommandHandler<Q> {
    /** The logic of an RPC on a record that exists. */
    public interface Rule<Q extends Message, T extends Message> {
        Decision<T> decide(CommandContext context, Q request, T current);
    }

    /** The logic of an RPC on a record that may not exist yet. */
    public interface CreatingRule<Q extends Message, T extends Message> {
        Decision<T> decide(CommandContext context, Q request, @Nullable T current);
    }

    /** The result of an operation on one record. */
    public sealed interface Step {
        /**
         * A successful operation.
         *
         * @param record the record afterwards or, if it was removed, its last state
         * @param row the serialized record
         */
        record Done(Message record, byte[] row, RecordMeta meta, boolean removed) implements Step {}

        record Refused(ErrorDetail error) implements Step {}
    }

    private final Q request;
    private final Message response;
    private final FieldDescriptor responseRecordField;
    private final RecordKind<T> kind;
    private final Function<Q, RecordRef<T>> targetOfRequest;
    private final BiConsumer<Q, Check> validator;
    private final CreatingRule<Q, T> rule;
    private final boolean mayCreate;
    private final boolean recordIsFirstResponseField;
    /** The request's field that holds the complete new record; null if the request only names parts of it. */
    private final @Nullable FieldDescriptor requestRecordField;

    private RecordHandler(
            RecordKind<T> kind,
            Q request,
            Message response,
            Function<Q, RecordRef<T>> targetOfRequest,
            BiConsumer<Q, Check> validator,
            CreatingRule<Q, T> rule,
            boolean mayCreate) {
        this.kind = kind;
        this.request = request;
        this.response = response;
        // By convention, the field that holds the record in a request or response is named after its kind.
        this.responseRecordField = response.getDescriptorForType().findFieldByName(kind.name());
        this.targetOfRequest = targetOfRequest;
        this.validator = validator;
        this.rule = rule;
        this.mayCreate = mayCreate;
        this.recordIsFirstResponseField = responseRecordField.getNumber() == StoredOutcome.RECORD_FIELD;
        FieldDescriptor recordField = request.getDescriptorForType().findFieldByName(kind.name());
        this.requestRecordField = mayCreate && recordField != null ? recordField : null;
    }

    /** Creates the handler of an RPC on a record that must exist. */
    public static <Q extends Message, T extends Message> RecordHandler<Q, T> changing(
            RecordKind<T> kind,
            Q request,
            Message response,
            Function<Q, RecordRef<T>> targetOfRequest,
            BiConsumer<Q, Check> validator,
            Rule<Q, T> rule) {
        CreatingRule<Q, T> ruleForExistingRecord = (context, message, current) -> {
            if (current == null) {
                throw new IllegalStateException("the record to change does not exist");
            }
            return rule.decide(context, message, current);
        };
        return new RecordHandler<>(kind, request, response, targetOfRequest, validator, ruleForExistingRecord, false);
    }

    /** Creates the handler of an RPC that may create its record. */
    public static <Q extends Message, T extends Message> RecordHandler<Q, T> creating(
            RecordKind<T> kind,
            Q request,
            Message response,
            Function<Q, RecordRef<T>> targetOfRequest,
            BiConsumer<Q, Check> validator,
            CreatingRule<Q, T> rule) {
        return new RecordHandler<>(kind, request, response, targetOfRequest, validator, rule, true);
    }

    @Override
    public Q requestPrototype() {
        return request;
    }

    @Override
    public Message responsePrototype() {
        return response;
    }

    public RecordKind<T> kind() {
        return kind;
    }

    @Override
    public void check(Q request, Check check) {
        validator.accept(request, check);
    }

    /** Callers with access to only some records may use the RPC, because this class checks the record. */
    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    /** Returns the record that the request changes. */
    public RecordRef<T> targetOf(Q request) {
        return targetOfRequest.apply(request);
    }

    @Override
    public HandlerReply decide(CommandContext context, Q request) {
        // A successful reply reuses the already serialized record if that is the response's first field.
        return switch (applyOperation(context, request)) {
            case Step.Refused(ErrorDetail error) -> new HandlerReply.Rejected(error);
            case Step.Done(Message record, byte[] row, RecordMeta meta, boolean removed) ->
                new HandlerReply.Accepted(
                        response.newBuilderForType().setField(responseRecordField, record),
                        removed ? HandlerReply.NO_ETAG : Etags.etagOf(meta),
                        meta.getModRevision(),
                        recordIsFirstResponseField ? new HandlerReply.EncodedField(responseRecordField, row) : null);
        };
    }

    /** Runs the operation and stages its change. A transaction calls this for each of its operations. */
    public Step applyOperation(CommandContext context, Q request) {
        RecordRef<T> ref = targetOfRequest.apply(request);
        MutationOptions options = Requests.options(request);
        byte[] row = context.view().get(Tables.RECORDS, ref.key());
        T current = row == null ? null : kind.read(row);
        ErrorDetail permissionError = authorize(context, request, ref, current);
        if (permissionError != null) {
            return new Step.Refused(permissionError);
        }
        context.checks().addBase(ref, current);
        if (current == null && (!mayCreate || Etags.requiresExistingRecord(options))) {
            return new Step.Refused(Errors.notFound(kind.name(), ref.name()));
        }
        ErrorDetail preconditionError = current == null ? null : Etags.mismatchError(ref, kind.meta(current), options);
        if (preconditionError != null) {
            return new Step.Refused(preconditionError);
        }
        return switch (rule.decide(context, request, current)) {
            case Decision.Refuse<T>(ErrorDetail error) -> new Step.Refused(error);
            case Decision.Put<T>(T record, long failoverEpoch) ->
                put(context, ref, current, row, kind.toReadForm(record), failoverEpoch);
            case Decision.Remove<T>() -> remove(context, ref, current, row);
        };
    }

    /** Checks only the caller's permission for the operation on its record. Returns the error, or null. */
    public @Nullable ErrorDetail checkPermission(CommandContext context, Q request) {
        RecordRef<T> ref = targetOfRequest.apply(request);
        byte[] row = context.view().get(Tables.RECORDS, ref.key());
        T current = row == null ? null : kind.read(row);
        ErrorDetail error = context.checks()
                .checkAccess(request, ref, isCreation(request, current) ? requestedRecord(request) : current);
        return error != null || requestRecordField == null
                ? error
                : context.checks().checkAccess(request, ref, requestedRecord(request));
    }

    /**
     * Checks the caller's permission on the current record and on the requested one. This check comes first, because
     * any other error could reveal a record that the caller may not see.
     */
    private @Nullable ErrorDetail authorize(CommandContext context, Q request, RecordRef<T> ref, @Nullable T current) {
        // Until the quorum is upgraded to this level, a creation is checked for the RPC only, not for the record.
        if (current == null && mayCreate && context.featureLevel() < FeatureLevel.STRICT_ACCESS) {
            return context.checks().beginOperation(request);
        }
        if (isCreation(request, current)) {
            return context.checks().beginOperation(request, ref, requestedRecord(request));
        }
        ErrorDetail permissionError = context.checks().beginOperation(request, ref, current);
        return permissionError != null || current == null || requestRecordField == null
                ? permissionError
                : context.checkMayPut(ref, requestedRecord(request));
    }

    private boolean isCreation(Q request, @Nullable T current) {
        return current == null && mayCreate && !Etags.requiresExistingRecord(Requests.options(request));
    }

    /** Returns the new record in the request, or an empty record if the request has only parts of it. */
    @SuppressWarnings("unchecked") // The field named after the kind holds its record.
    private T requestedRecord(Q request) {
        return (T)
                (requestRecordField == null
                        ? response.getField(responseRecordField)
                        : request.getField(requestRecordField));
    }

    private Step put(
            CommandContext context,
            RecordRef<T> ref,
            @Nullable T current,
            byte @Nullable [] currentRow,
            T candidate,
            long failoverEpoch) {
        if (current != null && currentRow != null && kind.sameContent(current, candidate)) {
            return done(current, currentRow, false);
        }
        if (context.hasChanged(ref)) {
            return new Step.Refused(changedTwice(ref));
        }
        if (current == null && !context.hasRoom(kind.name(), kind.countMax(context.limits()))) {
            return new Step.Refused(kind.limitReachedError(context));
        }
        ErrorDetail quotaError = current == null ? kind.checkQuota(context, ref) : null;
        if (quotaError != null) {
            return new Step.Refused(quotaError);
        }
        T newRecord = context.withNewHeader(ref, current, candidate);
        byte[] row = context.put(ref, current, currentRow, newRecord);
        // The rule has promoted a cluster, and supplies the new value of the counter of promotions.
        if (failoverEpoch > 0) {
            context.failoverEpoch(failoverEpoch);
        }
        return done(newRecord, row, false);
    }

    private Step remove(CommandContext context, RecordRef<T> ref, @Nullable T current, byte @Nullable [] currentRow) {
        if (current == null || currentRow == null) {
            throw new IllegalStateException("cannot remove a missing " + kind.name());
        }
        if (context.hasChanged(ref)) {
            return new Step.Refused(changedTwice(ref));
        }
        context.remove(ref, current, currentRow);
        return done(current, currentRow, true);
    }

    private Step done(T record, byte[] row, boolean removed) {
        return new Step.Done(record, row, kind.meta(record), removed);
    }

    private static ErrorDetail changedTwice(RecordRef<?> ref) {
        return Errors.of(
                ErrorCode.INVALID_REQUEST,
                ref.kind().name() + " " + ref.name() + " changes more than once in the transaction",
                "Combine the changes into one operation.");
    }
}
