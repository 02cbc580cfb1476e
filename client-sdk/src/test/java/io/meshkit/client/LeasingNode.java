package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CampaignRequest;
import io.meshkit.v1.CampaignResponse;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeadershipServiceGrpc;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerLease;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.ResignRequest;
import io.meshkit.v1.ResignResponse;
import io.meshkit.v1.WhoAmIResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A node on which peers have leases and scopes have leaders, by the rules of the registry; leases end when a test says so. */
final class LeasingNode implements AutoCloseable {
    private final FakeNode node;
    private final Map<String, Peer> peers = new HashMap<>();
    private final Set<Long> leases = new HashSet<>();
    private long grants;
    private long revision;
    private Consumer<Peer> beforeRegistration = _ -> {};

    LeasingNode(TestTls tls) {
        node = new FakeNode("node-1", tls);
        node.on(QuorumServiceGrpc.getWhoAmIMethod(), q -> WhoAmIResponse.getDefaultInstance());
        node.on(PeerServiceGrpc.getRegisterPeerMethod(), this::register);
        node.on(PeerServiceGrpc.getLeavePeerMethod(), this::leave);
        node.on(
                PeerServiceGrpc.getGetPeerMethod(),
                q -> GetPeerResponse.newBuilder().setPeer(peer(q.getId())).build());
        node.on(LeadershipServiceGrpc.getCampaignMethod(), this::campaign);
        node.on(LeadershipServiceGrpc.getResignMethod(), this::resign);
        node.on(LeaseServiceGrpc.getKeepAliveMethod(), request -> {
            KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
            request.getIdsList().forEach(id -> response.addLeases(status(id)));
            return response.build();
        });
    }

    Endpoint endpoint() {
        return node.endpoint();
    }

    /** Sets a step that sees each peer before it is registered, and may refuse it. */
    synchronized void beforeRegistration(Consumer<Peer> step) {
        beforeRegistration = step;
    }

    synchronized Peer peer(String id) {
        Peer peer = peers.get(id);
        if (peer == null) {
            throw RegistryException.of(ErrorCode.NOT_FOUND, "no peer " + id, "");
        }
        return peer;
    }

    private synchronized LeaseStatus status(long id) {
        return LeaseStatus.newBuilder()
                .setId(id)
                .setState(leases.contains(id) ? LeaseState.LEASE_STATE_ALIVE : LeaseState.LEASE_STATE_ENDED)
                .build();
    }

    /** As after a forced failover that has lost what came since. */
    synchronized void goBackTo(Peer earlier) {
        leases.clear();
        leases.add(earlier.getLease().getId());
        peers.put(earlier.getId(), earlier);
    }

    /** As after a time without a quorum. */
    synchronized void endLeases() {
        leases.clear();
        peers.replaceAll((id, peer) -> peer.toBuilder()
                .clearLease()
                .setStatus(PeerStatus.PEER_STATUS_LEFT)
                .build());
    }

    private synchronized PeerMutationResponse register(RegisterPeerRequest request) {
        Peer asked = request.getPeer();
        beforeRegistration.accept(asked);
        Peer held = peers.get(asked.getId());
        String wanted = request.getOptions().getIfMatch();
        if (held != null) {
            boolean same = held.getRole().equals(asked.getRole())
                    && held.getMeta().getLabelsMap().equals(asked.getMeta().getLabelsMap());
            if (wanted.isEmpty() && !same) {
                throw RegistryException.of(ErrorCode.ALREADY_EXISTS, "peer exists", "");
            }
            if (!wanted.isEmpty() && !wanted.equals("\"" + held.getMeta().getModRevision() + "\"")) {
                throw RegistryException.of(ErrorCode.REVISION_MISMATCH, "changed", "");
            }
            leases.remove(held.getLease().getId());
        }
        leases.add(++grants);
        Peer made = asked.toBuilder()
                .setMeta(asked.getMeta().toBuilder().setModRevision(++revision))
                .setStatus(PeerStatus.PEER_STATUS_ALIVE)
                .setLease(PeerLease.newBuilder().setId(grants).setTtl(request.getLeaseTtl()))
                .build();
        peers.put(asked.getId(), made);
        return PeerMutationResponse.newBuilder().setPeer(made).build();
    }

    private synchronized PeerMutationResponse leave(LeavePeerRequest request) {
        Peer held = peer(request.getId());
        if (held.getLease().getId() != request.getLeaseId()) {
            throw RegistryException.of(ErrorCode.LEASE_EXPIRED, "another's", "");
        }
        leases.remove(request.getLeaseId());
        Peer left = held.toBuilder()
                .clearLease()
                .setStatus(PeerStatus.PEER_STATUS_LEFT)
                .build();
        peers.put(request.getId(), left);
        return PeerMutationResponse.newBuilder().setPeer(left).build();
    }

    private synchronized CampaignResponse campaign(CampaignRequest request) {
        leases.add(++grants);
        return CampaignResponse.newBuilder()
                .setElected(true)
                .setLeaseId(grants)
                .setFencingToken(grants)
                .build();
    }

    private synchronized ResignResponse resign(ResignRequest request) {
        leases.remove(request.getLeaseId());
        return ResignResponse.getDefaultInstance();
    }

    synchronized boolean isAlive(long lease) {
        return leases.contains(lease);
    }

    @Override
    public void close() {
        node.close();
    }
}
