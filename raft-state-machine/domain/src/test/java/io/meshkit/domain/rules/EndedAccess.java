package io.meshkit.domain.rules;

import io.meshkit.domain.Registry;
import io.meshkit.domain.access.AccessResolver;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.ApproveMutationRequest;
import io.meshkit.v1.Binding;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.RegionState;
import io.meshkit.v1.RevokeAccessRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Rule 1: once a principal's access has ended, none of its earlier credentials and approval votes has any effect. Only an
 * explicit unblock gives it the rights of its groups again.
 */
final class EndedAccess implements Invariant {
    static final String DELAYED = "1: a policy delays the end of access";

    private final World world;

    /** The position in replication from which each credential must be useless. */
    private final Map<Caller, Long> voidFrom = new LinkedHashMap<>();

    private final Set<String> blocked = new TreeSet<>();

    /** Each vote as "region approval principal", and whether the voter's access has ended since. */
    private final Map<String, Boolean> isVoteVoid = new TreeMap<>();

    /** For each approval, as "region approval ", the principals whose access has ended since it was requested. */
    private final Map<String, Set<String>> endedSinceRequest = new TreeMap<>();

    EndedAccess(World world) {
        this.world = world;
    }

    @Override
    public void check(Step step) {
        if (step.request() instanceof EndAccessRequest request) {
            onEnd(step, request.getPrincipal());
        }
        for (Step.Change change : step.changes()) {
            Binding removed = change.before().getBinding();
            if (removed.getBlocked() && step.request() instanceof RevokeAccessRequest) {
                blocked.remove(removed.getPrincipal());
            }
            checkVotes(step, change);
            checkApprovedGrant(step, change);
        }
        for (String region : world.mesh.regions.keySet()) {
            RegionState state = world.mesh.state(region);
            voidFrom.forEach((caller, sequence) -> {
                if (state.getPosition().getSequence() >= sequence && hasRights(region, caller)) {
                    world.report("1: an earlier " + caller.credential().getMethod()
                            + " credential works after the end of access");
                }
            });
        }
        if (step.region().equals(world.primary())
                && world.credentials.stream()
                        .anyMatch(caller -> blocked.contains(caller.principal()) && hasRights(step.region(), caller))) {
            world.report("1: a block is lifted without an explicit command");
        }
    }

    private void onEnd(Step step, String principal) {
        if (step.answer().isRejected() && step.answer().error().getField().startsWith("options.")) {
            world.report(DELAYED);
        }
        if (!step.isApplied()) {
            return;
        }
        long sequence = world.mesh.state(step.region()).getPosition().getSequence();
        for (Caller caller : world.credentials) {
            if (caller.principal().equals(principal)) {
                // The test's own administrator has no credential that the registry could date.
                if (!caller.equals(Registry.ROOT)) {
                    voidFrom.putIfAbsent(caller, sequence);
                }
                if (caller.credential().getMethod().equals(Caller.JWT_METHOD)) {
                    blocked.add(principal);
                }
            }
        }
        endedSinceRequest.forEach((approval, ended) -> {
            if (approval.startsWith(step.region())) {
                ended.add(principal);
            }
        });
        isVoteVoid.replaceAll(
                (vote, isVoid) -> isVoid || (vote.startsWith(step.region()) && vote.endsWith(" " + principal)));
    }

    private void checkApprovedGrant(Step step, Step.Change change) {
        if (change.after().hasApproval() && !change.isUpdate()) {
            endedSinceRequest.put(step.region() + " " + change.name() + " ", new TreeSet<>());
        }
        String used = step.options().getApprovalId();
        Set<String> ended = endedSinceRequest.getOrDefault(step.region() + " " + used + " ", Set.of());
        Binding before = change.before().getBinding();
        if (step.changes().stream()
                        .anyMatch(each -> each.isRemoval() && each.name().equals(used))
                && (ended.contains(change.after().getBinding().getPrincipal())
                        || ended.contains(change.after().getToken().getPrincipal())
                        || (before.getBlocked() && ended.contains(before.getPrincipal())))) {
            world.report("1: an approval from before the end of access gives access back");
        }
    }

    private void checkVotes(Step step, Step.Change change) {
        String approval = step.region() + " " + change.name() + " ";
        if (change.after().hasApproval() && step.request() instanceof ApproveMutationRequest) {
            isVoteVoid.put(approval + step.caller().principal(), false);
        }
        if (change.isRemoval()
                && change.name().equals(step.options().getApprovalId())
                && change.before().getApproval().getApprovedByList().stream()
                        .anyMatch(vote -> isVoteVoid.getOrDefault(approval + vote.getPrincipal(), false))) {
            world.report("1: a vote counts after the end of the voter's access");
        }
    }

    private boolean hasRights(String region, Caller caller) {
        return !AccessResolver.resolve(world.mesh.store(region), caller)
                .heldRights(world.nowMs())
                .isEmpty();
    }
}
