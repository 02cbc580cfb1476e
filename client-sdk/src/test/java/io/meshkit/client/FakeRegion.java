package io.meshkit.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CordonPeerRequest;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.GetPeerResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.LeaseStatus;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.Region;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** A region of one node, node-1, that believes in the primary which the test names. Leases end in its number. */
final class FakeRegion implements AutoCloseable {
    final FakeNode node;
    final FakeFeed feed = new FakeFeed();
    final Semaphore askedForRegions = new Semaphore(0);
    /** Takes calls and answers none. */
    volatile boolean silent;
    /** Knows the caller, and gives it no right. */
    volatile boolean forbids;

    volatile boolean invalidated;
    volatile long fencingToken;

    private final String name;
    private final int number;
    private volatile ErrorDetail.Primary primary = ErrorDetail.Primary.getDefaultInstance();

    /** @param all is joined */
    FakeRegion(String name, TestTls tls, List<FakeRegion> all) {
        this.name = name;
        this.node = new FakeNode("node-1", tls);
        all.add(this);
        this.number = all.size();
        feed.serve(node);
        node.on(ReplicationServiceGrpc.getListRegionsMethod(), q -> {
            ListRegionsResponse.Builder said = ListRegionsResponse.newBuilder()
                    .setRegion(name)
                    .setReplicationId("r")
                    .setInvalidated(invalidated)
                    .setPrimary(primary);
            all.forEach(region ->
                    said.addRegions(Region.newBuilder().setName(region.name).addNodes(region.address())));
            ListRegionsResponse answer = silent ? null : said.build();
            askedForRegions.release();
            return answer;
        });
        Peer self = Peer.newBuilder().setRegion(name).build();
        on(
                PeerServiceGrpc.getGetPeerMethod(),
                q -> GetPeerResponse.newBuilder().setPeer(self).build());
        on(PeerServiceGrpc.getCordonPeerMethod(), q -> {
            requirePrimary(List.of());
            return PeerMutationResponse.newBuilder().setPeer(self).build();
        });
        on(LeaseServiceGrpc.getKeepAliveMethod(), this::keepAlive);
    }

    private <Q extends Message, R extends Message> void on(MethodDescriptor<Q, R> method, Function<Q, R> handler) {
        node.on(method, request -> {
            if (forbids) {
                throw RegistryException.of(ErrorCode.FORBIDDEN, "no binding", "");
            }
            return silent ? null : handler.apply(request);
        });
    }

    private KeepAliveResponse keepAlive(KeepAliveRequest request) {
        List<Long> others = request.getIdsList().stream()
                .filter(id -> primary.getWholeRegistry() || id % 10 != number)
                .toList();
        if (!others.isEmpty()) {
            requirePrimary(others);
        }
        KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
        request.getIdsList()
                .forEach(id -> response.addLeases(LeaseStatus.newBuilder()
                        .setId(id)
                        .setName(name)
                        .setState(LeaseState.LEASE_STATE_ALIVE)
                        .setFencingToken(fencingToken)));
        return response.build();
    }

    private void requirePrimary(List<Long> leases) {
        if (!primary.getRegion().equals(name)) {
            throw new RegistryException(RegistryException.detail(ErrorCode.PRECONDITION_FAILED, "not the primary", "")
                    .setPrimary(primary.toBuilder().addAllLeaseIds(leases))
                    .build());
        }
    }

    private NodeAddress address() {
        return NodeAddress.newBuilder()
                .setNode(node.id())
                .setHost(node.endpoint().host())
                .setGrpcPort(node.endpoint().grpcPort())
                .build();
    }

    void believe(FakeRegion region, long epoch, boolean wholeRegistry) {
        primary = ErrorDetail.Primary.newBuilder()
                .setRegion(region.name)
                .setEpoch(epoch)
                .addNodes(region.address())
                .setWholeRegistry(wholeRegistry)
                .build();
    }

    /** The request ids of the writes that came. */
    List<String> writes() {
        return node.requests().stream()
                .filter(CordonPeerRequest.class::isInstance)
                .map(request -> ((CordonPeerRequest) request).getOptions().getRequestId())
                .toList();
    }

    @Override
    public void close() {
        node.close();
    }
}
