package io.meshkit.server;

import static io.meshkit.server.process.QuorumFiles.ADMIN_TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.ManagedChannel;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node refuses invalid values, and serves those that a backup of an earlier release brings. */
class InvalidValuesTest {
    private static final Peer STORED = Peer.newBuilder()
            .setId("shop-1")
            .setHealth(
                    PeerHealth.newBuilder().setReportedAt(Timestamp.newBuilder().setSeconds(1_798_000_000_000L)))
            .setUnknownFields(UnknownFieldSet.newBuilder()
                    .addField(
                            999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                    .build())
            .build();

    @Test
    void invalidValue_isRefused_butAStoredOneIsListedAndCanBeWrittenBack(@TempDir Path directory) throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 1, Map.of());
                Rest rest = new Rest(quorum, "node-1")) {
            ManagedChannel channel = quorum.channel("node-1");
            var peers = TestQuorum.as(ADMIN_TOKEN, PeerServiceGrpc.newBlockingStub(channel));
            RegisterPeerRequest register =
                    RegisterPeerRequest.newBuilder().setPeer(STORED).build();
            WatchPeersRequest watch = WatchPeersRequest.newBuilder()
                    .setRead(ReadOptions.newBuilder()
                            .setMaxStaleness(Duration.newBuilder().setSeconds(Long.MAX_VALUE)))
                    .build();

            assertThatThrownBy(() -> peers.registerPeer(register))
                    .hasMessageContaining("peer.health.reportedAt is not a valid timestamp");
            assertThatThrownBy(() -> TestQuorum.as(ADMIN_TOKEN, WatchServiceGrpc.newBlockingStub(channel))
                            .watchPeers(watch)
                            .next())
                    .hasMessageContaining("read.maxStaleness is not a valid duration");

            restore(channel);
            Peer read = peers.getPeer(
                            GetPeerRequest.newBuilder().setId("shop-1").build())
                    .getPeer();
            assertThat(read.getHealth()).isEqualTo(STORED.getHealth());
            assertThat(rest.call(ADMIN_TOKEN, "GET", "/meshkit/peers", "").body())
                    .contains("\"reportedAt\":\"9999-12-31T23:59:59Z\"");

            Peer written = peers.registerPeer(register.toBuilder()
                            .setPeer(read.toBuilder().setZone("b"))
                            .setReplace(true)
                            .build())
                    .getPeer();
            assertThat(written.getHealth().getReportedAt().getSeconds()).isEqualTo(253_402_300_799L);
            assertThat(written.getUnknownFields().asMap()).isEmpty();
            assertThat(rest.call(ADMIN_TOKEN, "GET", "/meshkit/audit", "").body())
                    .contains("9999-12-31T23:59:59Z");
        }
    }

    private static void restore(ManagedChannel channel) {
        var snapshots = TestQuorum.as(ADMIN_TOKEN, SnapshotServiceGrpc.newBlockingStub(channel));
        for (RestoreRequest.Builder step : List.of(
                RestoreRequest.newBuilder()
                        .setBegin(RestoreBegin.newBuilder()
                                .setClusterId("earlier")
                                .setRevision(1)
                                .setReplace(true)),
                RestoreRequest.newBuilder()
                        .setPart(RestorePart.newBuilder()
                                .setNumber(1)
                                .addRecords(RegistryRecord.newBuilder().setPeer(STORED))),
                RestoreRequest.newBuilder().setFinish(RestoreFinish.newBuilder().setParts(1)))) {
            var unused = snapshots.restore(step.setRestoreId("earlier")
                    .setOptions(MutationOptions.newBuilder().setReason("test"))
                    .build());
        }
    }
}
