package io.meshkit.domain.transactions;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.kernel.Authorization;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.HandlerReply;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordHandler.Step;
import io.meshkit.domain.records.AbstractCommandHandler;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.meshkit.v1.TransactionOperation;
import java.util.Arrays;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Handles Transact, which applies several single-record mutations atomically, in one revision. Each runs through its
 * own RPC's handler, in order, and sees the changes of those before it.
 *
 * <p>If one fails, the whole command is rejected, which discards all its staged changes.
 */
public final class TransactHandler extends AbstractCommandHandler<TransactRequest> {
    private final Function<Message, RecordHandler<?, ?>> handlerLookup;

    /** Creates the handler. The argument looks up the handler of each operation in a transaction. */
    public TransactHandler(Function<Message, RecordHandler<?, ?>> handlerLookup) {
        super(TransactRequest.getDefaultInstance(), TransactResponse.getDefaultInstance());
        this.handlerLookup = handlerLookup;
    }

    @Override
    public void check(TransactRequest request, Check check) {
        MutationOptions options = request.getOptions();
        check.that(
                        options.getIfMatch().isEmpty()
                                && options.getIfNoneMatch().isEmpty()
                                && options.getExpectedVersion() == 0,
                        "options.ifMatch",
                        "a precondition cannot be set on the transaction as a whole",
                        "Set if_match, if_none_match or expected_version on its individual operations.")
                .that(request.getOperationsCount() > 0, () -> Errors.emptyList("operations"))
                .atMost(
                        DomainLimits.TRANSACTION_OPERATIONS_MAX,
                        request.getOperationsCount(),
                        "operations",
                        "elements");
        for (int i = 0; i < request.getOperationsCount() && check.isClean(); i++) {
            int index = i;
            Message operation = withTransactionOptions(options, request.getOperations(i));
            if (operation == null) {
                check.fail(withOperationIndex(
                        i,
                        Errors.invalid(
                                "",
                                "the operation is empty or of an unknown type",
                                "Specify a mutation of one record.")));
                return;
            }
            Check operationCheck = new Check().options(Requests.options(operation));
            checkOperation(handlerLookup.apply(operation), operation, operationCheck);
            operationCheck.error().ifPresent(error -> check.fail(withOperationIndex(index, error)));
        }
    }

    /**
     * Returns true: a caller with rights to only some records may use this RPC, because each operation is checked
     * separately.
     */
    @Override
    public boolean allowsLimitedBindings() {
        return true;
    }

    @Override
    public HandlerReply decide(CommandContext context, TransactRequest request) {
        TransactResponse.Builder response = TransactResponse.newBuilder();
        long responseBytes = 0;
        Step lastNoOpStep = null;
        for (int i = 0; i < request.getOperationsCount(); i++) {
            Message operation = operation(request, i);
            RecordHandler<?, ?> handler = handlerLookup.apply(operation);
            long changedBytes = context.changedBytes();
            // Check the caller's rights to other records that the operation refers to.
            ErrorDetail referenceError = Authorization.checkReferences(context, operation);
            Step step = lastNoOpStep != null && isRepeatedPatch(context, request, i)
                    ? lastNoOpStep
                    : applyOperation(handler, context, operation);
            lastNoOpStep = context.changedBytes() == changedBytes ? step : null;
            if (step instanceof Step.Refused(ErrorDetail error) && Authorization.isForbidden(error)) {
                return new HandlerReply.Rejected(withOperationIndex(i, error));
            }
            if (referenceError != null) {
                // Remembers the permission error and continues; the command is rejected with it after this handler
                // returns.
                Authorization.recordDenial(context, withOperationFieldPath(i, referenceError));
            }
            switch (step) {
                case Step.Refused(ErrorDetail error) -> {
                    return rejectAt(context, request, i, error);
                }
                case Step.Done(Message record, byte[] row, RecordMeta meta, boolean removed) -> {
                    // A response above this limit is sent without its records, so there is no need to collect more.
                    if (responseBytes <= Budget.RESPONSE_BYTES_MAX) {
                        response.addRecords(removed ? RegistryRecord.getDefaultInstance() : wrap(handler, record));
                        responseBytes += removed ? 0 : row.length;
                    }
                }
            }
            if (context.changedBytes() > context.limits().transactionBytesMax()) {
                return rejectAt(context, request, i, tooLarge(context.limits().transactionBytesMax()));
            }
        }
        return HandlerReply.Accepted.atCurrentRevision(response, context);
    }

    /**
     * Rejects the transaction, but first checks the remaining operations, because a permission error takes precedence.
     */
    private HandlerReply rejectAt(CommandContext context, TransactRequest request, int index, ErrorDetail error) {
        TreeSet<byte[]> seenRecordKeys = new TreeSet<>(Arrays::compare);
        for (int i = index; i < request.getOperationsCount(); i++) {
            Message operation = operation(request, i);
            RecordHandler<?, ?> handler = handlerLookup.apply(operation);
            // Check only the right to call the RPC for the failed operation, and for an operation whose record an
            // earlier, unapplied one might have created. For the others, also check the right to the record.
            boolean checksOnlyRpc = !seenRecordKeys.add(keyOf(handler, operation)) || i == index;
            ErrorDetail refusal = checksOnlyRpc
                    ? context.authority().checkAccess(operation, context.timeMs())
                    : checkPermission(handler, context, operation);
            if (refusal != null) {
                Authorization.recordDenial(context, withOperationIndex(i, refusal));
                break;
            }
        }
        return new HandlerReply.Rejected(withOperationIndex(index, error));
    }

    private static Message operation(TransactRequest request, int index) {
        Message operation = withTransactionOptions(request.getOptions(), request.getOperations(index));
        if (operation == null) {
            throw new IllegalStateException("the transaction has an empty operation, but passed validation");
        }
        return operation;
    }

    /**
     * Returns true if the operation repeats the previous config patch, so that a no-op result can be reused. This
     * applies only to commands without a work limit (budget), in which hundreds of no-op patches would otherwise each
     * parse the document.
     */
    private static boolean isRepeatedPatch(CommandContext context, TransactRequest request, int index) {
        return !context.budget().isMetered()
                && request.getOperations(index).hasPatchConfig()
                && request.getOperations(index).equals(request.getOperations(index - 1));
    }

    /** Returns the operation with the transaction's options, keeping only its own preconditions. */
    private static @Nullable Message withTransactionOptions(MutationOptions options, TransactionOperation step) {
        Message operation = operation(step);
        if (operation == null) {
            return null;
        }
        MutationOptions operationOptions = Requests.options(operation);
        return Requests.withOptions(
                operation,
                options.toBuilder()
                        .setIfMatch(operationOptions.getIfMatch())
                        .setIfNoneMatch(operationOptions.getIfNoneMatch())
                        .setExpectedVersion(operationOptions.getExpectedVersion())
                        .build());
    }

    private static @Nullable Message operation(TransactionOperation step) {
        var field = step.getOneofFieldDescriptor(
                TransactionOperation.getDescriptor().getOneofs().getFirst());
        return field == null ? null : (Message) step.getField(field);
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> void checkOperation(
            RecordHandler<Q, ?> handler, Message operation, Check check) {
        handler.check((Q) operation, check);
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> Step applyOperation(
            RecordHandler<Q, ?> handler, CommandContext context, Message operation) {
        return handler.applyOperation(context, (Q) operation);
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> byte[] keyOf(RecordHandler<Q, ?> handler, Message operation) {
        return handler.targetOf((Q) operation).key();
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> @Nullable ErrorDetail checkPermission(
            RecordHandler<Q, ?> handler, CommandContext context, Message operation) {
        return handler.checkPermission(context, (Q) operation);
    }

    private static RegistryRecord wrap(RecordHandler<?, ?> handler, Message record) {
        var field =
                RegistryRecord.getDescriptor().findFieldByName(handler.kind().name());
        return RegistryRecord.newBuilder().setField(field, record).build();
    }

    private static ErrorDetail tooLarge(long bytesMax) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the transaction's old and new records exceed the limit of " + Quantities.formatBytes(bytesMax),
                "Split the transaction.");
    }

    private static ErrorDetail withOperationFieldPath(int index, ErrorDetail error) {
        ErrorDetail operationError = withOperationIndex(index, error);
        return operationError.toBuilder()
                .setField(operationError.getField() + "." + error.getField())
                .build();
    }

    private static ErrorDetail withOperationIndex(int index, ErrorDetail error) {
        return error.toBuilder()
                .setField("operations[" + index + "]")
                .setMessage("operation " + index + ": " + error.getMessage())
                .build();
    }
}
