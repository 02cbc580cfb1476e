package io.meshkit.server.quorum.members;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.ChangeMembersRequest;
import io.meshkit.internal.v1.CurrentTermRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.internal.v1.NodeServiceGrpc;
import io.meshkit.raft.Member;
import io.meshkit.raft.Membership;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.QuorumChange;
import io.meshkit.v1.QuorumMemberRecord;
import io.meshkit.v1.QuorumMemberRecord.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs Raft membership changes (add, remove and replace) on the leader, one at a time, after checking that each is
 * safe.
 *
 * <p>Each step is written to the member's record before it is performed, so a change that a leader failure interrupts
 * can be continued by repeating the request. A new member first catches up without a vote, and then becomes a voter.
 * Thread-safe; each change runs on its own thread.
 */
public final class MemberChanges {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
    private static final long PROBE_TIMEOUT_MS = 1_500;

    private final Replica replica;
    private final MemberDirectory directory;
    private final MemberCalls calls;
    /** Prevents the removal of the last member that can issue certificates. */
    private final IssuerGuard issuerGuard;

    private final MemberRecords memberRecords;
    private final Executor executor;
    private final LongSupplier clockMs;
    private QuorumChange latestChange = QuorumChange.getDefaultInstance();
    private @Nullable CompletableFuture<Void> changeInProgress;

    /**
     * Creates the service.
     *
     * @param executor runs the changes, which block
     */
    public MemberChanges(
            Replica replica,
            MemberDirectory directory,
            MemberCalls calls,
            IssuerGuard issuerGuard,
            Executor executor,
            LongSupplier clockMs) {
        this.issuerGuard = issuerGuard;
        this.replica = replica;
        this.directory = directory;
        this.calls = calls;
        this.memberRecords = new MemberRecords(replica);
        this.executor = executor;
        this.clockMs = clockMs;
    }

    /** Returns the latest change that this node has started as the leader, or the default instance. */
    public synchronized QuorumChange latestChange() {
        return latestChange;
    }

    /**
     * Checks the request and begins the change.
     *
     * @return completes when the change is over; exceptionally with a {@link RegistryException} if it failed
     * @throws RegistryException if it cannot begin; nothing was changed then
     */
    public CompletableFuture<Void> begin(ChangeMembersRequest request) {
        if (!replica.isLeader()) {
            throw MemberErrors.notLeader(replica.self());
        }
        return switch (request.getChangeCase()) {
            case ADD -> {
                Requester requester =
                        new Requester(request.getPrincipal(), request.getAdd().getOptions());
                Member joiningMember = MemberRequests.toMember(request.getAdd());
                yield startExclusively("add", joiningMember.id(), () -> add(requester, joiningMember));
            }
            case REMOVE -> {
                Requester requester = new Requester(
                        request.getPrincipal(), request.getRemove().getOptions());
                NodeId leavingNode =
                        MemberRequests.parseNodeId("node", request.getRemove().getNode());
                yield startExclusively(
                        "remove",
                        leavingNode,
                        () -> remove(requester, leavingNode, request.getRemove().getForce()));
            }
            case REPLACE -> {
                Requester requester = new Requester(
                        request.getPrincipal(), request.getReplace().getOptions());
                Member joiningMember = MemberRequests.toMember(request.getReplace());
                NodeId leavingNode = MemberRequests.parseNodeId(
                        "replaced", request.getReplace().getReplaced());
                yield startExclusively("replace", joiningMember.id(), leavingNode, () -> {
                    boolean isRepeated =
                            isRemoved(leavingNode) && replica.membership().contains(joiningMember.id());
                    if (!isRepeated) {
                        requireRemovable(leavingNode);
                    }
                    add(requester, joiningMember);
                    remove(requester, leavingNode, request.getReplace().getForce());
                });
            }
            case CHANGE_NOT_SET ->
                throw RegistryException.invalidField(
                        "change",
                        "the leader's version does not support this kind of membership change",
                        "Upgrade all members.");
        };
    }

    record Requester(String principal, MutationOptions options) {}

    /** Begins a change, unless one is in progress. */
    CompletableFuture<Void> startExclusively(String kind, NodeId node, Runnable steps) {
        return startExclusively(kind, node, null, steps);
    }

    private CompletableFuture<Void> startExclusively(
            String kind, NodeId node, @Nullable NodeId replaced, Runnable steps) {
        CompletableFuture<Void> completion = new CompletableFuture<>();
        synchronized (this) {
            if (changeInProgress != null && !changeInProgress.isDone()) {
                throw RegistryException.precondition(
                        "a membership change is in progress: " + latestChange.getKind() + " " + latestChange.getNode()
                                + ", " + latestChange.getPhase(),
                        "Wait for it to finish, then retry. If a joining node cannot catch up, stop that node. To see"
                                + " the progress, run: omnirelay quorum members list");
            }
            changeInProgress = completion;
            latestChange = QuorumChange.newBuilder()
                    .setKind(kind)
                    .setNode(node.value())
                    .setReplaced(replaced == null ? "" : replaced.value())
                    .setStartedAt(Timestamps.fromMillis(clockMs.getAsLong()))
                    .build();
        }
        executor.execute(() -> run(steps, completion));
        return completion;
    }

    private void run(Runnable steps, CompletableFuture<Void> completion) {
        try {
            steps.run();
            setPhase("done", "");
            completion.complete(null);
        } catch (RuntimeException e) {
            RegistryException error = Waits.asRegistryException(e);
            QuorumChange change = latestChange();
            LOG.warn(
                    "The membership change ({} {}) failed: {}. To see the current members, run:"
                            + " omnirelay quorum members list",
                    change.getKind(),
                    change.getNode(),
                    error.getMessage());
            setPhase("failed", String.valueOf(error.getMessage()));
            completion.completeExceptionally(error);
        }
    }

    private synchronized void setPhase(String phase, String error) {
        latestChange = latestChange.toBuilder().setPhase(phase).setError(error).build();
    }

    private void add(Requester requester, Member joiningMember) {
        setPhase("joining", "");
        Membership membership = stableMembership();
        Optional<Member> existingMember = membership.find(joiningMember.id());
        if (existingMember.isPresent()) {
            requireSameAddress(existingMember.get(), joiningMember);
            recordState(requester, joiningMember, State.MEMBER);
            return;
        }
        MemberRequests.requireFreeAddresses(joiningMember, Roster.of(replica).members());
        requireNewId(joiningMember.id());
        requireReachable(joiningMember);
        recordState(requester, joiningMember, State.JOINING);
        LOG.info("Node {} is joining and catching up", joiningMember.id());
        try {
            Waits.await(
                    replica.changeMembers(membership, membership.membersWith(joiningMember)),
                    MemberRequests.NO_DEADLINE);
        } catch (RegistryException e) {
            if (!replica.membership().contains(joiningMember.id())) {
                clearRecord(requester, joiningMember);
            }
            throw e;
        }
        recordState(requester, joiningMember, State.MEMBER);
        issuerGuard.onMemberAdded(joiningMember.id());
        LOG.info("Node {} is now a voting member", joiningMember.id());
    }

    /** Checks that the node responds, and that its version supports the quorum's feature level (enabled features). */
    private void requireReachable(Member joiningMember) {
        // Makes the new member's address known, so that it can be called before it has joined.
        directory.addReportedMembers(List.of(QuorumMembers.toProto(joiningMember)));
        MembersResponse response;
        try {
            response = Waits.await(
                    calls.call(
                            joiningMember.id(),
                            MemberNodeServiceGrpc.getMembersMethod(),
                            MembersRequest.getDefaultInstance(),
                            PROBE_TIMEOUT_MS),
                    Deadline.inMs(PROBE_TIMEOUT_MS));
        } catch (RegistryException e) {
            throw RegistryException.precondition(
                    joiningMember.id() + " does not answer at "
                            + joiningMember.addresses().node(),
                    "Retry if the node is still starting. If it is running, check the address and the firewall. It must"
                            + " be started with node.initial-state: join and a member certificate of this quorum for"
                            + " its node id.");
        }
        int supportedLevel = FeatureLevel.ofMember(response.getFeatureLevelMax());
        int level = replica.featureLevel();
        if (supportedLevel < level) {
            throw RegistryException.precondition(
                    joiningMember.id() + " supports only feature level " + supportedLevel
                            + ", but the quorum is at level " + level,
                    "Upgrade it to the version of the other members.");
        }
    }

    /** Clears the record of a failed join, so that the node can try again under the same id. */
    private void clearRecord(Requester requester, Member joiningMember) {
        try {
            memberRecords.write(
                    requester.principal(),
                    requester.options(),
                    QuorumMemberRecord.newBuilder()
                            .setNode(joiningMember.id().value())
                            .build());
        } catch (RegistryException e) {
            LOG.warn(
                    "Node {} failed to join, and its entry as a joining node could not be cleared: {}. It"
                            + " does not count towards the majority, and can be added again under the same id",
                    joiningMember.id(),
                    e.getMessage());
        }
    }

    private static void requireSameAddress(Member existingMember, Member joiningMember) {
        if (!existingMember.address().equals(joiningMember.address())) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    existingMember.id() + " is already a member, at " + existingMember.address(),
                    "Give the new node a different id.");
        }
    }

    private void requireNewId(NodeId id) {
        Optional<QuorumMemberRecord> formerRecord =
                memberRecords.find(id).filter(record -> record.getState() != State.JOINING);
        if (formerRecord.isPresent() && formerRecord.get().getState() == State.MEMBER) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    id + " is already a member, and is being repaired",
                    "Do not add it again: it rejoins automatically once it is running. Its log shows what it is waiting"
                            + " for.");
        }
        if (formerRecord.isPresent()) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    id + " was a member of the quorum before, and node ids cannot be reused",
                    MemberErrors.NEW_ID_HINT);
        }
    }

    private void remove(Requester requester, NodeId leavingNode, boolean force) {
        setPhase("leaving", "");
        Membership membership = stableMembership();
        if (isRemoved(leavingNode) && !membership.contains(leavingNode)) {
            return;
        }
        Member member = requireRemovable(leavingNode);
        if (!force) {
            issuerGuard.requireAnotherIssuer(leavingNode);
        }
        if (membership.contains(leavingNode)) {
            removeFromConfiguration(requester, member, membership);
        }
        recordState(requester, member, State.REMOVED);
        LOG.info("Node {} is no longer a member", leavingNode);
    }

    private boolean isRemoved(NodeId node) {
        return memberRecords
                .find(node)
                .filter(record -> record.getState() == State.REMOVED)
                .isPresent();
    }

    private void removeFromConfiguration(Requester requester, Member member, Membership membership) {
        recordState(requester, member, State.LEAVING);
        try {
            Waits.await(
                    replica.changeMembers(membership, membership.membersWithout(member.id())),
                    MemberRequests.NO_DEADLINE);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.PRECONDITION_FAILED) {
                recordState(requester, member, State.MEMBER);
            }
            throw e;
        }
    }

    /**
     * Takes a member that has lost its data out of the Raft configuration. Its record stays MEMBER, so that it stays on
     * the roster and can rejoin under its id.
     */
    void removeForRejoin(Requester requester, NodeId id) {
        setPhase("leaving", "");
        Membership membership = stableMembership();
        Member member = membership.find(id).orElse(null);
        if (member == null) {
            // It has lost its data again during a repair. A new log entry gives this attempt a higher index than the
            // last.
            memberRecords
                    .find(id)
                    .ifPresent(record -> recordState(requester, QuorumMembers.toMember(record), record.getState()));
            return;
        }
        requireMajorityWithout(id, membership.voters());
        recordState(requester, member, State.MEMBER);
        Waits.await(
                replica.changeMembers(membership, membership.membersWithout(member.id())), MemberRequests.NO_DEADLINE);
        LOG.warn(
                "Member {} has lost its data, and cannot vote until it has copied the data again. It does"
                        + " so and rejoins automatically; to follow its progress, run: omnirelay quorum status",
                member.id());
    }

    void addAfterRejoin(Requester requester, Member member) {
        setPhase("joining", "");
        Membership membership = stableMembership();
        if (!membership.contains(member.id())) {
            MemberRequests.requireFreeAddresses(member, membership.members());
            requireReachable(member);
            Waits.await(replica.changeMembers(membership, membership.membersWith(member)), MemberRequests.NO_DEADLINE);
        }
        recordState(requester, member, State.MEMBER);
        LOG.info("Member {} has rejoined with the other members' data, and votes again", member.id());
    }

    private Member requireRemovable(NodeId leavingNode) {
        Roster roster = Roster.of(replica);
        Member member = roster.find(leavingNode)
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        leavingNode + " is not a member of the quorum",
                        "Specify one of " + roster.ids() + "."));
        if (leavingNode.equals(replica.self())) {
            throw RegistryException.precondition(
                    "cannot remove " + leavingNode + " while it is the leader",
                    "Transfer leadership first: omnirelay quorum transfer-leadership");
        }
        if (member.role() == Member.Role.VOTER) {
            requireMajorityWithout(leavingNode, roster.permanentMembers());
        }
        return member;
    }

    /** Checks that a majority of the remaining members votes and is reachable. */
    private void requireMajorityWithout(NodeId leavingNode, List<Member> members) {
        List<Member> remainingMembers = members.stream()
                .filter(member -> !member.id().equals(leavingNode))
                .toList();
        List<NodeId> remainingVoters = remainingMembers.stream().map(Member::id).toList();
        List<NodeId> unreachable = new ArrayList<>();
        List<CompletableFuture<Boolean>> probes = remainingMembers.stream()
                .map(member -> member.role() == Member.Role.VOTER
                        ? isReachable(member.id())
                        : CompletableFuture.completedFuture(false))
                .toList();
        for (int i = 0; i < remainingVoters.size(); i++) {
            if (!probes.get(i).join()) {
                unreachable.add(remainingVoters.get(i));
            }
        }
        if (remainingVoters.size() - unreachable.size() < remainingVoters.size() / 2 + 1) {
            throw RegistryException.precondition(
                    "cannot remove " + leavingNode
                            + ", because the quorum would have no majority: of the remaining members " + remainingVoters
                            + ", " + unreachable + " do not answer or are being repaired",
                    "Start the unavailable members, or remove them first, one at a time.");
        }
    }

    /** Returns the Raft membership, or throws if a configuration change is still in progress. */
    private Membership stableMembership() {
        Membership membership = replica.membership();
        if (membership.changing()) {
            throw MemberErrors.changeNotCommitted();
        }
        return membership;
    }

    private CompletableFuture<Boolean> isReachable(NodeId node) {
        return node.equals(replica.self())
                ? CompletableFuture.completedFuture(true)
                : calls.call(
                                node,
                                NodeServiceGrpc.getCurrentTermMethod(),
                                CurrentTermRequest.getDefaultInstance(),
                                PROBE_TIMEOUT_MS)
                        .handle((term, failure) -> failure == null);
    }

    private void recordState(Requester requester, Member member, State state) {
        memberRecords.write(requester.principal(), requester.options(), QuorumMembers.toRecord(member, state));
    }

    /** Returns a slightly earlier deadline, which leaves time to send the response. */
    static Deadline waitDeadline(Deadline deadline) {
        return Deadline.inMs(Math.max(1, deadline.remainingMs() - MemberRequests.RESPONSE_RESERVE_MS));
    }
}
