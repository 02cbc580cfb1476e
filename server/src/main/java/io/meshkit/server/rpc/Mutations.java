package io.meshkit.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.Dedupe;
import io.meshkit.domain.rows.WireField;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.options.Scope;
import io.meshkit.raft.Replica;
import io.meshkit.server.access.Denials;
import io.meshkit.server.access.Principal;
import io.meshkit.server.admission.ConnectionBurst;
import io.meshkit.server.admission.TurnQueue;
import io.meshkit.server.rpc.leader.CostlyCommandQueue;
import io.meshkit.server.rpc.leader.LeaderProposals;
import io.meshkit.server.rpc.leader.ReadBarrier;
import io.meshkit.server.rpc.waiting.Deadline;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactResponse;
import io.omnirelay.transport.WireForm;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Executes every client mutation. It waits for a turn (a concurrency slot) in the admission queue, preprocesses and
 * validates the request, submits it to the Raft leader, locally or by forwarding, and converts the outcome to a
 * response. The state machine may postpone an expensive command, which is then retried through a separate queue for
 * costly commands.
 *
 * <p>A dry run is not written to the log, but evaluated on a snapshot after a read barrier. A retry of an applied
 * mutation skips a busy queue, and reads its stored outcome from such a snapshot. Thread-safe; blocks.
 */
public final class Mutations {
    private final Replica replica;
    private final TurnQueue queue;
    private final LeaderProposals proposals;
    private final ReadBarrier barrier;
    private final Supplier<String> requestIds;
    private final int requestBytesMax;
    private final RegistryStateMachine stateMachine;
    private final RequestPreprocessors preprocessors;
    private final Denials denials;
    private final BiConsumer<List<Long>, Principal> keepAlive;
    private final InstantSource clock;

    /**
     * @param requestIds generates ids for calls without one
     * @param requestBytesMax a larger command is rejected with LIMIT_EXCEEDED
     * @param stateMachine the replica's state machine, for dry runs
     * @param preprocessors preprocesses requests, for example to generate secrets
     * @param denials records callers that were denied when the mutation was applied
     * @param keepAlive renews leases on behalf of a caller, asynchronously
     */
    public Mutations(
            Replica replica,
            TurnQueue queue,
            LeaderProposals proposals,
            ReadBarrier barrier,
            Supplier<String> requestIds,
            int requestBytesMax,
            RegistryStateMachine stateMachine,
            RequestPreprocessors preprocessors,
            Denials denials,
            BiConsumer<List<Long>, Principal> keepAlive,
            InstantSource clock) {
        this.replica = replica;
        this.queue = queue;
        this.proposals = proposals;
        this.barrier = barrier;
        this.requestIds = requestIds;
        this.requestBytesMax = requestBytesMax;
        this.stateMachine = stateMachine;
        this.preprocessors = preprocessors;
        this.denials = denials;
        this.keepAlive = keepAlive;
        this.clock = clock;
    }

    /**
     * Executes the mutation.
     *
     * @return the response, which may be partly unparsed; see {@link WireForm}
     * @throws RegistryException if the mutation was rejected, or its outcome is unknown
     */
    Message handle(Rpc rpc, Message request, Principal principal, Deadline deadline) {
        Message response = runInTurn(rpc, request, principal, deadline);
        if (GrantedLeases.mayGrant(request) && result(response).getReplayed()) {
            // The response is replayed for a retry. The caller is alive, but could not renew the new leases without
            // their ids, so renew them on its behalf.
            List<Long> leases = GrantedLeases.extractIds(request, response);
            if (!leases.isEmpty()) {
                keepAlive.accept(leases, principal);
            }
        }
        return response;
    }

    private Message runInTurn(Rpc rpc, Message request, Principal principal, Deadline deadline) {
        // Admin mutations bypass the queue, so that operators can act on an overloaded quorum.
        if (rpc.rule().getScope() == Scope.SCOPE_ADMIN) {
            return run(rpc, request, principal, deadline, proposals::submit);
        }
        try (TurnQueue.Turn turn = queue.join(principal.name())) {
            if (!turn.isWaiting() || !isRetry(request, principal)) {
                Waits.await(turn.whenStarted(deadline.remainingMs()), deadline);
                return run(
                        rpc,
                        request,
                        principal,
                        deadline,
                        (command, callDeadline) -> submit(command, callDeadline, turn));
            }
        }
        // This is a retry of an applied mutation. Bypass the queue, so that the caller learns the outcome even under
        // load.
        return run(rpc, request, principal, deadline, this::storedOutcomeOrPropose);
    }

    private CommandOutcome submit(Command command, Deadline deadline, TurnQueue.Turn turn) {
        // How long the command may wait to be batched with others.
        long lingerMs = ConnectionBurst.lingerMs(command, deadline.remainingMs());
        return runWithCostlyRetry(command, deadline, mayBeCostly -> {
            CommandOutcome outcome = proposals.submitOnce(command, deadline, mayBeCostly ? 0 : lingerMs);
            if (outcome.getPostponed()) {
                // Release the turn, so that ordinary mutations do not wait while this one queues with other costly
                // ones.
                turn.close();
            }
            return outcome;
        });
    }

    /** Runs the attempt, and if it is postponed, repeats it in the costly queue with {@code mayBeCostly} true. */
    private CommandOutcome runWithCostlyRetry(Command command, Deadline deadline, CostlyCommandQueue.Attempt attempt) {
        return proposals.costlyQueue().run(command.getPrincipal(), deadline, attempt);
    }

    private boolean isRetry(Message request, Principal principal) {
        try (StoreSnapshot snapshot = replica.snapshot()) {
            return Dedupe.hasStoredOutcome(
                    snapshot, principal.name(), Requests.options(request).getRequestId());
        }
    }

    /** Returns the stored outcome of a retried mutation, or proposes the mutation again if the outcome has expired. */
    private CommandOutcome storedOutcomeOrPropose(Command command, Deadline deadline) {
        barrier.confirm(deadline);
        return runWithCostlyRetry(command, deadline, mayBeCostly -> {
            Optional<CommandOutcome> storedOutcome;
            try (StoreSnapshot snapshot = replica.snapshot()) {
                storedOutcome = stateMachine.earlierOutcome(snapshot, command, mayBeCostly);
            }
            return storedOutcome.orElseGet(() -> proposals.submitOnce(command, deadline, 0));
        });
    }

    private Message run(
            Rpc rpc,
            Message request,
            Principal principal,
            Deadline deadline,
            BiFunction<Command, Deadline, CommandOutcome> executor) {
        RequestPreprocessors.PreprocessedRequest preprocessed = preprocessors.preprocess(request, principal);
        Command command = buildCommand(preprocessed.request(), principal);
        requireFeatureLevel(command, deadline);
        CommandOutcome outcome =
                Commands.options(command).getDryRun() ? dryRun(command, deadline) : executor.apply(command, deadline);
        if (outcome.hasRejection()) {
            ErrorCode code = ErrorCode.ofName(outcome.getRejection().getCode());
            if (code == ErrorCode.FORBIDDEN || code == ErrorCode.UNAUTHENTICATED) {
                denials.record(
                        outcome.getRejection(),
                        principal.name(),
                        principal.caller().credentialLabel(),
                        rpc.name());
            }
            throw new RegistryException(outcome.getRejection());
        }
        try {
            if (request instanceof TransactRequest) {
                return transactResponse(outcome);
            }
            // Completion adds what the preprocessor kept out of the log, such as a generated secret.
            if (!preprocessed.needsCompletion()) {
                // Leave the records in the response serialized, since they are only sent on.
                return WireForm.half(rpc.responsePrototype(), outcome.getResponse());
            }
            Message response = rpc.responsePrototype().getParserForType().parseFrom(outcome.getResponse());
            return awaitsApproval(response) ? response : preprocessed.complete(response);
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

    /** Returns true if the mutation was not applied, but only created an approval request. */
    private static boolean awaitsApproval(Message response) {
        return !result(response).getApprovalId().isEmpty();
    }

    private static MutationResult result(Message response) {
        var field = response.getDescriptorForType().findFieldByName("result");
        return field != null && response.getField(field) instanceof MutationResult result
                ? result
                : MutationResult.getDefaultInstance();
    }

    private Command buildCommand(Message request, Principal principal) {
        Command wrappedCommand = Commands.wrap(request, principal.caller());
        Command command = Commands.withPayloadHash(
                Commands.requestId(wrappedCommand).isEmpty()
                        ? Commands.withRequestId(wrappedCommand, requestIds.get())
                        : wrappedCommand);
        if (command.getSerializedSize() > requestBytesMax) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the request has " + command.getSerializedSize() + " bytes, but the limit is " + requestBytesMax,
                    "Split the request, or raise limits.request-bytes-max (at most 2 MiB) on every node.");
        }
        RegistryStateMachine.validate(command).ifPresent(problem -> {
            throw new RegistryException(problem);
        });
        ConfigSyntax.check(request);
        BlankSelectors.check(request);
        return command;
    }

    /**
     * Rejects a command that needs a higher feature level (quorum-wide version) than the quorum has. This node must
     * check it, because an older leader would ignore the new fields.
     */
    private void requireFeatureLevel(Command command, Deadline deadline) {
        if (replica.checkFeatureLevel(command).isPresent()) {
            // The quorum may have been upgraded without this node having applied that yet.
            barrier.confirm(deadline);
            replica.checkFeatureLevel(command).ifPresent(refusal -> {
                throw new RegistryException(refusal);
            });
        }
    }

    private CommandOutcome dryRun(Command command, Deadline deadline) {
        barrier.confirm(deadline);
        return runWithCostlyRetry(command, deadline, mayBeCostly -> {
            try (StoreSnapshot snapshot = replica.snapshot()) {
                return stateMachine.dryRun(snapshot, command, clock.millis(), mayBeCostly);
            }
        });
    }
}
