package io.omnirelay.cli.ops.drain;

import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditOutcome;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ListAuditHeadsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerStatus;
import io.omnirelay.cli.common.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What an interrupted rolling drain has done, according to the audit history. Each map has the latest entry by peer id.
 *
 * @param lastBatchResumes the resumes of the last batch, whose peers may have stopped the run
 */
record RunHistory(
        Map<String, AuditEntry> drains, Map<String, AuditEntry> resumes, Map<String, AuditEntry> lastBatchResumes) {
    /** @param startRevision the run's first revision, or 0 for a new run */
    static RunHistory read(Session session, long startRevision, int batchSize) {
        if (startRevision == 0) {
            return new RunHistory(Map.of(), Map.of(), Map.of());
        }
        List<AuditEntry> resumes = entries(session, startRevision, "ResumePeer");
        return new RunHistory(
                byPeer(entries(session, startRevision, "DrainPeer")),
                byPeer(resumes),
                byPeer(resumes.subList(Math.max(0, resumes.size() - batchSize), resumes.size())));
    }

    boolean wasDrained(Peer peer) {
        return drains.containsKey(peer.getId());
    }

    boolean wasResumed(Peer peer) {
        return resumes.containsKey(peer.getId());
    }

    /** Returns true if a peer of the last batch has stopped, or has registered again, since its return to service. */
    boolean hasStoppedSinceResume(Peer peer) {
        AuditEntry resume = lastBatchResumes.get(peer.getId());
        // A peer that was replaced had left before it was resumed, and has not changed since.
        return resume != null
                && peer.getMeta().getModRevision() > resume.getRevision()
                && (peer.getStatus() != PeerStatus.PEER_STATUS_ALIVE
                        || Timestamps.compare(peer.getLease().getGrantedAt(), resume.getTime()) > 0);
    }

    private static List<AuditEntry> entries(Session session, long startRevision, String rpcName) {
        return session.client()
                .pages(
                        AuditServiceGrpc.getListAuditHeadsMethod(),
                        ListAuditHeadsRequest.newBuilder()
                                .setPage(PageRequest.newBuilder().setSize(500))
                                .setKind("peer")
                                .setVerb(rpcName)
                                .setFromRevision(startRevision)
                                .setOutcome(AuditOutcome.AUDIT_OUTCOME_APPLIED)
                                .build(),
                        session.settings())
                .records(AuditEntry.class)
                .toList();
    }

    private static Map<String, AuditEntry> byPeer(List<AuditEntry> entries) {
        Map<String, AuditEntry> byPeer = new HashMap<>();
        entries.forEach(entry -> entry.getChangesList().forEach(change -> byPeer.put(change.getName(), entry)));
        return byPeer;
    }
}
