package io.meshkit.server.quorum.internode;

import io.meshkit.raft.RaftTls;
import io.meshkit.raft.ratis.RaftTlsEngines;
import io.meshkit.server.runtime.config.ServerConfig;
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

/**
 * Validates the TLS files of this member (a server of the Raft cluster) before they are used. It performs in-memory
 * handshakes, with the member's own certificate at both ends, for the Raft port and for the node port, which carries
 * all other member-to-member RPCs. This finds a wrong CA, key usage or host name without contacting another member.
 */
public record MemberHandshake(ServerConfig config) {

    /** Returns the reasons why connections to or from other members would fail, if any. */
    public List<String> problems(ServerTls files) {
        MemberTls tls = MemberTls.create(config, new MemberRevocationCheck(config.memberSpiffeIdPrefix()), files);
        // Names the port whose handshake is being tried, for the error message.
        String port = "Raft";
        try {
            performRaftHandshake(tls, null);
            port = "node";
            Handshakes.perform(tls.clientContext(config.node()), tls.serverContext(), null);
        } catch (SSLException e) {
            return List.of("a TLS handshake on the " + port + " port fails with "
                    + config.raftTls().certificate() + ": " + Handshakes.reason(e)
                    + ". The certificate must be signed by a CA in "
                    + config.raftTls().ca()
                    + ", allow both serverAuth and clientAuth, and contain the SPIFFE id "
                    + config.spiffeId(config.node()));
        }
        return checkHostName(files);
    }

    /** Returns a problem if the certificate does not cover the host at which the other members reach this one. */
    public List<String> checkHostName(ServerTls files) {
        String host = config.self().host();
        X509Certificate certificate =
                PemMaterial.certificates(Objects.requireNonNull(files.main().certificateChainPem()))[0];
        List<String> hosts = PeerIdentity.of(certificate).hosts();
        if (hosts.contains(host)) {
            return List.of();
        }
        // The name is not listed literally, so let a handshake evaluate wildcards and other spellings of an address.
        // Report the host name only if the handshake fails with the host name check and succeeds without it.
        MemberTls tls = MemberTls.create(config, new MemberRevocationCheck(config.memberSpiffeIdPrefix()), files);
        return raftHandshakeSucceeds(tls, host) || !raftHandshakeSucceeds(tls, null)
                ? List.of()
                : List.of("the certificate " + config.raftTls().certificate() + " does not name the host " + host
                        + ", at which the other members call " + config.node() + ", so they refuse it. It names "
                        + (hosts.isEmpty() ? "no host" : String.join(", ", hosts))
                        + ". Replace it with one that has " + host
                        + " as a subject alternative name, or correct the host in members");
    }

    private boolean raftHandshakeSucceeds(MemberTls tls, @Nullable String host) {
        try {
            performRaftHandshake(tls, host);
            return true;
        } catch (SSLException e) {
            return false;
        }
    }

    /**
     * Performs a handshake with the Raft port's TLS settings.
     *
     * @param host the name to verify, or null to skip that check
     */
    private void performRaftHandshake(MemberTls tls, @Nullable String host) throws SSLException {
        ServerConfig.Tls files = config.raftTls();
        try (RaftTlsEngines engines = RaftTlsEngines.create(
                new RaftTls(files.certificate(), files.key(), files.ca(), Optional.of(tls.raft())), host)) {
            Handshakes.perform(engines.client(), engines.server());
        }
    }
}
