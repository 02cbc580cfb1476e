package io.meshkit.bench.systems;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.LeaseState;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchServiceGrpc;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * A simulated application instance for the fleet benchmark, which measures service discovery with thousands of clients.
 * This implementation uses the registry's gRPC API: it registers as a peer (a service instance record) with a lease,
 * and discovers a service by watching the peers with that role.
 */
final class MeshKitInstance implements FleetInstance {
    private final GrpcConnection connection;

    MeshKitInstance(GrpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public Lease register(String service, String id) throws IOException, InterruptedException {
        RegisterPeerRequest request = RegisterPeerRequest.newBuilder()
                .setOptions(MutationOptions.newBuilder().setRequestId("register-" + id))
                .setPeer(Peer.newBuilder()
                        .setId(id)
                        .setRole(service)
                        .setRegion("eu")
                        .setZone("eu-1a")
                        .addEndpoints(
                                PeerEndpoint.newBuilder().setTransport("grpc").setAddress("192.0.2.1:8443")))
                .setLeaseTtl(Durations.fromMillis(TTL.toMillis()))
                .build();
        Peer peer = connection
                .call(PeerServiceGrpc.getRegisterPeerMethod(), request)
                .getPeer();
        KeepAliveRequest keepAlive =
                KeepAliveRequest.newBuilder().addIds(peer.getLease().getId()).build();
        return () -> connection
                        .call(LeaseServiceGrpc.getKeepAliveMethod(), keepAlive)
                        .getLeases(0)
                        .getState()
                != LeaseState.LEASE_STATE_ENDED;
    }

    @Override
    public void watch(String service, Consumer<String> onChange) throws IOException, InterruptedException {
        connection.stream(
                WatchServiceGrpc.getWatchPeersMethod(),
                WatchPeersRequest.newBuilder().setRole(service).build(),
                response -> response.getChange().getEventsList().forEach(event -> onChange.accept(event.getName())));
    }

    @Override
    public void close() {
        connection.close();
    }
}
