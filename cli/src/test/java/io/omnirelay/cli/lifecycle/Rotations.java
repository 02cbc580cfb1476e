package io.omnirelay.cli.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.Cli;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Rotates CAs, doing only what the command asks for, and checks that no node trusts a retired CA. */
final class Rotations {
    private static final int PAUSED = ErrorCode.PRECONDITION_FAILED.exitCode();

    enum Ca {
        CLIENT("ca"),
        WORKLOAD("issuer"),
        MEMBER("member-issuer"),
        RAFT("raft-ca");

        private final String file;

        Ca(String file) {
            this.file = file;
        }

        String argument() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param holder has a certificate of the CA that the rotation retires */
    private record Rotation(Ca ca, X509Certificate former, Identity holder) {}

    private final Path staleKeys;
    private final Operator operator;
    private final Hosts hosts;
    private final Clients clients;
    private final List<Rotation> finished = new ArrayList<>();
    private @Nullable Rotation paused;

    Rotations(Path directory, Operator operator, Hosts hosts, Clients clients) {
        this.staleKeys = directory.resolve("stale-keys");
        this.operator = operator;
        this.hosts = hosts;
        this.clients = clients;
    }

    void rotate(Ca ca) throws Exception {
        begin(ca);
        finish();
    }

    /** Runs the command once, after finishing the rotation that is paused. */
    void begin(Ca ca) throws Exception {
        finish();
        Trees.replace(operator.directory(), staleKeys);
        CertificateAuthority former = authority(ca);
        continueWith(new Rotation(ca, former.root().certificate(), holder(ca, former)), "");
    }

    /** Clients fetch CAs and renew only when a pause says so. */
    void finish() {
        for (int pauses = 0; paused != null; pauses++) {
            Rotation rotation = paused;
            assertThat(pauses).as("pauses of the rotation").isLessThan(3);
            if (rotation.ca() == Ca.MEMBER) {
                clients.fetchAuthorities();
            }
            if (rotation.ca() == Ca.MEMBER || rotation.ca() == Ca.WORKLOAD) {
                clients.renewWorkload();
            }
            clients.reconnect();
            continueWith(rotation, " --clients-ready");
        }
    }

    private void continueWith(Rotation rotation, String options) {
        Cli.Result result = operator.run("quorum ca rotate " + rotation.ca().argument() + options);
        assertThat(result.exitCode()).as(result.err()).isIn(0, PAUSED);
        paused = result.exitCode() == PAUSED ? rotation : null;
        if (paused == null) {
            finished.add(rotation);
            if (!isOfMembers(rotation.ca())) {
                clients.refuse(rotation.holder(), "belongs to a retired CA");
            }
        }
    }

    private static boolean isOfMembers(Ca ca) {
        return ca == Ca.MEMBER || ca == Ca.RAFT;
    }

    /** The CA whose key the quorum's directory has. */
    private CertificateAuthority authority(Ca ca) throws IOException, GeneralSecurityException {
        Path tls = operator.directory().resolve("tls");
        String key = Files.readString(tls.resolve(ca.file + ".key"));
        GeneralSecurityException last = new GeneralSecurityException(ca.file + ".pem is empty");
        for (X509Certificate each : Pem.certificates(Files.readString(tls.resolve(ca.file + ".pem")))) {
            try {
                return CertificateAuthority.load(Pem.encode(each), key);
            } catch (GeneralSecurityException otherKey) {
                last = otherKey;
            }
        }
        throw last;
    }

    private Identity holder(Ca ca, CertificateAuthority authority) throws IOException, GeneralSecurityException {
        if (!isOfMembers(ca)) {
            return ca == Ca.CLIENT ? clients.adminCertificate() : clients.workloadCertificate();
        }
        Endpoint node = operator.members().getFirst();
        String id = "spiffe://" + ClientContext.load(operator.directory()).clusterId() + "/node/" + node.node();
        Credential issued =
                authority.issue(CertificateRequest.forNode(node.node(), List.of(), id, Duration.ofDays(3_000)));
        Identity member = new Identity("a member's certificate of the " + ca.argument() + " CA", issued, "");
        assertThat(reaches(member, node))
                .as("%s accepts %s before the rotation", node.node(), member.name())
                .isTrue();
        return member;
    }

    private boolean reaches(Identity member, Endpoint node) throws IOException, GeneralSecurityException {
        return member.reachesAsMember(node, operator.directory().resolve("tls/raft-ca.pem"));
    }

    /** No member's files name a retired CA. */
    void checkFiles() throws IOException, GeneralSecurityException {
        for (Rotation rotation : finished) {
            for (Host host : hosts.members()) {
                assertThat(host.trusted().contains(rotation.former()))
                        .as(
                                "%s trusts the retired %s",
                                host.name(), rotation.former().getSubjectX500Principal())
                        .isFalse();
            }
        }
    }

    void check() throws IOException, GeneralSecurityException {
        checkFiles();
        for (Rotation rotation : finished) {
            if (!isOfMembers(rotation.ca())) {
                continue;
            }
            for (Endpoint node : operator.members()) {
                assertThat(reaches(rotation.holder(), node))
                        .as(
                                "%s accepts %s after the rotation",
                                node.node(), rotation.holder().name())
                        .isFalse();
            }
        }
    }

    /** Unless a rotation is paused, the status shows one CA of each kind on each member, and none that was retired. */
    void checkStatus() {
        List<String> lines = operator.ok("quorum ca status").lines().skip(1).toList();
        if (paused == null) {
            assertThat(lines).hasSize(Ca.values().length * hosts.members().size());
        }
        for (Rotation rotation : finished) {
            String subject = rotation.former().getSubjectX500Principal().getName();
            assertThat(lines).noneMatch(line -> line.contains(subject + "  "));
        }
    }

    /** A copy of the quorum's directory from before the last rotation, which is done now if there was none. */
    Path staleKeys(Ca ca) throws Exception {
        finish();
        if (finished.isEmpty()) {
            rotate(ca);
        }
        return staleKeys;
    }

    /** The quorum is gone for good. */
    void abandon() {
        finished.clear();
        paused = null;
    }
}
