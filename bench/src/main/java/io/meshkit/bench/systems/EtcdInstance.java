package io.meshkit.bench.systems;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Status;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A simulated application instance for the fleet benchmark, which measures service discovery with thousands of clients.
 * This implementation uses etcd's gRPC API: it registers as a key with a lease, and discovers a service by reading and
 * then watching the service's key prefix.
 */
final class EtcdInstance implements FleetInstance {
    private final GrpcConnection connection;

    /**
     * The lease of each endpoint id whose key has not been written yet, so that a retried registration reuses its
     * lease.
     */
    private final Map<String, Long> pendingLeases = new ConcurrentHashMap<>();

    EtcdInstance(GrpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public Lease register(String service, String id) throws IOException, InterruptedException {
        Long pendingLease = pendingLeases.get(id);
        long lease = pendingLease == null ? grantLease() : pendingLease;
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix(service) + id))
                .setValue(ByteString.copyFromUtf8(Dataset.endpointJson(service)))
                .setLease(lease)
                .build();
        pendingLeases.put(id, lease);
        try {
            var unused = connection.call(KVGrpc.getPutMethod(), put);
        } catch (IOException e) {
            // The lease has expired, so the next attempt needs a new one.
            if (Status.fromThrowable(e).getCode() == Status.Code.NOT_FOUND) {
                pendingLeases.remove(id);
            }
            throw e;
        }
        pendingLeases.remove(id);
        LeaseKeepAliveRequest keepAlive =
                LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        return () ->
                connection.call(LeaseGrpc.getLeaseKeepAliveMethod(), keepAlive).getTTL() > 0;
    }

    private long grantLease() throws IOException, InterruptedException {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(TTL.toSeconds()).build();
        return connection.call(LeaseGrpc.getLeaseGrantMethod(), request).getID();
    }

    @Override
    public void watch(String service, Consumer<String> onChange) throws IOException, InterruptedException {
        String prefix = prefix(service);
        ByteString from = ByteString.copyFromUtf8(prefix);
        // The prefix ends with '/'. Replacing that with the next character, '0', gives the end of its key range.
        ByteString end = ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + "0");
        RangeResponse state = connection.call(
                KVGrpc.getRangeMethod(),
                RangeRequest.newBuilder().setKey(from).setRangeEnd(end).build());
        WatchRequest request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(end)
                        .setStartRevision(state.getHeader().getRevision() + 1))
                .build();
        connection.stream(
                WatchGrpc.getWatchMethod(),
                request,
                response -> response.getEventsList()
                        .forEach(event -> onChange.accept(
                                event.getKv().getKey().toStringUtf8().substring(prefix.length()))));
    }

    private static String prefix(String service) {
        return EtcdDriver.PREFIX + service + "/";
    }

    @Override
    public void close() {
        connection.close();
    }
}
