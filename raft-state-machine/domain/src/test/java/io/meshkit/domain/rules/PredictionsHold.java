package io.meshkit.domain.rules;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.AccessReview;
import io.meshkit.domain.CommandHandlers;
import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.query.ReadMemory;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.SimulateMutationsRequest;
import io.meshkit.v1.SimulateMutationsResponse;
import io.meshkit.v1.SimulatedMutation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rule 3: can-i, a dry run and a plan give the answer that the real call gives in the same state. */
final class PredictionsHold implements Invariant {
    private final World world;
    private @Nullable SimulateMutationsResponse simulation;
    private @Nullable CanIResponse review;

    PredictionsHold(World world) {
        this.world = world;
    }

    @Override
    public void prepare(String region, Caller caller, Message request) {
        simulation = simulate(region, caller, request);
        review = review(region, caller, request);
    }

    /** Asks about the record that the request names, if it exists. */
    private @Nullable CanIResponse review(String region, Caller caller, Message request) {
        if (!(CommandHandlers.forRequest(request) instanceof RecordHandler<?, ?> handler)
                || RegistryStateMachine.validate(Commands.wrap(request, caller)).isPresent()) {
            return null;
        }
        RecordRef<?> ref = targetOf(handler, request);
        StoreView view = world.mesh.store(region);
        return view.get(Tables.RECORDS, ref.key()) == null
                ? null
                : new AccessReview(
                                RpcRule.of(request),
                                request.getDefaultInstanceForType(),
                                handler.responsePrototype().getDescriptorForType(),
                                CanIRequest.newBuilder().setName(ref.name()).build())
                        .evaluate(view, AccessResolver.resolve(view, caller), world.nowMs())
                        .build();
    }

    @SuppressWarnings("unchecked") // The handler was looked up by the request's type.
    private static <Q extends Message> RecordRef<?> targetOf(RecordHandler<Q, ?> handler, Message request) {
        return handler.targetOf((Q) request);
    }

    private @Nullable SimulateMutationsResponse simulate(String region, Caller caller, Message request) {
        Message known = Commands.operation(world.command(caller, request));
        MutationOptions options = Requests.options(known);
        SimulateMutationsRequest plan = SimulateMutationsRequest.newBuilder()
                .setReason(options.getReason())
                .setChangeTicket(options.getChangeTicket())
                .addMutations(SimulatedMutation.newBuilder()
                        .setRpc(Requests.rpcName(known))
                        .setRequest(known.toByteString()))
                .build();
        try {
            return new RegistryStateMachine()
                    .simulate(
                            world.mesh.store(region),
                            plan,
                            caller,
                            mutation -> Commands.withRequestId(world.command(caller, mutation), "plan"),
                            world.nowMs(),
                            ReadMemory.UNLIMITED)
                    .build();
        } catch (RegistryException e) {
            // Plans do not use this RPC, or the whole call would go to another region.
            return null;
        }
    }

    @Override
    public void check(Step step) {
        MutationOptions options = step.options();
        boolean isRetry = world.steps.stream()
                        .filter(other -> other.options().getRequestId().equals(options.getRequestId()))
                        .count()
                > 1;
        if (isRetry || options.getRequestApproval() || options.getRequestId().isEmpty()) {
            return;
        }
        Registry.Answer dryRun = step.dryRun();
        String predicted = dryRun.isRejected()
                ? dryRun.error().getCode()
                : dryRun.result().getRequirementsList().stream().allMatch(PolicyRequirement::getMet) ? "" : "FORBIDDEN";
        String actual = step.answer().isRejected() ? step.answer().error().getCode() : "";
        if (!predicted.equals(actual)
                || (actual.isEmpty()
                        && dryRun.result().getChanged()
                                != step.answer().result().getChanged())) {
            world.report("3: the dry run of " + step.rpc() + " differs from the call");
        }
        if (simulation != null
                && options.getApprovalId().isEmpty()
                && !simulation
                        .getRefusalsOrDefault(0, ErrorDetail.getDefaultInstance())
                        .getCode()
                        .equals(actual)) {
            world.report("3: the simulation of " + step.rpc() + " differs from the call");
        }
        if (review != null && !dryRun.isRejected()) {
            checkReview(step, review);
        }
    }

    private void checkReview(Step step, CanIResponse answer) {
        if (!answer.getAllowed()) {
            world.report("3: can-i denies a " + step.rpc() + " that is allowed");
        } else if (step.changes().size() == 1
                && step.changes().getFirst().isUpdate()
                && List.of("config", "service")
                        .contains(step.changes().getFirst().kind())
                && !policiesOf(answer.getRequirementsList())
                        .containsAll(policiesOf(step.dryRun().result().getRequirementsList()))) {
            world.report("3: can-i omits a policy that applies to " + step.rpc());
        } else if (step.dryRun().result().getChanged()
                && !policiesOf(step.dryRun().result().getRequirementsList())
                        .containsAll(policiesOf(answer.getRequirementsList()))) {
            world.report("3: can-i names a policy that does not apply to " + step.rpc());
        }
    }

    private static List<String> policiesOf(List<PolicyRequirement> requirements) {
        return requirements.stream().map(PolicyRequirement::getPolicy).toList();
    }
}
