package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.testing.Await;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.RegisterPeerRequest;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.KeyUsagePeriod;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A quorum whose first certificates last for minutes, as if years had passed. */
@Order(1)
@Tag("nightly")
class FirstMembersIT {
    private static final int BASE_PORT = TestPorts.base(3);
    private static final Duration LIFE = Duration.ofSeconds(100);
    private static final Duration CALL_INTERVAL = Duration.ofMillis(100);
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    @TempDir
    Path directory;

    private Cli cli;

    @BeforeEach
    void make() throws Exception {
        cli = new Cli(directory);
        cli.ok("quorum", "up", "--base-port", Integer.toString(BASE_PORT), "--wait", "180");
        cli.ok("quorum", "down");
        for (String node : NODES) {
            Path config = quorum().resolve(node).resolve("server.yaml");
            Files.writeString(
                    config,
                    Files.readString(config)
                            .replace("\ntls:\n", "\ntls:\n  reload-interval-ms: 1000\n")
                            .replace("\nbootstrap:\n", "\nbootstrap:\n  member-renew-percent: 40\n"));
            replace(node, Instant.now().plus(LIFE));
        }
        cli.ok("quorum", "up", "--wait", "180");
    }

    @AfterEach
    void down() {
        cli.ok("quorum", "down");
    }

    private Path quorum() {
        return directory.resolve("quorum");
    }

    private void replace(String node, Instant end) throws Exception {
        replace(node, "server", "ca", end);
        replace(node, "raft", "raft-ca", end);
    }

    /** The same certificate by the authority that the quorum began with, and until then. */
    private void replace(String node, String name, String authority, Instant end) throws Exception {
        CertificateAuthority issuer = CertificateAuthority.load(
                Files.readString(quorum().resolve("tls").resolve(authority + ".pem")),
                Files.readString(quorum().resolve("tls").resolve(authority + ".key")));
        String id = PeerIdentity.of(held(node, name)).spiffeId().orElseThrow();
        KeyPair keys = CertificateAuthority.newKeys();
        X509Certificate next = issuer.certify(
                keys.getPublic(),
                CertificateRequest.forNode(node, List.of("127.0.0.1"), id, LIFE),
                new BigInteger(127, new SecureRandom()).setBit(126),
                end.minus(LIFE),
                end);
        Path tls = quorum().resolve(node).resolve("tls");
        SecretFiles.write(tls.resolve(name + ".pem"), Pem.encode(next));
        SecretFiles.write(tls.resolve(name + ".key"), Pem.encode(keys.getPrivate()));
    }

    private X509Certificate held(String node, String name) {
        try {
            return Pem.certificate(
                    Files.readString(quorum().resolve(node).resolve("tls").resolve(name + ".pem")));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private boolean allRenewed() {
        return NODES.stream()
                .allMatch(node -> QuorumAuthority.MEMBERS.hasIssued(held(node, "raft"))
                        && held(node, "server").equals(held(node, "raft")));
    }

    @Test
    void firstCertificates_areRenewed_whileClientsCall_andTheQuorumOutlivesThem() throws Exception {
        Instant end = held("node-1", "raft").getNotAfter().toInstant();
        List<String> failures = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger calls = new AtomicInteger();
        AtomicBoolean enough = new AtomicBoolean();
        Thread caller = Thread.ofPlatform().start(() -> call(enough, calls, failures));
        try {
            Await.every(50)
                    .alias("every first member has a certificate of the registry, for both ports")
                    .until(this::allRenewed);
            Await.every(50)
                    .alias("the first ones have ended")
                    .until(() -> Instant.now().isAfter(end.plusSeconds(2)));
            int before = calls.get();
            Await.every(50).alias("clients go on").until(() -> calls.get() > before + 20);
        } finally {
            enough.set(true);
            caller.join();
        }
        assertThat(failures).isEmpty();
        X509Certificate renewed = held("node-1", "raft");
        assertThat(Duration.between(
                        KeyUsagePeriod.startOf(renewed), renewed.getNotAfter().toInstant()))
                .as("the lifetime by which doctor decides whether a renewal is overdue")
                .isEqualTo(LIFE.plus(CertificateRequest.BEGINS_BEFORE));

        cli.ok("quorum", "down");
        cli.ok("quorum", "up", "--wait", "180");

        cli.ok("mesh", "peers", "create", "after", "--role", "gateway");
        String status = cli.ok("quorum", "status");
        assertThat(status.lines().filter(line -> line.contains(" ready "))).hasSize(3);
        assertThat(status).doesNotContain("certificate");

        cli.ok("quorum", "down");
        for (String node : NODES) {
            replace(node, Instant.now().minusSeconds(10));
        }
        cli.ok("quorum", "up", "--wait", "180");
        cli.ok("mesh", "peers", "create", "years-later", "--role", "gateway");
    }

    private void call(AtomicBoolean enough, AtomicInteger calls, List<String> failures) {
        ClientContext context = ClientContext.load(quorum().resolve("client.yaml"));
        while (!enough.get()) {
            // A new connection for some calls, so that the certificates are looked at.
            try (MeshKitClient client = context.toBuilder().build()) {
                for (int i = 0; i < 20 && !enough.get(); i++) {
                    client.call(
                            PeerServiceGrpc.getRegisterPeerMethod(),
                            RegisterPeerRequest.newBuilder()
                                    .setPeer(Peer.newBuilder()
                                            .setId("p-" + calls.incrementAndGet())
                                            .setRole("gateway"))
                                    .build());
                    // Without a pause this client would keep both cores busy for the life of the certificates.
                    LockSupport.parkNanos(CALL_INTERVAL.toNanos());
                }
            } catch (RegistryException e) {
                failures.add(e.getMessage());
            }
        }
    }
}
