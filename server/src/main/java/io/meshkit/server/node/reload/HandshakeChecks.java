package io.meshkit.server.node.reload;

import io.meshkit.server.quorum.internode.MemberHandshake;
import io.meshkit.server.runtime.config.ServerConfig;
import io.netty.handler.ssl.SslContext;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.pki.Pem;
import io.omnirelay.transport.ClientCertificates;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.internal.tls.PemTexts;
import io.omnirelay.transport.tls.Handshakes;
import io.omnirelay.transport.tls.ListenerTls;
import io.omnirelay.transport.tls.PemMaterial;
import io.omnirelay.transport.tls.QuicHandshake;
import io.omnirelay.transport.tls.TlsContexts;
import io.omnirelay.transport.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLException;

/**
 * Tests a configuration's certificates for the server's {@code --check} option, by performing a local TLS handshake for
 * each port with the same TLS engines that the node uses.
 *
 * @param problems handshakes that fail
 * @param notices handshakes that were not tried, or that fail only for some callers
 */
record HandshakeChecks(List<String> problems, List<String> notices) {

    @FunctionalInterface
    private interface Check {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Runs the checks.
     *
     * @param unusableTlsSettings the settings that {@link FileChecks} has rejected, which are skipped
     */
    static HandshakeChecks of(ServerConfig config, Instant now, Set<String> unusableTlsSettings) {
        HandshakeChecks checks = new HandshakeChecks(new ArrayList<>(), new ArrayList<>());
        TlsFiles clientFiles = config.clientTlsFiles();
        checks.runCheck(
                "tls.client",
                unusableTlsSettings,
                () -> checks.checkClientPorts(config, clientFiles.certificate(), clientFiles.key(), now));
        for (TlsFiles.Named named : clientFiles.named()) {
            checks.runCheck(
                    "tls.client",
                    unusableTlsSettings,
                    () -> checks.checkClientPorts(config, named.certificate(), named.key(), now));
        }
        checks.runCheck("tls.raft", unusableTlsSettings, () -> checks.checkMemberPorts(config, now));
        ServerConfig.Tls replicationTls = config.replication();
        if (replicationTls != null) {
            checks.runCheck(
                    "replication",
                    unusableTlsSettings,
                    () -> PemTexts.readValidated(
                            replicationTls.certificate(), replicationTls.key(), replicationTls.ca()));
        }
        return checks;
    }

    private void runCheck(String setting, Set<String> unusableTlsSettings, Check check) {
        if (unusableTlsSettings.contains(setting)) {
            return;
        }
        try {
            check.run();
        } catch (IOException | IllegalArgumentException e) {
            problems.add(setting + ": " + FileErrors.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problems.add(setting + ": the TLS handshake was interrupted");
        }
    }

    private void checkMemberPorts(ServerConfig config, Instant now) throws IOException {
        ServerConfig.Tls files = config.raftTls();
        TlsMaterial tlsMaterial = PemTexts.readValidated(files.certificate(), files.key(), files.ca());
        if (isCurrentlyValid("tls.raft", tlsMaterial, now)) {
            new MemberHandshake(config)
                    .problems(ServerTls.of(tlsMaterial))
                    .forEach(problem -> problems.add("tls.raft: " + problem));
        }
    }

    private void checkClientPorts(ServerConfig config, Path certificate, Path key, Instant now)
            throws IOException, InterruptedException {
        TlsMaterial tlsMaterial =
                PemTexts.readValidated(certificate, key, config.clientTls().ca());
        if (!isCurrentlyValid("tls.client", tlsMaterial, now)) {
            return;
        }
        // The test client presents no certificate. The CAs that real clients trust are unknown here, so it trusts the
        // last certificate of the server's own chain.
        TlsMaterial clientMaterial =
                TlsMaterial.trusting(Pem.encode(chain(tlsMaterial).getLast()));
        ClientCertificates optionalClientCertificates = ClientCertificates.OPTIONAL;
        boolean testsQuic = config.http3().enabled() && QuicHandshake.isAvailable();
        ListenerTls server = new ListenerTls(
                ServerTls.of(tlsMaterial),
                new ListenerTls.Modes(
                        optionalClientCertificates, optionalClientCertificates, optionalClientCertificates),
                testsQuic);
        SslContext client = TlsContexts.client(clientMaterial);
        String transport = "HTTP/2";
        try {
            Handshakes.perform(client, server.https(), null);
            transport = "gRPC";
            Handshakes.perform(client, server.grpc(), null);
            if (testsQuic) {
                transport = "HTTP/3";
                QuicHandshake.perform(clientMaterial, server.quic());
            }
        } catch (IOException e) {
            throw new IOException(
                    "a TLS handshake for " + transport + " fails with " + certificate + ": " + Handshakes.reason(e)
                            + ". Replace it with a certificate that allows serverAuth and digitalSignature",
                    e);
        }
        if (certificate.equals(config.clientTls().certificate())) {
            checkHostName(client, server, config.self().host(), certificate);
        }
    }

    /** Checks that the certificate covers the host. A mismatch is only a notice, as clients may use another name. */
    private void checkHostName(SslContext client, ListenerTls server, String host, Path certificate) {
        try {
            Handshakes.perform(client, server.https(), host);
        } catch (SSLException e) {
            notices.add("tls.client: the certificate " + certificate + " does not name the host " + host
                    + ", so clients that call the node at that address refuse it");
        }
    }

    /** Returns true if the certificate is valid now. Otherwise it adds only a notice, because start-up may renew it. */
    private boolean isCurrentlyValid(String setting, TlsMaterial tlsMaterial, Instant now) {
        try {
            chain(tlsMaterial).getFirst().checkValidity(Date.from(now));
            return true;
        } catch (CertificateException e) {
            // Released versions of omnirelay doctor match this text, so it must not change.
            // Doctor recognizes the prefix, and its released versions the wording.
            notices.add(
                    "skipped: " + setting + ": no TLS handshake was tried, because the certificate is not valid now");
            return false;
        }
    }

    private static List<X509Certificate> chain(TlsMaterial tlsMaterial) {
        return List.of(PemMaterial.certificates(Objects.requireNonNull(tlsMaterial.certificateChainPem())));
    }
}
