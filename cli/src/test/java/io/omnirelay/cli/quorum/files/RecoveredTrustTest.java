package io.omnirelay.cli.quorum.files;

import static io.omnirelay.pki.QuorumAuthority.CLIENTS;
import static io.omnirelay.pki.QuorumAuthority.MEMBERS;
import static io.omnirelay.pki.QuorumAuthority.WORKLOADS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.ClientContext;
import io.meshkit.domain.access.RecordedAuthorities;
import io.meshkit.testing.Slow;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.AuthorityRecord.State;
import io.omnirelay.internal.backup.KnownAuthorities;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.Fingerprints;
import io.omnirelay.pki.QuorumAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The node's files in the quorum's directory are those of the first day, as they are if the node runs elsewhere. */
@Slow
class RecoveredTrustTest {
    @TempDir
    Path directory;

    private Layout layout;
    private ClientContext context;
    private KnownAuthorities backup;
    private int recoveries;

    @BeforeEach
    void create() throws IOException {
        layout = Layout.of(directory.resolve("quorum"));
        QuorumFiles.create(layout, NodeSpec.onLoopback(1, 9440));
        context = ClientContext.load(layout.clientYaml());
        backup = new KnownAuthorities(context.clusterId());
    }

    private OperatorKeys keys(QuorumAuthority kind) {
        return new OperatorKeys(layout, context, kind, context.clusterId());
    }

    private X509Certificate signer(QuorumAuthority kind) throws IOException {
        return Issuers.loadAuthority(layout.tls(), CaFiles.baseName(kind))
                .root()
                .certificate();
    }

    private Path rotation(QuorumAuthority kind) {
        return layout.tls("rotation-" + CaFiles.displayName(kind));
    }

    private Credential begin(QuorumAuthority kind, int generation) throws IOException {
        Credential next = keys(kind).loadOrCreateNewCa(rotation(kind), generation);
        keys(kind).trust(List.of(signer(kind)), next.certificate());
        return next;
    }

    private X509Certificate rotate(QuorumAuthority kind, int generation) throws IOException {
        Credential next = begin(kind, generation);
        keys(kind).saveKey(next);
        keys(kind).retireBefore(next.certificate());
        QuorumFiles.delete(rotation(kind));
        return next.certificate();
    }

    private RecoveredFiles.TrustSummary recover() throws IOException {
        Path work = directory.resolve("recovery-" + ++recoveries);
        RecoveredFiles files = new RecoveredFiles(layout, new Layout(work.resolve("new")), context, null);
        List<AuthorityRecord> authorities =
                RecordedAuthorities.mergeWithoutConflicts(backup.list(), files.foundAuthorities());
        RecoveredFiles.TrustSummary trust = files.prepare(List.of(), authorities);
        files.install(work.resolve("former"));
        return trust;
    }

    private Path ofNode(String file) {
        return layout.node("node-1").resolve("tls").resolve(file);
    }

    /** The CAs of the kind in any file that the node reads. */
    private List<X509Certificate> trusted(QuorumAuthority kind) throws IOException {
        List<X509Certificate> all = new ArrayList<>();
        for (Path file : List.of(layout.tls("ca.pem"), layout.tls("raft-ca.pem"), ofNode("client-ca.pem"))) {
            all.addAll(CaFiles.read(file));
        }
        return all.stream().filter(kind::hasIssued).distinct().toList();
    }

    private static void assertSigned(Path file, X509Certificate authority) throws Exception {
        RecoveredFiles.certificate(file).verify(authority.getPublicKey());
    }

    @ParameterizedTest
    @EnumSource
    void directoryFromAfterTwoRotations_withABackupFromBefore_trustsOnlyTheNewestCa(QuorumAuthority kind)
            throws IOException {
        backup.add(signer(kind), State.STATE_TRUSTED);
        rotate(kind, 2);
        X509Certificate newest = rotate(kind, 3);

        assertThat(recover().problems()).isEmpty();

        assertThat(trusted(kind)).containsExactly(newest);
        if (kind.isOnNodes()) {
            assertThat(CaFiles.read(ofNode(CaFiles.baseName(kind) + ".pem"))).containsExactly(newest);
        }
    }

    @ParameterizedTest
    @EnumSource
    void directoryFromBeforeTheRotation_isRefused(QuorumAuthority kind) {
        X509Certificate current = kind.create(context.clusterId(), 2, QuorumFiles.CA_VALIDITY)
                .root()
                .certificate();
        backup.addTrustFile(List.of(current));

        assertThatThrownBy(this::recover)
                .hasMessageContainingAll(
                        "out of date",
                        CaFiles.baseName(kind) + ".key",
                        Fingerprints.sha256(List.of(current)),
                        "lock out");
    }

    @ParameterizedTest
    @EnumSource
    void directoryFromDuringTheRotation_withABackupFromAfter_usesTheKeyOfTheRotation(QuorumAuthority kind)
            throws Exception {
        X509Certificate next = begin(kind, 2).certificate();
        backup.addTrustFile(List.of(next));

        assertThat(recover().problems()).isEmpty();

        assertThat(trusted(kind)).containsExactly(next);
        assertThat(signer(kind)).isEqualTo(next);
        assertSigned(layout.tls("admin.pem"), signer(CLIENTS));
    }

    @ParameterizedTest
    @EnumSource
    void unfinishedRotation_keepsBothCas_throughTwoRecoveries(QuorumAuthority kind) throws IOException {
        X509Certificate former = signer(kind);
        Credential next = begin(kind, 2);
        keys(kind).saveKey(next);

        recover();
        RecoveredFiles.TrustSummary trust = recover();

        assertThat(trusted(kind)).containsExactly(former, next.certificate());
        assertThat(trust.authorities()).anyMatch(line -> line.endsWith("ca rotate " + CaFiles.displayName(kind)));
    }

    @Test
    void workloadRotationByAnEarlierRelease_isRecognizedByTheIssuer() throws IOException {
        X509Certificate current = rotate(WORKLOADS, 2);
        Files.delete(layout.tls(CaFiles.WORKLOAD_TRUST));

        recover();

        assertThat(trusted(WORKLOADS)).containsExactly(current);
    }

    @Test
    void clientsVerifyTheNodesByACaThatTheyHave() throws Exception {
        X509Certificate members = signer(MEMBERS);
        begin(MEMBERS, 2);
        rotate(CLIENTS, 2);

        recover();
        assertSigned(ofNode("server.pem"), members);
        assertThat(Issuers.forServers(layout).root().certificate()).isEqualTo(members);
    }

    @Test
    void operatorsOwnCas_areKept() throws IOException {
        Credential own =
                CertificateAuthority.create("company", QuorumFiles.CA_VALIDITY).root();
        List<X509Certificate> clients = Stream.concat(
                        CaFiles.read(ofNode("client-ca.pem")).stream(), Stream.of(own.certificate()))
                .toList();
        CaFiles.write(ofNode("client-ca.pem"), clients);
        QuorumFiles.write(ofNode("issuer.pem"), own.certificatePem());
        QuorumFiles.write(ofNode("issuer.key"), own.privateKeyPem());

        recover();

        assertThat(CaFiles.read(ofNode("client-ca.pem"))).isEqualTo(clients);
        assertThat(ofNode("issuer.key")).hasContent(own.privateKeyPem());
    }

    @Test
    void withoutAnyIssuingKey_theRecordedCasStayTrusted_andTheOperatorIsWarned() throws IOException {
        X509Certificate workloads = signer(WORKLOADS);
        backup.add(workloads, State.STATE_ISSUING);
        QuorumFiles.delete(layout.node("node-1"));
        for (Path file : FoundAuthorities.files(layout.tls(), "*issuer.*")) {
            Files.delete(file);
        }

        assertThat(recover().problems()).hasSize(2);
        recover();

        assertThat(trusted(WORKLOADS)).containsExactly(workloads, signer(WORKLOADS));
        assertThat(layout.config("node-1")).content().doesNotContain("member-issuer");
    }
}
