package io.meshkit.raft;

import io.meshkit.raft.health.DiskReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Requests that a replica makes to other members outside Raft. The server implements them over its node-to-node
 * channel (mTLS under the Raft CA).
 */
public interface PeerRpc extends MemberTerms {

    /**
     * Whether the leader is gone, as far as the member can see. Fails if the member does not answer within the timeout
     * or does not know this request, which counts as "not agreed".
     */
    default CompletableFuture<LeaderLossVote> leaderLoss(NodeId member, NodeId leader, long term, long timeoutMs) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(member + " cannot be asked"));
    }

    /**
     * Notifies the member of which data directory this one now runs on.
     *
     * @return what the member knows about that directory. Fails if the member does not answer within the timeout
     */
    default CompletableFuture<GreetingReply> greet(NodeId member, Incarnations starts, long timeoutMs) {
        return CompletableFuture.completedFuture(GreetingReply.NO_OBJECTION);
    }

    /** Sends this member's report and returns the other's. Fails if the member does not answer within the timeout. */
    default CompletableFuture<DiskReport> exchangeDiskReports(NodeId member, DiskReport own, long timeoutMs) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(member + " cannot be asked"));
    }

    /**
     * Downloads the member's newest checkpoint into a directory, verifying every file's SHA-256, and syncs it.
     *
     * @param directory exists and is empty
     * @throws IOException if the download is incomplete; the directory's content is then useless
     */
    void fetchCheckpoint(NodeId member, Path directory) throws IOException;
}
