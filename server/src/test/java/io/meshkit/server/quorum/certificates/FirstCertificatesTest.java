package io.meshkit.server.quorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Commands;
import io.meshkit.domain.bootstrap.CertificateKind;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.raft.Member;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.pki.Pem;
import io.omnirelay.pki.QuorumAuthority;
import io.omnirelay.pki.SecretFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** node-1 has files as {@code quorum up} makes them: the real state, authorities and files. */
class FirstCertificatesTest {
    private static final Duration LIFE = Duration.ofDays(825);

    @TempDir
    Path directory;

    private final FakeReplica replica = new FakeReplica();
    private final CertificateAuthority clientCa = QuorumAuthority.CLIENTS.create("q", LIFE);
    private final CertificateAuthority raftCa = QuorumAuthority.FIRST_MEMBERS.create("q", LIFE);
    private final CertificateAuthority memberCa = QuorumAuthority.MEMBERS.create("q", LIFE);
    private ServerConfig config;
    private Path tls;
    private MemberCertificateRenewer certificate;
    private long clockMs = System.currentTimeMillis();
    private List<Member> members = List.of(Member.voter(FakeReplica.SELF, "127.0.0.1", 1));

    @BeforeEach
    void make() throws Exception {
        QuorumFiles.Member member =
                QuorumFiles.create(directory, 1, Map.of()).members().getFirst();
        tls = member.directory().resolve("tls");
        SecretFiles.write(tls.resolve("member-issuer.pem"), memberCa.root().certificatePem());
        SecretFiles.write(tls.resolve("member-issuer.key"), memberCa.root().privateKeyPem());
        String members = memberCa.root().certificatePem();
        Files.writeString(tls.resolve("raft-ca.pem"), raftCa.root().certificatePem() + members);
        Files.writeString(tls.resolve("server-ca.pem"), clientCa.root().certificatePem() + members);
        config = ServerConfig.load(
                member.config(),
                Map.of(),
                List.of(
                        "bootstrap.member-issuer.certificate=" + tls.resolve("member-issuer.pem"),
                        "bootstrap.member-issuer.key=" + tls.resolve("member-issuer.key")));
        String id = config.spiffeId("node-1");
        write("raft", raftCa.issue(CertificateRequest.forNode("node-1", List.of("10.0.0.1", "a.example"), id, LIFE)));
        write("server", clientCa.issue(CertificateRequest.forServer("node-1", List.of("10.0.0.1"), id, LIFE)));
        MemberRenewalHandler answers = new BootstrapWiring(config, new SecureRandom(), () -> this.members, () -> 100)
                .renewalHandler(new LeaderProposals(
                        replica,
                        null,
                        new LeaderRetry(replica, new LeaderEvents(replica), () -> 100),
                        new LeaderLog(replica, new DiskGate("node-1", () -> 1_000, new Counter()), () -> {})));
        certificate = new MemberCertificateRenewer(
                config,
                replica,
                () -> this.members,
                answers::renew,
                FakeMembers.answering(
                        MemberNodeServiceGrpc.getRenewMethod(),
                        (node, request, timeoutMs) -> CompletableFuture.failedFuture(
                                RegistryException.of(ErrorCode.NO_LEADER, "is down", ""))),
                () -> clockMs,
                () -> 0,
                Optional::empty);
        // The log's time begins in 1970.
        replica.pass(clockMs);
    }

    private void raise() {
        replica.apply(Commands.withRequestId(
                Commands.wrapAsSystem(
                        RaiseFeatureLevelRequest.newBuilder()
                                .setLevel(FeatureLevel.NEWEST)
                                .setVersion("9")
                                .build(),
                        "meshkit:upkeep"),
                "raise"));
    }

    private void write(String name, Credential credential) throws Exception {
        Files.writeString(tls.resolve(name + ".pem"), credential.certificatePem());
        Files.writeString(tls.resolve(name + ".key"), credential.privateKeyPem());
    }

    private X509Certificate held(String name) throws Exception {
        return Pem.certificate(Files.readString(tls.resolve(name + ".pem")));
    }

    private void pass(Duration time) {
        clockMs += time.toMillis();
        replica.pass(time.toMillis());
    }

    @Test
    void due_isIssuedByTheRegistry_forBothPorts() throws Exception {
        raise();
        pass(Duration.ofDays(494));
        certificate.checkRenewal();
        assertThat(QuorumAuthority.FIRST_MEMBERS.hasIssued(held("raft"))).isTrue();

        pass(Duration.ofDays(2));
        certificate.checkRenewal();

        X509Certificate next = held("raft");
        assertThat(QuorumAuthority.MEMBERS.hasIssued(next)).isTrue();
        assertThat(held("server")).isEqualTo(next);
        assertThat(next.getNotAfter().getTime() - clockMs)
                .isBetween(LIFE.minusDays(1).toMillis(), LIFE.plusDays(1).toMillis());
        assertThat(Files.readString(tls.resolve("server.key"))).isEqualTo(Files.readString(tls.resolve("raft.key")));
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(CertificateKind.CERTIFICATE.get(
                            view,
                            CertificateKind.CERTIFICATE.ref(
                                    next.getSerialNumber().toString(16))))
                    .isNotNull();
        }

        pass(Duration.ofDays(500));
        certificate.checkRenewal();

        assertThat(held("raft")).isNotEqualTo(next);
        assertThat(held("server")).isEqualTo(held("raft"));
    }

    @Test
    void clientPortsCertificate_ofSomebodyElse_isLeftAlone_andOurOwnKeepsItsNames() throws Exception {
        raise();
        String id = config.spiffeId("node-1");
        Credential bought = CertificateAuthority.create("public", LIFE)
                .issue(CertificateRequest.forServer("node-1", List.of("10.0.0.1"), id, LIFE));
        write("server", bought);
        pass(Duration.ofDays(600));
        certificate.checkRenewal();
        assertThat(held("server")).isEqualTo(bought.certificate());

        Credential wider =
                clientCa.issue(CertificateRequest.forServer("node-1", List.of("mesh.example.org"), id, LIFE));
        write("server", wider);
        certificate.checkRenewal();

        assertThat(held("server")).isEqualTo(held("raft"));
        assertThat(PeerIdentity.of(held("server")).hosts()).contains("mesh.example.org");
        assertThat(QuorumAuthority.MEMBERS.hasIssued(held("raft"))).isTrue();
    }

    @Test
    void clientPortCutOffInBetween_followsLater() throws Exception {
        raise();
        String key = Files.readString(tls.resolve("server.key"));
        String pem = Files.readString(tls.resolve("server.pem"));
        pass(Duration.ofDays(600));
        certificate.checkRenewal();
        // As if the process had ended before the second pair was written.
        for (String name : List.of("server.key", "server.pem")) {
            Files.delete(tls.resolve(name));
        }
        Files.writeString(tls.resolve("server.key"), key);
        Files.writeString(tls.resolve("server.pem"), pem);

        certificate.checkRenewal();

        assertThat(held("server")).isEqualTo(held("raft"));
    }

    @Test
    void nodeThatIsNoMember_keepsItsOwn() throws Exception {
        raise();
        members = List.of(Member.voter(FakeReplica.OTHER, "127.0.0.1", 1));
        pass(Duration.ofDays(600));

        certificate.checkRenewal();

        assertThat(QuorumAuthority.FIRST_MEMBERS.hasIssued(held("raft"))).isTrue();
    }
}
