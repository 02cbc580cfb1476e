package io.meshkit.server.quorum.members;

import io.meshkit.api.RegistryException;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.MembersRequest;
import io.meshkit.internal.v1.MembersResponse;
import io.meshkit.raft.FatalHandler;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.raft.StartupException;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.QuorumMemberRecord.State;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node has been removed from the quorum, by querying the other members: once at start-up, and on a
 * background thread whenever it knows no leader or is missing from the Raft configuration. It also reports when the
 * others follow a leader from which this node hears nothing.
 *
 * <p>Raft alone is not enough, because a member that was down during its removal never receives that log entry. A
 * former member with an empty data directory must also not join again under its id.
 */
public final class MemberWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);
    private static final long RPC_TIMEOUT_MS = 1_000;
    private static final long INTERVAL_MS = 1_000;

    /** After this many polls in which only the other members know a leader, a network problem is reported. */
    private static final int LEADERLESS_ROUNDS_MAX = 10;

    /** How long a joining node searches for the quorum before its start fails. */
    static final long JOIN_TIMEOUT_MS = 60_000;

    private final NodeId self;
    private final MemberDirectory directory;
    private final MemberCalls calls;
    private final Thread thread;
    private volatile boolean closed;
    private volatile String leaderWarning = "";

    private MemberWatch(Replica replica, MemberDirectory directory, MemberCalls calls, FatalHandler fatalHandler) {
        this.self = replica.self();
        this.directory = directory;
        this.calls = calls;
        this.thread = Thread.ofPlatform().name("member-watch").daemon().unstarted(() -> run(replica, fatalHandler));
    }

    public static MemberWatch start(
            Replica replica, MemberDirectory directory, MemberCalls calls, FatalHandler fatalHandler) {
        MemberWatch watch = new MemberWatch(replica, directory, calls, fatalHandler);
        watch.thread.start();
        return watch;
    }

    /**
     * Called before the replica starts. Rejects a node that was removed, and a joining node that is or was a member.
     *
     * @throws StartupException if the node must not start; nothing was changed
     */
    public static void checkStart(ServerConfig config, MemberDirectory directory, MemberCalls calls)
            throws StartupException {
        // The file "identity" exists once the data directory has been initialized.
        boolean hasData = Files.exists(config.dataDirectory().resolve("identity"));
        NodeId self = new NodeId(config.node());
        if (hasData) {
            for (MembersResponse response : queryMembers(directory, calls)) {
                requireNotRemoved(self, response);
            }
        } else if (config.initialState() == ServerConfig.InitialState.JOIN) {
            findQuorum(self, directory, calls);
        }
    }

    private static void findQuorum(NodeId self, MemberDirectory directory, MemberCalls calls) throws StartupException {
        Deadline deadline = Deadline.inMs(JOIN_TIMEOUT_MS);
        while (!deadline.passed()) {
            for (MembersResponse response : queryMembers(directory, calls)) {
                requireNotRemoved(self, response);
                requireNewcomer(self, response);
                if (response.getMembersCount() > 0) {
                    directory.addReportedMembers(response.getMembersList());
                    LOG.info("Node {} found the quorum: {} members", self, response.getMembersCount());
                    return;
                }
            }
            pause();
        }
        throw new StartupException(
                "cannot join, because no member of the quorum answers; tried " + directory.otherNodes(),
                "List a running member in the setting 'members', make sure that its node port is reachable, and check"
                        + " that the quorum trusts this node's tls.raft.certificate.");
    }

    static void requireNotRemoved(NodeId self, MembersResponse response) throws StartupException {
        if (response.hasAsker() && response.getAsker().getState() == State.REMOVED) {
            // The response's "asker" field is the other member's record of this node.
            throw StartupException.removed(self);
        }
    }

    private static void requireNewcomer(NodeId self, MembersResponse response) throws StartupException {
        boolean isMember = response.getMembersList().stream()
                .anyMatch(listedMember -> listedMember.getNode().equals(self.value()));
        boolean isFormerMember = response.hasAsker() && response.getAsker().getState() != State.JOINING;
        if (isMember || isFormerMember) {
            throw new StartupException(
                    self
                            + " cannot join as a new node: it is or was a member of the quorum, but its data directory"
                            + " is empty",
                    "Check that the right volume is mounted. If the data is lost, remove the member and join under an"
                            + " id that has never been used in this quorum.");
        }
    }

    /** Returns a warning if this node hears nothing from the leader that the others follow. */
    public Optional<String> leaderWarning() {
        return Optional.of(leaderWarning).filter(warning -> !warning.isEmpty());
    }

    private void run(Replica replica, FatalHandler fatalHandler) {
        int leaderlessRounds = 0;
        while (!closed) {
            pause();
            if (!closed) {
                directory.saveKnownMembers();
            }
            boolean notInMembership = !replica.membership().contains(self);
            if (closed || (!notInMembership && replica.leader().isPresent())) {
                leaderlessRounds = 0;
                leaderWarning = "";
                continue;
            }
            List<MembersResponse> responses = queryMembers(directory, calls);
            Optional<String> leader = responses.stream()
                    .map(MembersResponse::getLeader)
                    .filter(id -> !id.isEmpty() && !id.equals(self.value()))
                    .findFirst();
            leaderlessRounds = leader.isPresent() && !notInMembership ? leaderlessRounds + 1 : 0;
            if (leaderlessRounds == LEADERLESS_ROUNDS_MAX) {
                leaderWarning = "it receives nothing from " + leader.get()
                        + ", the leader of the other members; check the network between the two Raft ports";
                LOG.warn("Member {} is cut off from the leader: {}", self, leaderWarning);
            }
            for (MembersResponse response : responses) {
                if (response.hasAsker() && response.getAsker().getState() == State.REMOVED && !closed) {
                    fatalHandler.removed(self);
                }
                if (notInMembership) {
                    directory.addReportedMembers(response.getMembersList());
                }
            }
        }
    }

    /** Queries all other nodes, and returns the responses that arrive in time. */
    private static List<MembersResponse> queryMembers(MemberDirectory directory, MemberCalls calls) {
        Set<NodeId> otherNodes = directory.otherNodes();
        List<CompletableFuture<MembersResponse>> pendingResponses = otherNodes.stream()
                .map(node -> calls.call(
                        node,
                        MemberNodeServiceGrpc.getMembersMethod(),
                        MembersRequest.getDefaultInstance(),
                        RPC_TIMEOUT_MS))
                .toList();
        List<MembersResponse> responses = new ArrayList<>();
        Deadline deadline = Deadline.inMs(RPC_TIMEOUT_MS);
        for (CompletableFuture<MembersResponse> response : pendingResponses) {
            try {
                responses.add(Waits.await(response, deadline));
            } catch (RegistryException e) {
                LOG.debug("Failed to get the member list from a member: {}", e.getMessage());
            }
        }
        return responses;
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
