package io.meshkit.domain;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Dedupe;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Operations;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Command;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.TransactionOperation.OperationCase;
import java.util.Optional;

/**
 * Converts between the request message of a mutation RPC and a {@link Command}, the form in which it is stored in the
 * Raft log. A command holds the request, called its operation, and the identity of the caller.
 *
 * <p>The mapping is derived from the protobuf descriptors, so a new RPC needs no change here.
 */
public final class Commands {
    private Commands() {}

    /** Returns true if the message is a mutation request, which a command can carry. */
    public static boolean isMutation(Descriptor request) {
        return Operations.isMutation(request);
    }

    /**
     * Wraps a request that the Raft leader makes on its own behalf.
     *
     * @param principal the system identity to record, which begins with {@code meshkit:}
     */
    public static Command wrapAsSystem(Message request, String principal) {
        return Operations.wrapAsSystem(request, principal);
    }

    /** Wraps a request together with the caller's principal and credential. */
    public static Command wrap(Message request, Caller caller) {
        return Operations.wrap(request, caller);
    }

    /** Returns true if a client may send the command: it is a public RPC and claims no system identity. */
    public static boolean isAllowedFromClient(Command command) {
        // Only public RPCs have an access rule.
        return RpcRule.of(operation(command)) != null
                && !Caller.of(command).isSystem()
                && !Caller.isReserved(command.getPrincipal());
    }

    /**
     * Wraps a request in a command.
     *
     * @throws IllegalArgumentException if the request is not a mutation
     */
    public static Command wrap(Message request, String principal) {
        return Operations.wrap(request, principal);
    }

    /**
     * Returns the request inside the command.
     *
     * @throws IllegalStateException if this version does not know the request; that must halt the replica
     */
    public static Message operation(Command command) {
        return Operations.operation(command);
    }

    /**
     * Asserts that this version knows every operation of the command, also those inside a transaction.
     *
     * @throws IllegalStateException if not; that must halt the replica
     */
    static void requireKnown(Command command) {
        Operations.operationField(command);
        FeatureLevel.requireKnown(command.getRaiseFeatureLevel());
        for (TransactionOperation step : command.getTransact().getOperationsList()) {
            if (step.getOperationCase() == OperationCase.OPERATION_NOT_SET
                    && !step.getUnknownFields().asMap().isEmpty()) {
                throw new IllegalStateException("the transaction has an operation that this version does not know: "
                        + step.getUnknownFields().asMap().keySet());
            }
        }
    }

    /**
     * Returns an error if the command needs a feature level that the quorum has not reached, because some members might
     * not understand it. Such a command must not enter the log.
     */
    public static Optional<ErrorDetail> checkFeatureLevel(Command command, int requiredLevel, int currentLevel) {
        return requiredLevel <= currentLevel
                ? Optional.empty()
                : Optional.of(Errors.precondition(
                        "this " + Requests.rpcName(operation(command)) + " request requires feature level "
                                + requiredLevel + ", but the quorum is at level " + currentLevel,
                        "Upgrade every member, then run: omnirelay quorum upgrade finalize"));
    }

    /** Returns the empty response message of the command's RPC. */
    public static Message responsePrototype(Command command) {
        return CommandHandlers.forRequest(operation(command)).responsePrototype();
    }

    public static MutationOptions options(Command command) {
        return Requests.options(operation(command));
    }

    public static MutationOptions options(Message request) {
        return Requests.options(request);
    }

    public static String requestId(Command command) {
        return options(command).getRequestId();
    }

    public static Command withRequestId(Command command, String requestId) {
        Message operation = operation(command);
        MutationOptions options =
                Requests.options(operation).toBuilder().setRequestId(requestId).build();
        return command.toBuilder()
                .setField(Operations.operationField(command), Requests.withOptions(operation, options))
                .clearPayloadHash()
                .build();
    }

    /**
     * Adds the hash that tells a retry from a different mutation that reuses its request id. The command must not
     * change afterwards.
     */
    public static Command withPayloadHash(Command command) {
        return command.toBuilder()
                .setPayloadHash(payloadHash(CommandHandlers.forRequest(operation(command)), command))
                .build();
    }

    @SuppressWarnings("unchecked")
    private static <Q extends Message> ByteString payloadHash(CommandHandler<Q> handler, Command command) {
        return Dedupe.payloadHash(handler, Operations.operationField(command).getNumber(), (Q) operation(command));
    }
}
