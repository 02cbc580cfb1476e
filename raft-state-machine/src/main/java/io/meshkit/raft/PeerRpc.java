package io.meshkit.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * The RPCs that a Raft member makes to other members outside Raft itself: term queries, leader-loss polls, start
 * announcements, disk reports and checkpoint downloads. The server implements them over its node-to-node channel, with
 * mutual TLS under the Raft CA.
 */
public interface PeerRpc extends MemberTerms {

    /**
     * Asks the member whether it also considers the leader's process dead. Fails if the member does not respond in time
     * or does not support this RPC, which counts as a no.
     */
    default CompletableFuture<LeaderLossVote> requestLeaderLossVote(
            NodeId member, NodeId leader, long term, long timeoutMs) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this call to member " + member + " is not supported"));
    }

    /**
     * Sends the start history of this member's data directory to another member, which checks that the directory is not
     * an old copy. Fails if the member does not respond in time.
     */
    default CompletableFuture<GreetingReply> greet(NodeId member, Incarnations startHistory, long timeoutMs) {
        return CompletableFuture.completedFuture(GreetingReply.NO_OBJECTION);
    }

    /** Sends this member's disk report and returns the other's. Fails if there is no response in time. */
    default CompletableFuture<DiskReport> exchangeDiskReports(NodeId member, DiskReport ownReport, long timeoutMs) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("this call to member " + member + " is not supported"));
    }

    /**
     * Downloads the member's newest checkpoint into a directory, verifying every file's SHA-256, and syncs it.
     *
     * @param directory exists and is empty
     * @throws IOException if the download is incomplete; the directory's content is then useless
     */
    void fetchCheckpoint(NodeId member, Path directory) throws IOException;
}
