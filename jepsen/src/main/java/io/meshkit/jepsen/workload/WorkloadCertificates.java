package io.meshkit.jepsen.workload;

import io.meshkit.client.JoinAttempt;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Joiner;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.v1.MutationResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Obtains client certificates for the fault test's certificate revocation workload, and keeps them by name. To "join"
 * is to exchange a join token (a {@link JoinTicket}) for a certificate. The certificates are stored in temporary files,
 * because the SDK reads them for each connection. Thread-safe.
 */
final class WorkloadCertificates {
    /** @param directory contains the files that {@link JoinedIdentity#writeTo} wrote */
    private record StoredCertificate(Path directory, String serial) {}

    private final Map<String, StoredCertificate> byName = new ConcurrentHashMap<>();

    /**
     * Requests a certificate with the longest allowed lifetime from the client's node, and stores it under the name.
     *
     * @param path the path of the requested SPIFFE id
     * @throws io.meshkit.api.RegistryException if the request is rejected or gets no response
     */
    MutationResult join(NodeClient client, JoinTicket ticket, String path, String name, String requestId) {
        // The "wish" describes the certificate: its SPIFFE id, no lifetime limit of its own, and no further claims.
        JoinedIdentity identity = new Joiner(List.of(client.endpoint()))
                .join(
                        ticket,
                        new Joiner.Wish(path, null, Map.of()),
                        new JoinAttempt(JoinAttempt.fresh().keys(), requestId));
        try {
            Path directory = Files.createTempDirectory("jepsen-" + name + "-");
            identity.writeTo(directory);
            // Register the directory first, because files are deleted in reverse order of registration.
            directory.toFile().deleteOnExit();
            try (var files = Files.list(directory)) {
                files.forEach(file -> file.toFile().deleteOnExit());
            }
            byName.put(
                    name,
                    new StoredCertificate(
                            directory, identity.answer().getCertificate().getSerial()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return identity.answer().getResult();
    }

    /** Returns a client for the same node that authenticates with the named certificate. */
    NodeClient clientWith(String name, NodeClient client) {
        Path directory = requireCertificate(name).directory();
        return client.withCertificate(
                directory.resolve(JoinedIdentity.CERTIFICATE_FILE), directory.resolve(JoinedIdentity.KEY_FILE));
    }

    String serial(String name) {
        return requireCertificate(name).serial();
    }

    private StoredCertificate requireCertificate(String name) {
        StoredCertificate certificate = byName.get(name);
        if (certificate == null) {
            throw new IllegalStateException("no client has joined as " + name);
        }
        return certificate;
    }
}
