package io.meshkit.server.internode;

import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ratis.RaftTlsEngines;
import io.meshkit.server.config.ServerConfig;
import io.omnirelay.pki.PeerIdentity;
import io.omnirelay.transport.ServerTls;
import io.omnirelay.transport.tls.Handshakes;
import io.omnirelay.transport.tls.PemMaterial;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Performs the handshakes of the Raft port and the node port, with this member's certificate at both ends. */
public record MemberHandshake(ServerConfig config) {

    /** Why other members could not connect to this one, or it to them; empty if they can. */
    public List<String> problems(ServerTls files) {
        MemberTls tls = MemberTls.of(config, new MemberRevocationCheck(config.spiffeId("")), files);
        String port = "Raft";
        try {
            raft(tls, null);
            port = "node";
            Handshakes.perform(tls.client(config.node()), tls.server(), null);
        } catch (SSLException e) {
            return List.of("a TLS handshake on the " + port + " port fails with "
                    + config.raftTls().certificate() + ": " + Handshakes.reason(e)
                    + ". The certificate must be signed by a CA in "
                    + config.raftTls().ca()
                    + ", allow both serverAuth and clientAuth, and name " + config.spiffeId(config.node()));
        }
        return missingHost(files);
    }

    /** Says so if the certificate does not name the host at which the others call this member; else empty. */
    public List<String> missingHost(ServerTls files) {
        String host = config.self().host();
        X509Certificate own =
                PemMaterial.certificates(Objects.requireNonNull(files.main().certificateChainPem()))[0];
        List<String> hosts = PeerIdentity.of(own).hosts();
        if (hosts.contains(host)) {
            return List.of();
        }
        // Wildcards and the spellings of an address are for the TLS engine to judge.
        MemberTls tls = MemberTls.of(config, new MemberRevocationCheck(config.spiffeId("")), files);
        return succeeds(tls, host) || !succeeds(tls, null)
                ? List.of()
                : List.of("the certificate " + config.raftTls().certificate() + " does not name the host " + host
                        + ", at which the other members call " + config.node() + ", so they refuse it. It names "
                        + (hosts.isEmpty() ? "no host" : String.join(", ", hosts))
                        + ". Replace it with one that has " + host
                        + " as a subject alternative name, or correct the host in members");
    }

    private boolean succeeds(MemberTls tls, @Nullable String host) {
        try {
            raft(tls, host);
            return true;
        } catch (SSLException e) {
            return false;
        }
    }

    private void raft(MemberTls tls, @Nullable String host) throws SSLException {
        ServerConfig.Tls files = config.raftTls();
        try (RaftTlsEngines engines = RaftTlsEngines.of(
                new RaftTls(files.certificate(), files.key(), files.ca(), Optional.of(tls.raft())), host)) {
            Handshakes.perform(engines.client(), engines.server());
        }
    }
}
