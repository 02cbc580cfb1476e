package io.meshkit.domain;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.domain.kernel.DecodedCommand;
import io.meshkit.domain.kernel.EntryApplier;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Answers one SimulateMutations request with the handlers that apply log entries. Not thread-safe. */
final class MutationSimulation {
    /** Preparing other mutations can issue secrets, call other regions, or take long. */
    private static final Pattern ALLOWED_RPCS =
            Pattern.compile("\\w+Peer|(Create|Update|Delete)Cluster|(Upsert|Delete)Shard|ReleaseConfig"
                    + "|(Put|Delete)(Config|Quota|Service|Role|(Rebalance|Issuing|Action)Policy)|(Grant|Revoke)Access");

    /** An estimate of the heap for the keys and the index rows of one mutation. */
    private static final int MUTATION_BYTES = 768;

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

    MutationSimulation(
            EntryApplier applier,
            DomainLimits limits,
            Function<Message, DecodedCommand<?>> toCommand,
            ReadMemory memory) {
        this.applier = applier;
        this.limits = limits;
        this.toCommand = toCommand;
        this.memory = memory;
    }

    SimulateMutationsResponse.Builder run(SimulateMutationsRequest request) {
        SimulateMutationsResponse.Builder response = SimulateMutationsResponse.newBuilder();
        long[] countsBefore =
                RecordKinds.ALL.stream().mapToLong(applier::recordCount).toArray();
        for (int i = 0; i < request.getMutationsCount(); i++) {
            long bytesBefore = applier.changedBytes();
            ErrorDetail refusal = evaluate(parse(request, i));
            if (refusal != null && concernsWholeCall(refusal)) {
                throw new RegistryException(refusal);
            }
            if (refusal != null) {
                response.putRefusals(i, refusal);
            }
            memory.hold(MUTATION_BYTES + applier.changedBytes() - bytesBefore);
        }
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
        return response;
    }

    private static Message parse(SimulateMutationsRequest request, int index) {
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
                    MutationOptions.newBuilder()
                            .setReason(request.getReason())
                            .setChangeTicket(request.getChangeTicket())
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

    private @Nullable ErrorDetail evaluate(Message operation) {
        try {
            CommandOutcome outcome = applier.simulate(toCommand.apply(operation));
            return outcome.hasRejection() ? outcome.getRejection() : null;
        } catch (RegistryException e) {
            return e.detail();
        }
    }

    /** The client must see these errors, to try again or in another region. */
    private static boolean concernsWholeCall(ErrorDetail refusal) {
        ErrorCode code = ErrorCode.ofName(refusal.getCode());
        return refusal.hasPrimary() || code == ErrorCode.UNAUTHENTICATED || code.retryable();
    }
}
