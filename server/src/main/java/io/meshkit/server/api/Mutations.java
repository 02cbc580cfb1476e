package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.config.PurgedWrites;
import io.meshkit.domain.kernel.Dedupe;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.options.Scope;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.PreprocessedRequest;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.Denials;
import io.meshkit.server.security.admission.ConnectionBurst;
import io.meshkit.server.security.admission.TurnQueue;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.FileMode;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.omnirelay.transport.WireForm;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes every client mutation; {@link #write} shows its whole way through this node. Thread-safe; blocks. */
public final class Mutations {
    /** How much memory and time a command may use on this node. */
    private enum Cost {
        ORDINARY,
        /** Requires a turn among the costly commands. */
        HIGH
    }

    private final Replica replica;
    private final TurnQueue queue;
    private final LeaderProposals proposals;
    private final ReadBarrier barrier;
    private final Supplier<String> requestIds;
    private final int requestBytesMax;
    private final RegistryStateMachine stateMachine;
    private final RpcHandlers rpcs;
    private final Denials denials;
    private final BiConsumer<List<Long>, Principal> keepAlive;
    private final InstantSource clock;

    /**
     * @param requestIds generates ids for calls without one
     * @param requestBytesMax a larger command is rejected with LIMIT_EXCEEDED
     * @param stateMachine the replica's state machine, for dry runs
     * @param rpcs has the preprocessors of requests, for example to generate secrets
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
            RpcHandlers rpcs,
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
        this.rpcs = rpcs;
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
    Message write(Rpc rpc, Message request, Principal caller, Deadline deadline) {
        // Admin mutations bypass the queue, so that operators can act on an overloaded quorum.
        try (TurnQueue.Turn turn = rpc.scope() == Scope.SCOPE_ADMIN ? null : queue.join(caller.name())) {
            // 1. Answer the retry of an applied mutation at once, so that it learns its outcome even under load.
            boolean isPurged = PurgedWrites.writesDocuments(request)
                    && replica.read(view -> PurgedWrites.hasPurgedContent(view, request));
            if ((isPurged || (turn != null && turn.isWaiting())) && hasStoredOutcome(request, caller)) {
                release(turn);
                return answerRetry(rpc, request, caller, isPurged, deadline);
            }

            // 2. Wait for the caller's turn.
            if (turn != null) {
                Waits.await(turn.whenStarted(deadline.remainingMs()), deadline);
            }

            // 3. Generate secrets, wrap the request in a command, and validate it.
            PreprocessedRequest preprocessed = preprocess(request, caller);
            Command command = checkedCommand(rpc, preprocessed.request(), caller, deadline);

            // 4. Get the outcome: from the leader, which has the command replicated and applied, or from a snapshot.
            if (isPurged || isDryRun(command)) {
                barrier.confirm(deadline);
            }
            long lingerMs = turn == null ? 0 : ConnectionBurst.lingerMs(command, deadline.remainingMs());
            if (isPurged && !isDryRun(command)) {
                requireAcceptance(rpc, command, caller);
            }
            CommandOutcome outcome = attempt(command, Cost.ORDINARY, lingerMs, deadline);

            // 5. Repeat a command that was too expensive for its log entry, without keeping ordinary ones waiting.
            if (outcome.getPostponed()) {
                release(turn);
                outcome = proposals
                        .costlyQueue()
                        .repeat(
                                command.getPrincipal(),
                                outcome,
                                deadline,
                                () -> attempt(command, Cost.HIGH, 0, deadline));
            }
            return respond(rpc, request, preprocessed, outcome, caller);
        }
    }

    /** Answers a request whose id has a stored outcome. It needs the command to detect the reuse of an id. */
    private Message answerRetry(Rpc rpc, Message request, Principal caller, boolean isPurged, Deadline deadline) {
        PreprocessedRequest preprocessed = preprocess(request, caller);
        Command command = checkedCommand(rpc, preprocessed.request(), caller, deadline);
        barrier.confirm(deadline);
        if (isPurged && !isDryRun(command)) {
            requireAcceptance(rpc, command, caller);
        }
        CommandOutcome outcome = replay(command, Cost.ORDINARY, deadline);
        if (outcome.getPostponed()) {
            outcome = proposals
                    .costlyQueue()
                    .repeat(command.getPrincipal(), outcome, deadline, () -> replay(command, Cost.HIGH, deadline));
        }
        return respond(rpc, request, preprocessed, outcome, caller);
    }

    private PreprocessedRequest preprocess(Message request, Principal caller) {
        return rpcs.preprocessorOf(request.getClass()).preprocess(request, caller);
    }

    /** Returns the request as a valid command that every member understands. */
    private Command checkedCommand(Rpc rpc, Message request, Principal caller, Deadline deadline) {
        Message known = withKnownOptions(request);
        if (replica.featureLevel() < FeatureLevel.UNIQUE_VERSIONS) {
            known = DocumentWrites.beforeFinalization(known, write -> dryRun(rpc, write, caller, deadline));
        }
        Command command = Commands.withPayloadHash(buildCommand(known, caller));
        // The check of a backup is only ever a dry run, so no other member has to understand it.
        if (!command.getRestore().hasCheck()) {
            requireFeatureLevel(command, deadline);
        }
        return command;
    }

    private Message respond(
            Rpc rpc, Message request, PreprocessedRequest preprocessed, CommandOutcome outcome, Principal caller) {
        if (outcome.hasRejection()) {
            throw rejection(outcome.getRejection(), rpc, caller);
        }
        Message response = MutationResponses.of(rpc, preprocessed, outcome);
        renewReplayedLeases(request, response, caller);
        return response;
    }

    /** Answers SimulateMutations: each mutation passes the checks of {@link #write}, and is decided on this view. */
    SimulateMutationsResponse.Builder simulate(
            StoreView view, SimulateMutationsRequest request, Principal caller, Deadline deadline) {
        Function<Message, Command> toCommand = mutation -> {
            Message valid = RequestValidator.validate(mutation, _ -> Optional.empty());
            Message preprocessed = preprocess(valid, caller).request();
            requireFeatureLevel(Commands.wrap(withKnownOptions(preprocessed), caller.caller()), deadline);
            return buildCommand(preprocessed, caller);
        };
        try (ReadHeap heap = new ReadHeap()) {
            SimulateMutationsResponse.Builder response =
                    stateMachine.simulate(view, request, caller.caller(), toCommand, clock.millis(), bytes -> {
                        if (deadline.passed()) {
                            throw RegistryException.of(
                                    ErrorCode.LIMIT_EXCEEDED,
                                    "the mutations could not be simulated before the deadline",
                                    "Simulate fewer at a time.");
                        }
                        heap.hold(bytes);
                    });
            // One entry is enough for the audit history, and a request can have thousands.
            response.getRefusalsMap().values().stream()
                    .filter(error -> error.getCode().equals(ErrorCode.FORBIDDEN.name()))
                    .findFirst()
                    .ifPresent(error -> denials.record(
                            error, caller.name(), caller.caller().credentialLabel(), "SimulateMutations"));
            return response;
        }
    }

    /**
     * The Raft log has every command that was proposed, so a refusal by the state machine, for whatever reason, would put
     * the secret back on disk. Such a command is therefore proposed only if it would be accepted.
     */
    private void requireAcceptance(Rpc rpc, Command command, Principal caller) {
        CommandOutcome outcome = replica.read(view -> stateMachine.predict(view, command, clock.millis()));
        if (outcome.hasRejection()) {
            throw rejection(outcome.getRejection(), rpc, caller);
        }
    }

    private ConfigDocument dryRun(Rpc rpc, Message request, Principal caller, Deadline deadline) {
        barrier.confirm(deadline);
        Command trial = buildCommand(DocumentWrites.withoutPreconditions(request), caller);
        CommandOutcome outcome = replica.read(view -> stateMachine.dryRun(view, trial, clock.millis()));
        if (outcome.hasRejection()) {
            throw rejection(outcome.getRejection(), rpc, caller);
        }
        return Bytes.parse(
                        ConfigMutationResponse.parser(), outcome.getResponse().toByteArray())
                .getConfig();
    }

    private static void release(TurnQueue.@Nullable Turn turn) {
        if (turn != null) {
            turn.close();
        }
    }

    private boolean hasStoredOutcome(Message request, Principal caller) {
        return replica.read(snapshot -> Dedupe.hasStoredOutcome(
                snapshot, caller.name(), Requests.options(request).getRequestId()));
    }

    /** Until the upgrade is finalized, only the simulation of a plan checks a file against later decisions. */
    private Message withKnownOptions(Message request) {
        MutationOptions options = Requests.options(request);
        return options.getFileMode() == FileMode.FILE_MODE_UNSPECIFIED
                        || replica.featureLevel() >= FeatureLevel.ACCESS_GUARDS
                ? request
                : Requests.withOptions(
                        request,
                        options.toBuilder().clearFileMode().clearUndoDecision().build());
    }

    private Command buildCommand(Message request, Principal principal) {
        Command wrappedCommand = Commands.wrap(request, principal.caller());
        Command command = Commands.requestId(wrappedCommand).isEmpty()
                ? Commands.withRequestId(wrappedCommand, requestIds.get())
                : wrappedCommand;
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

    /**
     * Executes the command once.
     *
     * @param lingerMs how long the command may wait to share a log entry with others
     */
    private CommandOutcome attempt(Command command, Cost cost, long lingerMs, Deadline deadline) {
        return isDryRun(command)
                ? replica.read(view -> stateMachine.dryRun(view, command, clock.millis(), cost == Cost.HIGH))
                : proposals.submitOnce(command, deadline, lingerMs);
    }

    /** Returns the stored outcome. Executes the command if that has expired meanwhile, or does not apply to it. */
    private CommandOutcome replay(Command command, Cost cost, Deadline deadline) {
        Optional<CommandOutcome> stored;
        try (StoreSnapshot snapshot = replica.snapshot()) {
            stored = stateMachine.earlierOutcome(snapshot, command, cost == Cost.HIGH);
        }
        return stored.orElseGet(() -> attempt(command, cost, 0, deadline));
    }

    private static boolean isDryRun(Command command) {
        return Commands.options(command).getDryRun();
    }

    private RegistryException rejection(ErrorDetail error, Rpc rpc, Principal caller) {
        ErrorCode code = ErrorCode.ofName(error.getCode());
        if (code == ErrorCode.FORBIDDEN || code == ErrorCode.UNAUTHENTICATED) {
            denials.record(error, caller.name(), caller.caller().credentialLabel(), rpc.name());
        }
        return new RegistryException(error);
    }

    /** A caller that retries is alive, but could not renew its new leases without their ids. */
    private void renewReplayedLeases(Message request, Message response, Principal caller) {
        if (GrantedLeases.mayGrant(request)
                && MutationResponses.result(response).getReplayed()) {
            List<Long> leases = GrantedLeases.extractIds(request, response);
            if (!leases.isEmpty()) {
                keepAlive.accept(leases, caller);
            }
        }
    }
}
