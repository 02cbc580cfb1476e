package io.meshkit.bench.systems;

import static io.meshkit.bench.systems.EtcdDriver.bytes;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.auth.Permission;
import io.netty.handler.ssl.SslContext;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/**
 * Configures the benchmark's etcd cluster with security comparable to the registry's: mutual TLS for clients and peers,
 * and a user that is identified by a client certificate and may access only the benchmark's keys.
 */
final class EtcdSecurity {
    private static final Duration VALIDITY = Duration.ofDays(30);
    private static final String USER = "bench";
    private static final int TIMEOUT_SECONDS = 60;

    private final CertificateAuthority authority = CertificateAuthority.create("etcd benchmark", VALIDITY);
    /** A certificate for client authentication only. etcd takes its common name as the user name. */
    private final Credential userCredential =
            authority.issue(new CertificateRequest(USER, List.of(), List.of(), null, false, true, VALIDITY));

    /** Writes a node's certificate files into its directory, and returns the flags that name them. */
    List<String> writeCertificates(String name, Path nodeDirectory) throws IOException {
        Credential node = authority.issue(CertificateRequest.forNode(name, List.of(), null, VALIDITY));
        Path ca = Files.writeString(
                nodeDirectory.resolve("ca.pem"), authority.root().certificatePem());
        Path certificate = Files.writeString(nodeDirectory.resolve("node.pem"), node.certificatePem());
        Path key = Files.writeString(nodeDirectory.resolve("node.key"), node.privateKeyPem());
        return List.of(
                "--client-cert-auth",
                "--trusted-ca-file=" + ca,
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--peer-client-cert-auth",
                "--peer-trusted-ca-file=" + ca,
                "--peer-cert-file=" + certificate,
                "--peer-key-file=" + key);
    }

    ClientBuilder configureTls(ClientBuilder client) {
        try {
            return client.sslContext(tls -> tls.trustManager(authority.root().certificate())
                    .keyManager(userCredential.privateKey(), userCredential.certificate()));
        } catch (SSLException e) {
            throw new IllegalStateException("cannot set up TLS for etcd's client", e);
        }
    }

    /** Returns a TLS context for plain gRPC connections, which do not use jetcd. */
    SslContext clientContext() {
        return TlsContexts.client(new TlsMaterial(
                userCredential.certificatePem(),
                userCredential.privateKeyPem(),
                authority.root().certificatePem()));
    }

    /** Creates the users and turns authentication on. Call it once, on a new cluster. */
    static void enableAuthentication(Client client) throws IOException {
        Auth auth = client.getAuthClient();
        // etcd requires the user root. The passwords are never used.
        for (String userName : List.of("root", USER)) {
            await(auth.roleAdd(bytes(userName)));
            await(auth.userAdd(bytes(userName), bytes(UUID.randomUUID().toString())));
            await(auth.userGrantRole(bytes(userName), bytes(userName)));
        }
        await(auth.roleGrantPermission(
                bytes(USER), bytes(EtcdDriver.PREFIX), EtcdDriver.PREFIX_END, Permission.Type.READWRITE));
        await(auth.authEnable());
    }

    private static void await(Future<?> step) throws IOException {
        try {
            step.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("cannot enable authentication in etcd: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while enabling authentication in etcd", e);
        }
    }
}
