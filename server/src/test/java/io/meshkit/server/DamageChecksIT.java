package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.config.ConfigKind;
import io.meshkit.domain.rows.Tables;
import io.meshkit.raft.AppliedRow;
import io.meshkit.server.process.Mutators;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.storage.DurableFiles;
import io.meshkit.storage.Keys;
import io.meshkit.storage.WriteBatch;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.testing.Await;
import io.meshkit.v1.AddRegionRequest;
import io.meshkit.v1.CreateSnapshotRequest;
import io.meshkit.v1.FollowPrimaryRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NodeAddress;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.Region;
import io.meshkit.v1.RegionRole;
import io.meshkit.v1.Replication;
import io.meshkit.v1.StartReplicationRequest;
import io.omnirelay.pki.Credential;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damage in one of three running members is found, and does not get into a copy. */
@Tag("nightly")
@Timeout(180)
class DamageChecksIT {
    private static final String DAMAGED = "node-1";
    private static final int DOCUMENTS = 40;
    private static final int NOISE_BYTES = 10_000;
    private static final MutationOptions WHY = MutationOptions.newBuilder()
            .setReason("test")
            .setChangeTicket("T-1")
            .build();

    private final Random random = new Random(75);

    @TempDir
    Path directory;

    @Test
    void recordWithAValidChecksumDiffers_underConstantWrites_onlyThatMemberReplacesItsData() throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 3, Map.of("storage", "{hash-check-interval-ms: 1000}"));
                MeshKitClient client = client(quorum)) {
            writeDocuments(client);
            Mutators mutators = new Mutators(quorum);
            mutators.start(4);
            mutators.awaitAcknowledged(200);
            quorum.stop(DAMAGED);
            try (RocksDbStore store = RocksDbStore.open(store(quorum), AppliedRow.addTableTo(Tables.ALL))) {
                store.write(new WriteBatch().delete(Tables.RECORDS, key(0)));
            }

            quorum.startInJvm(DAMAGED);

            awaitRepair(quorum);
            mutators.stop();
        }
    }

    @Test
    void backfillMeetsDamage_anotherMemberSendsAllRecords() throws Exception {
        QuorumFiles files = QuorumFiles.create(
                directory.resolve("eu"),
                3,
                Map.of("replication", "{certificate: tls/link.pem, key: tls/link.key, ca: tls/ca.pem}"));
        try (MemoryRegion us = new MemoryRegion(directory, "us")) {
            Region eu = link(files, us);
            try (TestQuorum quorum = TestQuorum.start(files, List.of());
                    MeshKitClient client = client(quorum)) {
                writeDocuments(client);
                client.replication()
                        .start(StartReplicationRequest.newBuilder()
                                .setRegion(eu)
                                .build());
                Replication replication = client.replication()
                        .addRegion(AddRegionRequest.newBuilder()
                                .setRegion(us.region())
                                .build())
                        .getReplication();
                TestQuorum.as(QuorumFiles.ADMIN_TOKEN, QuorumServiceGrpc.newBlockingStub(quorum.channel(DAMAGED)))
                        .createSnapshot(CreateSnapshotRequest.getDefaultInstance());
                damageRecords(store(quorum));

                // The follower asks a random member.
                while (!Files.exists(data(quorum, DAMAGED).resolve("damaged"))) {
                    backfillAnew(us, replication);
                    for (int i = 0; i < DOCUMENTS; i++) {
                        assertThat(us.store.get(Tables.RECORDS, key(i))).hasSizeGreaterThan(2 * NOISE_BYTES);
                    }
                    us.node.close();
                }
                awaitRepair(quorum);
            }
        }
    }

    private static void backfillAnew(MemoryRegion region, Replication replication) throws Exception {
        WriteBatch all = new WriteBatch();
        Tables.ALL.forEach(table -> all.deleteRange(table, Keys.EMPTY, new byte[] {-1}));
        region.store.write(all);
        region.start();
        region.client
                .replication()
                .follow(FollowPrimaryRequest.newBuilder()
                        .setReplication(replication)
                        .build());
        Await.until(() -> region.row().getRole() == RegionRole.REGION_ROLE_FOLLOWER);
    }

    private static byte[] key(int document) {
        return ConfigKind.CONFIG.ref("document-" + document).key();
    }

    /** Makes the quorum and the other region trust each other. */
    private static Region link(QuorumFiles files, MemoryRegion other) throws IOException {
        Region.Builder region = Region.newBuilder()
                .setName("eu")
                .setQuorumId(files.clusterId().toString())
                .setPrincipal("spiffe://" + files.clusterId() + "/link");
        Credential link = files.clientCertificate("link");
        for (QuorumFiles.Member member : files.members()) {
            Path tls = member.directory().resolve("tls");
            Files.writeString(tls.resolve("link.pem"), link.certificatePem());
            Files.writeString(tls.resolve("link.key"), link.privateKeyPem());
            Files.writeString(tls.resolve("ca.pem"), other.files.clientCaPem(), StandardOpenOption.APPEND);
            region.addNodes(NodeAddress.newBuilder()
                    .setNode(member.node())
                    .setHost("127.0.0.1")
                    .setHttpsPort(member.https())
                    .setGrpcPort(member.grpc()));
        }
        Files.writeString(other.tls("ca.pem"), files.clientCaPem(), StandardOpenOption.APPEND);
        return region.build();
    }

    private void writeDocuments(MeshKitClient client) {
        for (int i = 0; i < DOCUMENTS; i++) {
            byte[] noise = new byte[NOISE_BYTES];
            random.nextBytes(noise);
            Value text = Value.newBuilder()
                    .setStringValue(HexFormat.of().formatHex(noise))
                    .build();
            client.config()
                    .patch(
                            "document-" + i,
                            Struct.newBuilder().putFields("text", text).build(),
                            WHY);
        }
    }

    /** Flips a byte among the documents. A table file names its column family in its properties. */
    private static void damageRecords(Path store) throws IOException {
        for (Path file : DurableFiles.list(store)) {
            if (file.toString().endsWith(".sst")) {
                byte[] bytes = Files.readAllBytes(file);
                if (new String(bytes, StandardCharsets.ISO_8859_1).contains("name" + Tables.RECORDS.name())) {
                    bytes[bytes.length / 2] ^= 1;
                    Files.write(file, bytes, StandardOpenOption.WRITE);
                    return;
                }
            }
        }
        throw new AssertionError("no table file holds records");
    }

    private static void awaitRepair(TestQuorum quorum) throws InterruptedException {
        Await.until(() -> Files.exists(data(quorum, DAMAGED).resolve("damaged")));
        quorum.awaitReady(DAMAGED);
        assertThat(quorum.nodes())
                .filteredOn(node -> Files.exists(data(quorum, node).resolve("damaged")))
                .containsExactly(DAMAGED);
    }

    private static Path data(TestQuorum quorum, String node) {
        return quorum.member(node).directory().resolve("data");
    }

    private static Path store(TestQuorum quorum) {
        return data(quorum, DAMAGED).resolve("db/g-0000000001");
    }

    private static MeshKitClient client(TestQuorum quorum) {
        return quorum.clientBuilder(QuorumFiles.ADMIN_TOKEN)
                .followPrimary(false)
                .build();
    }
}
