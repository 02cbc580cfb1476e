package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.FinalizeRequest;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.raft.Member;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.v1.Command;
import io.meshkit.v1.FinalizeUpgradeResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Finalizes a rolling upgrade on the Raft leader, by raising the quorum's feature level to the highest one that all
 * members support. The feature level is a replicated number that enables new behaviour; it never decreases.
 * Thread-safe; blocks.
 */
public final class Upgrades {
    private static final long RPC_TIMEOUT_MS = 2_000;
    private static final long PROPOSAL_TIMEOUT_MS = 10_000;

    private final Replica replica;
    private final MemberCalls calls;
    private final String version;

    /** @param version this node's software version */
    public Upgrades(Replica replica, MemberCalls calls, String version) {
        this.replica = replica;
        this.calls = calls;
        this.version = version;
    }

    /**
     * Raises the feature level, unless this is a dry run or the level is already the newest.
     *
     * @throws RegistryException if a member is unreachable or supports no higher level; nothing was changed
     */
    public FinalizeUpgradeResponse finalizeUpgrade(FinalizeRequest request, Deadline deadline) {
        if (!replica.isLeader()) {
            throw MemberErrors.notLeader(replica.self());
        }
        int currentLevel = replica.featureLevel();
        int targetLevel = currentLevel == FeatureLevel.NEWEST ? currentLevel : commonLevel(currentLevel);
        MutationOptions options = request.getRequest().getOptions();
        if (targetLevel > currentLevel && !options.getDryRun()) {
            raise(request.getPrincipal(), options, targetLevel, version, deadline);
        }
        return FinalizeUpgradeResponse.newBuilder()
                .setFeatureLevel(targetLevel)
                .setFormerFeatureLevel(currentLevel)
                .build();
    }

    /** Returns the highest level that all members support, or throws if it is not above the current one. */
    private int commonLevel(int currentLevel) {
        Support support = askMembers(currentLevel + 1);
        if (!support.problems().isEmpty()) {
            throw RegistryException.precondition(
                    "cannot raise the feature level above " + currentLevel + ": "
                            + String.join("; ", support.problems()),
                    "Upgrade or start those members, or remove them from the quorum. Then retry.");
        }
        return support.commonLevel();
    }

    /**
     * What the members support.
     *
     * @param commonLevel the highest level that all members that answered support
     * @param problems one clause for each member that does not answer, or does not support the wanted level
     */
    record Support(int commonLevel, List<String> problems) {}

    Support askMembers(int wantedLevel) {
        Map<NodeId, CompletableFuture<MembersResponse>> responses = new LinkedHashMap<>();
        for (Member member : Roster.of(replica).members()) {
            if (!member.id().equals(replica.self())) {
                responses.put(
                        member.id(),
                        calls.call(
                                member.id(),
                                MemberNodeServiceGrpc.getMembersMethod(),
                                MembersRequest.getDefaultInstance(),
                                RPC_TIMEOUT_MS));
            }
        }
        int commonLevel = FeatureLevel.NEWEST;
        List<String> problems = new ArrayList<>();
        for (Map.Entry<NodeId, CompletableFuture<MembersResponse>> member : responses.entrySet()) {
            try {
                MembersResponse response = Waits.await(member.getValue(), Deadline.inMs(RPC_TIMEOUT_MS));
                int supportedLevel = FeatureLevel.ofMember(response.getFeatureLevelMax());
                commonLevel = Math.min(commonLevel, supportedLevel);
                if (supportedLevel < wantedLevel) {
                    problems.add(member.getKey() + " runs "
                            + (response.getVersion().isEmpty()
                                    ? "an older version"
                                    : "version " + response.getVersion())
                            + ", which supports only feature level " + supportedLevel);
                }
            } catch (RegistryException e) {
                problems.add(member.getKey() + " does not answer");
            }
        }
        return new Support(commonLevel, problems);
    }

    void raise(String principal, MutationOptions callerOptions, int level, String firstVersion, Deadline deadline) {
        RaiseFeatureLevelRequest request = RaiseFeatureLevelRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder()
                        .setRequestId(RequestIds.next("upgrade"))
                        .setReason(callerOptions.getReason())
                        .setChangeTicket(callerOptions.getChangeTicket()))
                .setLevel(level)
                .setVersion(firstVersion)
                .build();
        Command command = Commands.wrapAsSystem(request, principal);
        long waitMs = Math.min(PROPOSAL_TIMEOUT_MS, deadline.remainingMs());
        Waits.awaitAccepted(replica.propose(command, waitMs), Deadline.inMs(waitMs));
    }
}
