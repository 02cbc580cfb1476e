package io.meshkit.domain.rules;

import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Approval;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegistryRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Rule 4: a record that a policy covers changes only with what the policy requires. An approved change goes from the
 * state that the approvers saw. The effects are read from the records, whichever RPC has changed them.
 */
final class PoliciesHold implements Invariant {
    /** The manual exempts these, and a restore is covered as a whole. */
    private static final List<String> EXEMPT_RPCS = List.of("EndAccess", "RenewToken", "AbortConfigRelease", "Restore");

    private final World world;
    private final Map<String, Step> requests = new TreeMap<>();

    PoliciesHold(World world) {
        this.world = world;
    }

    @Override
    public void check(Step step) {
        if (step.options().getRequestApproval() && !step.answer().isRejected()) {
            requests.put(step.region() + step.answer().result().getApprovalId(), step);
        }
        if (!step.isApplied() || EXEMPT_RPCS.contains(step.rpc())) {
            return;
        }
        String id = step.options().getApprovalId();
        Approval approval = step.after().containsKey("approval/" + id)
                ? Approval.getDefaultInstance()
                : step.before()
                        .getOrDefault("approval/" + id, RegistryRecord.getDefaultInstance())
                        .getApproval();
        for (Step.Change change : step.changes()) {
            if (change.kind().equals("approval")) {
                continue;
            }
            for (RegistryRecord record : step.before().values()) {
                ActionPolicy policy = record.getActionPolicy();
                effects(step, change)
                        .filter(effect -> covers(policy, effect, change) && !isMet(policy, step, approval))
                        .forEach(effect -> world.report("4: " + step.rpc() + " bypasses a policy for " + effect));
            }
            // What a purge removes depends on its document, which it does not change.
            if (!approval.getId().isEmpty()
                    && Stream.of(change.key(), change.key().replace("config_purge/", "config/"))
                            .anyMatch(key -> !Objects.equals(
                                    step.before().get(key),
                                    requests.get(step.region() + id).before().get(key)))) {
                world.report("4: an approved change starts from a state that no approver saw");
            }
        }
    }

    /** Returns the RPCs that people would name to guard against this change. */
    private static Stream<String> effects(Step step, Step.Change change) {
        Stream.Builder<String> effects = Stream.builder();
        RegistryRecord before = change.before();
        RegistryRecord after = change.after();
        if (after.hasConfig() && !abortsRelease(step)) {
            effects.add("PutConfig").add("PatchConfig").add("ReleaseConfig");
        }
        if (change.isUpdate() && after.hasPeer()) {
            addEffects(before.getPeer(), after.getPeer(), effects);
        }
        if (change.isUpdate()
                && !before.getShard().getOwnerNodeId().equals(after.getShard().getOwnerNodeId())) {
            effects.add("AssignShard");
        }
        if (change.isUpdate()
                && before.getShard().getStatus() != after.getShard().getStatus()) {
            effects.add("SetShardStatus");
        }
        if (before.hasBinding() && (change.isUpdate() || before.getBinding().getBlocked())) {
            effects.add("GrantAccess").add("RevokeAccess");
        }
        if (before.hasActionPolicy()) {
            effects.add("PutActionPolicy").add("DeleteActionPolicy");
        }
        return effects.add(step.rpc()).build();
    }

    private static boolean abortsRelease(Step step) {
        return step.request() instanceof AbortConfigReleaseRequest;
    }

    private static void addEffects(Peer before, Peer after, Stream.Builder<String> effects) {
        // A process that registers again describes its own peer.
        boolean registersAgain = (before.hasLease() || before.getStatus() == PeerStatus.PEER_STATUS_LEFT)
                && after.getLease().getId() != before.getLease().getId();
        if (!registersAgain
                && !before.getMeta().getLabelsMap().equals(after.getMeta().getLabelsMap())) {
            effects.add("LabelPeer").add("UpdatePeer");
        }
        if (!registersAgain && !before.getZone().equals(after.getZone())) {
            effects.add("UpdatePeer");
        }
        if (!before.getAdminState().name().contains("DRAIN")
                && after.getAdminState().name().contains("DRAIN")) {
            effects.add("DrainPeer");
        }
    }

    private static boolean covers(ActionPolicy policy, String effect, Step.Change change) {
        return policy.getVerbsList().stream().anyMatch(pattern -> effect.matches(pattern.replace("*", ".*")))
                && (policy.getConfigsCount() == 0
                        || (change.kind().startsWith("config")
                                && policy.getConfigsList().stream()
                                        .anyMatch(pattern -> change.name().matches(pattern.replace("*", ".*")))));
    }

    private static boolean isMet(ActionPolicy policy, Step step, Approval approval) {
        long votes = approval.getApprovedByList().stream()
                .filter(vote -> !vote.getPrincipal().equals(step.caller().principal()))
                .filter(vote -> policy.getApproversCount() == 0
                        || policy.getApproversList().contains(vote.getPrincipal())
                        || !Collections.disjoint(policy.getApproversList(), vote.getGroupsList()))
                .count();
        return votes >= policy.getRequiredApprovals()
                && !(policy.getRequireReason() && step.options().getReason().isEmpty());
    }
}
