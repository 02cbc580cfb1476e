package io.meshkit.server.node;

import io.meshkit.api.RegistryException;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.AuthRecheck;
import io.meshkit.server.security.access.AuthenticationProvider;
import io.meshkit.server.security.access.Authenticator;
import io.meshkit.server.security.access.CallerRecorder;
import io.meshkit.server.security.access.IssuedCertificates;
import io.meshkit.server.security.access.JoinTokenProvider;
import io.meshkit.server.security.access.MtlsProvider;
import io.meshkit.server.security.access.TokenProvider;
import io.meshkit.server.security.access.TokenUseRecorder;
import io.meshkit.server.security.access.TokenUses;
import io.meshkit.server.security.jwt.JwtProvider;
import java.util.ArrayList;
import java.util.List;

/** Creates the authenticator of a node, which accepts JWTs, join tokens, access tokens and client certificates. */
final class AuthenticationProviders {
    private AuthenticationProviders() {}

    static Authenticator authenticator(
            NodeContext node, ClientState clients, NodeServices nodeServices, JwtIssuers issuers) {
        AccessState access = clients.access();
        TokenUses tokenUses = new TokenUses(node.clock()::nanos, node.clock()::millis);
        node.shutdownStack()
                .add(
                        "token usage recorder",
                        TokenUseRecorder.start(tokenUses, nodeServices.replica(), nodeServices::submit));
        List<AuthenticationProvider> providers = new ArrayList<>();
        if (!issuers.trusted().isEmpty()) {
            providers.add(new JwtProvider(issuers.trusted(), node.clock()::millis));
        }
        providers.add(new JoinTokenProvider(access));
        providers.add(new TokenProvider(access, tokenUses));
        // Rejects certificates of other regions' CAs that the registry has no record of. Must precede MtlsProvider.
        providers.add(clients.regionAuthorities());
        providers.add(new MtlsProvider(issuedCertificates(node.config(), access), node.clock()));
        // A credential may be too new for this node. Before rejecting it, wait for both a refresh of the JWT keys and a
        // read barrier (hence the non-short-circuit OR), and check again if either succeeds.
        AuthRecheck recheck = new AuthRecheck(
                nodeServices.readiness()::requireAccepting,
                timeoutMs ->
                        issuers.awaitRequestedFetches(timeoutMs) | tryReadBarrier(nodeServices.barrier(), timeoutMs),
                System::nanoTime);
        CallerRecorder callers = new CallerRecorder(nodeServices.replica(), nodeServices::submit, node.clock());
        return new Authenticator(List.copyOf(providers), access, recheck, clients.denials(), callers::onAuthorized);
    }

    private static boolean tryReadBarrier(ReadBarrier barrier, long timeoutMs) {
        try {
            barrier.confirm(Deadline.inMs(timeoutMs));
            return true;
        } catch (RegistryException e) {
            return false;
        }
    }

    private static IssuedCertificates issuedCertificates(ServerConfig config, AccessState access) {
        ServerConfig.Bootstrap bootstrap = config.bootstrap();
        return new IssuedCertificates(
                config.clusterId().toString(),
                bootstrap.issuerCertificate(),
                bootstrap.issuedOnly(),
                access::findRecordedSerial);
    }
}
