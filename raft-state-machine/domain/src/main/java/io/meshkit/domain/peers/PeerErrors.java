package io.meshkit.domain.peers;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rows.IndexScans;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Peer;

/** The errors of mutations of peers. */
final class PeerErrors {
    private PeerErrors() {}

    // Registrations and updates

    static ErrorDetail downWithLease() {
        return Errors.invalid("leaseTtl", "a peer that is registered as down cannot have a lease", "Omit leaseTtl.");
    }

    static ErrorDetail downBeforeLeaving(Peer current) {
        return Errors.precondition(
                "peer " + current.getId() + " cannot be registered as down, because it exists and may still be running",
                "To mark an existing peer as down, call LeavePeer with the reason.");
    }

    static ErrorDetail alreadyExists(Peer current) {
        return Errors.alreadyExists(
                "peer",
                current.getId(),
                current.getMeta().getModRevision(),
                "To replace the peer, pass its etag as if_match. To change individual fields, call UpdatePeer.");
    }

    static ErrorDetail noLabels() {
        return Errors.invalid("set", "the request contains no labels", "Specify at least one label to set or remove.");
    }

    static ErrorDetail clusterNotFound(String cluster) {
        return Errors.missingReference("peer.clusterId", "cluster", cluster, "Create the cluster first.");
    }

    static ErrorDetail tooManyPeers(long count, long max) {
        return Errors.of(
                ErrorCode.LIMIT_EXCEEDED,
                "the registry has " + count + (count == 1 ? " peer" : " peers") + ", and its limit is " + max,
                "Deregister peers that are no longer needed, or raise limits.peers-max on every node.");
    }

    // Cordoning, draining and deregistering

    static ErrorDetail quarantined(Peer peer, String action) {
        return Errors.precondition(
                "peer " + peer.getId() + " is quarantined and cannot be " + action, "Unquarantine it first.");
    }

    static ErrorDetail illegalTransition(Peer peer, String state, String action, String hint) {
        return Errors.precondition("peer " + peer.getId() + " is " + state + " and cannot be " + action, hint);
    }

    static ErrorDetail holdsShards(String peer, int heldCount) {
        return Errors.precondition(
                "peer " + peer + " still holds " + IndexScans.formatCount(heldCount, "shard"),
                "Wait until its worker has released them, or its lease has expired.");
    }

    static ErrorDetail ownsShards(String peer, int ownedCount, int ledCount) {
        return Errors.precondition(
                "peer " + peer + " still owns " + IndexScans.formatCount(ownedCount, "shard") + " and is the leader of "
                        + IndexScans.formatCount(ledCount, "shard"),
                "Give those shards another owner or leader first, with:"
                        + " omnirelay mesh shards assign NAMESPACE SHARD --owner PEER --leader PEER");
    }
}
