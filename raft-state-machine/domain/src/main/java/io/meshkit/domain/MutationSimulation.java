package io.meshkit.domain;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.api.internal.Quantities;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.DecodedCommand;
import io.meshkit.domain.kernel.EntryApplier;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.quotas.NamespaceCounts;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Answers one SimulateMutations request with the handlers that apply log entries. Not thread-safe. */
final class MutationSimulation {
    /** Preparing other mutations can issue secrets, call other regions, or take long. */
    private static final Pattern ALLOWED_RPCS =
            Pattern.compile("\\w+Peer|(Create|Update|Delete)Cluster|(Upsert|Delete)Shard|ReleaseConfig"
                    + "|(Put|Delete)(Config|Quota|Service|Role|(Rebalance|Issuing|Action)Policy)|(Grant|Revoke)Access");

    /** An estimate of the heap for the keys and the index rows of one mutation. */
    private static final int MUTATION_BYTES = 768;

    private static final int REFUSAL_BYTES_MAX = 2 << 20;

    /** Mutations that need each other's effects in turn are rare. */
    private static final int ROUNDS_PER_STAGE = 5;

    /** Changes of rights and of policies come last, so that they cannot block the others. */
    private enum Stage {
        RECORDS(0),
        RIGHTS(1),
        POLICIES(2);

        final int number;

        Stage(int number) {
            this.number = number;
        }

        static Stage of(RecordKind<?> kind) {
            return kind.affectsPolicies() ? POLICIES : kind.affectsAccess() ? RIGHTS : RECORDS;
        }
    }

    private static final TreeMap<String, Message> PROTOTYPES_BY_RPC = new TreeMap<>();

    static {
        for (FieldDescriptor field :
                Command.getDescriptor().getOneofs().getFirst().getFields()) {
            Message prototype = (Message) Command.getDefaultInstance().getField(field);
            if (ALLOWED_RPCS.matcher(Requests.rpcName(prototype)).matches() && RpcRule.of(prototype) != null) {
                PROTOTYPES_BY_RPC.put(Requests.rpcName(prototype), prototype);
            }
        }
    }

    private final EntryApplier applier;
    private final DomainLimits limits;
    private final Function<Message, DecodedCommand<?>> toCommand;
    private final ReadMemory memory;
    private final SimulateMutationsRequest request;
    private final SimulateMutationsResponse.Builder response = SimulateMutationsResponse.newBuilder();
    private long refusalBytes;

    MutationSimulation(
            EntryApplier applier,
            DomainLimits limits,
            Function<Message, DecodedCommand<?>> toCommand,
            ReadMemory memory,
            SimulateMutationsRequest request) {
        this.applier = applier;
        this.limits = limits;
        this.toCommand = toCommand;
        this.memory = memory;
        this.request = request;
    }

    SimulateMutationsResponse.Builder run() {
        checkRequest();
        long[] countsBefore =
                RecordKinds.ALL.stream().mapToLong(applier::recordCount).toArray();
        SortedMap<Integer, DecodedCommand<?>> commands = new TreeMap<>();
        for (int i = 0; i < request.getMutationsCount(); i++) {
            memory.hold(MUTATION_BYTES);
            Message operation = parse(i);
            try {
                DecodedCommand<?> command = toCommand.apply(operation);
                if (command.validationError().isPresent()) {
                    throw new RegistryException(command.validationError().get());
                }
                commands.put(i, command);
            } catch (RegistryException e) {
                refuse(i, e.detail());
            }
        }
        request.getOtherPartsMap()
                .forEach((namespace, shards) ->
                        NamespaceCounts.assume(applier.simulatedState(), namespace, shards.getCreated()));
        if (request.getChooseOrder()) {
            evaluateInRounds(commands);
        } else {
            commands.forEach(this::evaluate);
        }
        checkRoom(countsBefore);
        return response;
    }

    /** Bounds the cost before any work is done: each mutation gets a copy of the reason and the ticket. */
    private void checkRequest() {
        Check check = new Check()
                .atMost(DomainLimits.SIMULATED_MUTATIONS_MAX, request.getMutationsCount(), "mutations", "elements")
                .atMost(request.getMutationsCount(), request.getOtherPartsCount(), "otherParts", "entries")
                .options(sharedOptions().build());
        request.getOtherPartsMap()
                .forEach((namespace, shards) -> check.id("otherParts", namespace)
                        .that(
                                shards.getCreated() >= 0,
                                () -> Errors.negative("otherParts.created", shards.getCreated()))
                        .that(
                                shards.getRemoved() >= 0,
                                () -> Errors.negative("otherParts.removed", shards.getRemoved())));
        check.error().ifPresent(error -> {
            throw new RegistryException(error);
        });
    }

    /** A refused mutation has no effect, so it can be tried again on the same state once others have been accepted. */
    private void evaluateInRounds(SortedMap<Integer, DecodedCommand<?>> commands) {
        response.addAllRounds(Collections.nCopies(request.getMutationsCount(), 0));
        SortedMap<Integer, DecodedCommand<?>> waiting = new TreeMap<>();
        for (Stage stage : Stage.values()) {
            SortedMap<Integer, DecodedCommand<?>> own = new TreeMap<>(commands);
            own.values().removeIf(command -> Stage.of(targetOf(command).kind()) != stage);
            int firstRound = stage.number * ROUNDS_PER_STAGE;
            boolean hasProgress =
                    evaluateRound(own, firstRound) | (stage == Stage.RECORDS && removeShardsOfOtherParts());
            waiting.putAll(own);
            for (int round = 1; round < ROUNDS_PER_STAGE && hasProgress; round++) {
                hasProgress = evaluateRound(waiting, firstRound + round);
            }
        }
    }

    /** Removes the accepted commands from the map, and returns true if there were any. */
    private boolean evaluateRound(SortedMap<Integer, DecodedCommand<?>> commands, int round) {
        TreeSet<byte[]> refusedRecords = new TreeSet<>(Arrays::compareUnsigned);
        int countBefore = commands.size();
        for (int index : List.copyOf(commands.keySet())) {
            DecodedCommand<?> command = Objects.requireNonNull(commands.get(index));
            byte[] key = targetOf(command).key();
            if (!refusedRecords.contains(key) && evaluate(index, command)) {
                commands.remove(index);
                response.setRounds(index, round);
            } else {
                refusedRecords.add(key);
            }
        }
        return commands.size() < countBefore;
    }

    private boolean removeShardsOfOtherParts() {
        request.getOtherPartsMap()
                .forEach((namespace, shards) ->
                        NamespaceCounts.assume(applier.simulatedState(), namespace, -shards.getRemoved()));
        return request.getOtherPartsMap().values().stream().anyMatch(shards -> shards.getRemoved() > 0);
    }

    private static <Q extends Message> RecordRef<?> targetOf(DecodedCommand<Q> command) {
        return ((RecordHandler<Q, ?>) command.handler()).targetOf(command.operation());
    }

    private void checkRoom(long[] countsBefore) {
        for (int i = 0; i < countsBefore.length; i++) {
            RecordKind<?> kind = RecordKinds.ALL.get(i);
            long added = request.getAddedRecordsOrDefault(kind.name(), 0);
            // Only a caller that may create such records learns anything about their number.
            if (applier.recordCount(kind) > countsBefore[i] && added > kind.countMax(limits) - countsBefore[i]) {
                response.setExceededLimit(Errors.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the registry has no room for " + added + " more " + Errors.plural(kind.name())
                                + "; its limit is " + kind.countMax(limits),
                        "Add fewer records, or delete those that are no longer needed."));
            }
        }
    }

    private MutationOptions.Builder sharedOptions() {
        return MutationOptions.newBuilder().setReason(request.getReason()).setChangeTicket(request.getChangeTicket());
    }

    private Message parse(int index) {
        SimulatedMutation mutation = request.getMutations(index);
        Message prototype = PROTOTYPES_BY_RPC.get(mutation.getRpc());
        if (prototype == null) {
            throw RegistryException.invalidField(
                    "mutations[" + index + "].rpc",
                    "this RPC cannot be simulated",
                    "Use one of: " + String.join(", ", PROTOTYPES_BY_RPC.keySet()) + ".");
        }
        try {
            Message operation = prototype.getParserForType().parseFrom(mutation.getRequest());
            MutationOptions own = Requests.options(operation);
            return Requests.withOptions(
                    operation,
                    sharedOptions()
                            .setFileModeValue(own.getFileModeValue())
                            .setUndoDecision(own.getUndoDecision())
                            .setIfMatch(own.getIfMatch())
                            .setIfNoneMatch(own.getIfNoneMatch())
                            .setExpectedVersion(own.getExpectedVersion())
                            .build());
        } catch (InvalidProtocolBufferException e) {
            throw RegistryException.invalidField(
                    "mutations[" + index + "].request",
                    "this is not a request of " + mutation.getRpc(),
                    "Send the request in protobuf's binary format.");
        }
    }

    /** Returns true if the command is accepted. */
    private boolean evaluate(int index, DecodedCommand<?> command) {
        long bytesBefore = applier.changedBytes();
        CommandOutcome outcome = applier.simulate(command);
        memory.hold(applier.changedBytes() - bytesBefore);
        refusalBytes -= response.getRefusalsOrDefault(index, ErrorDetail.getDefaultInstance())
                .getSerializedSize();
        response.removeRefusals(index);
        if (outcome.hasRejection()) {
            refuse(index, outcome.getRejection());
        }
        return !outcome.hasRejection();
    }

    private void refuse(int index, ErrorDetail refusal) {
        if (concernsWholeCall(refusal)) {
            throw new RegistryException(refusal);
        }
        response.putRefusals(index, refusal);
        refusalBytes += refusal.getSerializedSize();
        if (refusalBytes > REFUSAL_BYTES_MAX) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "the errors of the refused mutations exceed " + Quantities.formatBytes(REFUSAL_BYTES_MAX),
                    "Simulate fewer at a time.");
        }
    }

    /** The client must see these errors, to try again or in another region. */
    private static boolean concernsWholeCall(ErrorDetail refusal) {
        ErrorCode code = ErrorCode.ofName(refusal.getCode());
        return refusal.hasPrimary() || code == ErrorCode.UNAUTHENTICATED || code.retryable();
    }
}
