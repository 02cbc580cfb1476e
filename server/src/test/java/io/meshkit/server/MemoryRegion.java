package io.meshkit.server;

import io.meshkit.client.CallSettings;
import io.meshkit.client.Endpoint;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.MeshKitClientBuilder;
import io.meshkit.client.ReplicationApi;
import io.meshkit.client.TransportMode;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.replication.RegionSteps;
import io.meshkit.server.node.memory.MemoryNode;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.runtime.clock.AdjustableClock;
import io.meshkit.server.runtime.clock.SuppliedClock;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.OrderedStore;
import io.meshkit.storage.memory.MemoryStore;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.FollowPrimaryRequest;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRow;
import io.meshkit.v1.RegionStatus;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationScope;
import io.meshkit.v1.StartReplicationRequest;
import io.omnirelay.pki.Credential;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** A region of one node in this process, with real ports and TLS. Its store outlives a stop. */
final class MemoryRegion implements AutoCloseable {
    final String name;
    final OrderedStore store = MemoryStore.create(RegistryStateMachine.TABLES);
    final QuorumFiles files;
    final MeshKitClient client;
    MemoryNode node;
    private final QuorumFiles.Member member;
    private final AtomicLong skippedNanos = new AtomicLong();
    private final AdjustableClock clock = new AdjustableClock(
            new SuppliedClock(System::currentTimeMillis, () -> System.nanoTime() + skippedNanos.get()));

    MemoryRegion(Path directory, String name) throws IOException {
        this.name = name;
        files = QuorumFiles.create(
                directory.resolve(name),
                1,
                Map.of("replication", "{certificate: tls/link.pem, key: tls/link.key, ca: tls/ca.pem}"));
        member = files.members().getFirst();
        Credential link = files.clientCertificate("link");
        Files.writeString(tls("link.pem"), link.certificatePem());
        Files.writeString(tls("link.key"), link.privateKeyPem());
        client = caller().bearerToken(() -> QuorumFiles.ADMIN_TOKEN).build();
    }

    void trust(MemoryRegion other) throws IOException {
        Files.writeString(tls("ca.pem"), other.files.clientCaPem(), StandardOpenOption.APPEND);
        Files.writeString(tls("server-ca.pem"), other.files.clientCaPem(), StandardOpenOption.APPEND);
    }

    /** @param settings as key=value */
    void start(String... settings) throws Exception {
        node = MemoryNode.start(ServerConfig.load(member.config(), Map.of(), List.of(settings)), "test", store, clock);
    }

    /** Starts a replication at the primary, and follows it. */
    void follow(MemoryRegion primary) {
        follow(primary, ReplicationScope.getDefaultInstance());
    }

    void follow(MemoryRegion primary, ReplicationScope scope) {
        ReplicationApi api = primary.client.replication();
        api.start(StartReplicationRequest.newBuilder()
                .setRegion(primary.region())
                .setScope(scope)
                .build());
        Replication record = api.addRegion(
                        AddRegionRequest.newBuilder().setRegion(region()).build())
                .getReplication();
        client.replication()
                .follow(FollowPrimaryRequest.newBuilder().setReplication(record).build());
    }

    Endpoint endpoint() {
        return new Endpoint(member.node(), "127.0.0.1", member.https(), member.grpc());
    }

    /** A client of this region alone, which still needs a credential. */
    MeshKitClientBuilder caller() {
        return MeshKitClient.builder()
                .endpoint(endpoint())
                .ca(tls("server-ca.pem"))
                .settings(CallSettings.DEFAULT.withDeadline(Duration.ofMinutes(1)))
                .transport(TransportMode.GRPC)
                .followPrimary(false);
    }

    /** Lets time pass for leases. The wall time stays in step with other regions and with the certificates. */
    void advanceMonotonicTime(Duration time) {
        node.advance(Duration.ZERO);
        skippedNanos.addAndGet(time.toNanos());
        node.advance(Duration.ZERO);
    }

    Region.Builder region() {
        return Region.newBuilder()
                .setName(name)
                .setQuorumId(files.clusterId().toString())
                .setPrincipal("spiffe://" + files.clusterId() + "/link")
                .addNodes(NodeAddress.newBuilder()
                        .setNode(member.node())
                        .setHost("127.0.0.1")
                        .setHttpsPort(member.https())
                        .setGrpcPort(member.grpc()));
    }

    RegionRow row() {
        return RegionStates.row(store);
    }

    RegionStatus sees(MemoryRegion other) {
        return RegionSteps.find(client.replication().status().getRegionsList(), other.name);
    }

    Path tls(String file) {
        return member.directory().resolve("tls").resolve(file);
    }

    @Override
    public void close() {
        client.close();
        if (node != null) {
            node.close();
        }
    }
}
