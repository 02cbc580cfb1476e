package io.meshkit.domain.rules;

import static io.meshkit.domain.policies.ActionPolicyKind.ACTION_POLICY;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.meshkit.domain.Applied;
import io.meshkit.domain.Commands;
import io.meshkit.domain.LogPosition;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Overlay;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.Command;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.LogEntry;
import io.meshkit.v1.RegistryRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Rule 2: some administrator who can authenticate is able to undo every binding and policy, unless someone has
 * overridden that. The check does not reason about it, but has the holders of credentials try it on a copy of the state.
 */
final class AdministratorRemains implements Invariant {
    private static final List<String> KINDS = List.of("binding", "role", "token", "action_policy", "revocation");
    private static final List<String> OVERRIDES = List.of("force", "allow_lockout");

    /** Short-lived bindings and tokens have expired by then. */
    private static final long LATER_MS = 2 * 86_400_000;

    private final World world;
    private boolean isWaived;

    AdministratorRemains(World world) {
        this.world = world;
    }

    @Override
    public void prepare(String region, Caller caller, Message request) {
        Message.Builder plain = request.toBuilder();
        request.getAllFields().keySet().stream()
                .filter(field -> OVERRIDES.contains(field.getName()))
                .forEach(plain::clearField);
        isWaived |= !plain.build().equals(request)
                && world.dryRun(region, caller, plain.build()).isRejected();
    }

    @Override
    public void check(Step step) {
        // A backup brings its own policies, another region has its own credentials, and a fence stops all writes.
        isWaived |= step.isApplied()
                && List.of("Restore", "PromoteRegion", "FenceWrites").contains(step.rpc());
        // Another region does not know whether this one depends on a shared token, and its revocation must hold.
        isWaived |= !step.region().equals("eu")
                && Topology.of(world.mesh.store("eu")).record().getCredentialsShared()
                && step.changes().stream()
                        .anyMatch(
                                change -> change.isRemoval() && change.before().hasToken());
        if (!isWaived
                && step.region().equals("eu")
                && step.changes().stream()
                        .anyMatch(change -> KINDS.contains(change.kind())
                                && (!change.isCreation() || !change.after().hasToken()))
                && world.credentials.stream().noneMatch(caller -> new Attempt(caller).undoesEverything(step))) {
            world.report("2: no administrator remains after " + step.rpc());
            isWaived = true;
        }
    }

    /** What one caller tries, with everybody's help. */
    private final class Attempt {
        private final Caller caller;
        private final Overlay state = new Overlay(world.mesh.store("eu"));
        private final List<Caller> helpers = new ArrayList<>(world.credentials);
        private final RegistryStateMachine machine = new RegistryStateMachine();
        private long index = Integer.MAX_VALUE;

        Attempt(Caller caller) {
            this.caller = caller;
        }

        boolean undoesEverything(Step step) {
            List<ActionPolicy> policies = step.after().values().stream()
                    .filter(RegistryRecord::hasActionPolicy)
                    .map(RegistryRecord::getActionPolicy)
                    .toList();
            return (removes(policies) || (addsApprovers(policies) && removes(policies)))
                    && succeeds(Make.request("GrantAccess binding {principal: 'next' role: 'mesh.admin'}"));
        }

        private boolean removes(List<ActionPolicy> policies) {
            return policies.stream()
                    .filter(policy -> ACTION_POLICY.exists(state, ACTION_POLICY.refOf(policy)))
                    .allMatch(policy -> succeeds(DeleteActionPolicyRequest.newBuilder()
                            .setId(policy.getId())
                            .build()));
        }

        private boolean addsApprovers(List<ActionPolicy> policies) {
            List<String> groups = policies.stream()
                    .flatMap(policy -> policy.getApproversList().stream())
                    .toList();
            for (String name : List.of("helper-1", "helper-2")) {
                helpers.add(new Caller(
                        name,
                        Credential.newBuilder()
                                .setMethod(Caller.TOKEN_METHOD)
                                .setId(name)
                                .build()));
                Message token = IssueTokenRequest.newBuilder()
                        .setPrincipal(name)
                        .addAllGroups(groups)
                        .setTokenId(name)
                        .setSecretSha256(ByteString.copyFrom(new byte[32]))
                        .build();
                if (!succeeds(Make.request("GrantAccess binding {principal: '" + name + "' role: 'mesh.admin'}"))
                        || !succeeds(token)) {
                    return false;
                }
            }
            return true;
        }

        private boolean succeeds(Message bare) {
            Message request = Requests.withOptions(bare, Make.TICKET);
            Registry.Answer answer = apply(caller, request);
            if (!answer.isRejected() || !answer.error().getField().equals("options.approvalId")) {
                return !answer.isRejected();
            }
            answer = apply(caller, Registry.with(request, options -> options.setRequestApproval(true)));
            if (answer.isRejected()) {
                return false;
            }
            String id = answer.result().getApprovalId();
            helpers.forEach(helper -> apply(
                    helper,
                    ApproveMutationRequest.newBuilder()
                            .setId(id)
                            .setOptions(Make.TICKET)
                            .build()));
            return !apply(caller, Registry.with(request, options -> options.setApprovalId(id)))
                    .isRejected();
        }

        private Registry.Answer apply(Caller sender, Message request) {
            Command command = Commands.withRequestId(world.command(sender, request), "try-" + ++index);
            LogEntry entry = LogEntry.newBuilder()
                    .setFormat(RegistryStateMachine.LOG_FORMAT)
                    .setLeaderTimeMs(world.nowMs() + LATER_MS)
                    .addCommands(command)
                    .build();
            Applied applied = machine.apply(state, entry, new LogPosition(1, index));
            write(applied.batch());
            return Registry.answer(command, applied.outcomes().getFirst());
        }

        private void write(WriteBatch batch) {
            for (WriteBatch.Write write : batch.writes()) {
                switch (write) {
                    case WriteBatch.Put put -> state.put(put.table(), put.key(), put.value());
                    case WriteBatch.Delete delete -> state.delete(delete.table(), delete.key());
                    case WriteBatch.DeleteRange range ->
                        state.clear(new KeyRange(range.table(), range.from(), range.to()));
                }
            }
        }
    }
}
