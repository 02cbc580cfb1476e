package io.meshkit.server.node.memory;

import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.storage.DurableFiles;
import io.omnirelay.pki.CertificateAuthority;
import io.omnirelay.pki.CertificateRequest;
import io.omnirelay.pki.Credential;
import io.omnirelay.pki.SecretFiles;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The cluster id, CAs and server certificate of the in-memory registries that the testkit starts for applications'
 * tests. Generating them takes a third of the start-up time, so they are cached on disk, and all such registries of one
 * OS user share them for a calendar month.
 *
 * @param directory holds the files, and is accessible only to its owner
 */
public record MemoryIdentity(Path directory, String clusterId) {
    private static final Duration VALIDITY = Duration.ofDays(90);
    private static final String CLUSTER_ID_FILE = "cluster.id";

    /**
     * Returns this month's identity, and creates it if no process has done so yet.
     *
     * @param cache the cache directory, which is created if it is missing
     */
    public static MemoryIdentity loadOrCreate(Path cache) throws IOException {
        // Use the real time, because clients check the certificates against it even if a test moves the registry's
        // clock.
        YearMonth month = YearMonth.from(NodeClock.system().instant().atZone(ZoneOffset.UTC));
        Path directory = cache.resolve("identity-" + month);
        if (!Files.isDirectory(directory)) {
            SecretFiles.createDirectories(cache);
            Path stagingDirectory = Files.createTempDirectory(cache, "new-identity-");
            try {
                generateFiles(stagingDirectory);
                Files.move(stagingDirectory, directory, StandardCopyOption.ATOMIC_MOVE);
            } catch (AtomicMoveNotSupportedException e) {
                throw e;
            } catch (FileSystemException e) {
                if (!Files.isDirectory(directory)) {
                    throw e;
                }
                // Another process has created the directory first.
            } finally {
                DurableFiles.deleteTree(stagingDirectory);
            }
        }
        return new MemoryIdentity(directory, Files.readString(directory.resolve(CLUSTER_ID_FILE)));
    }

    private static void generateFiles(Path directory) throws IOException {
        String clusterId = UUID.randomUUID().toString();
        String nodeSpiffeId = "spiffe://" + clusterId + "/node/" + MemoryFiles.NODE;
        CertificateAuthority serverAuthority = CertificateAuthority.create("MeshKit test CA " + clusterId, VALIDITY);
        CertificateAuthority workloadAuthority =
                CertificateAuthority.create("MeshKit test workload CA " + clusterId, VALIDITY);
        Credential server = serverAuthority.issue(
                CertificateRequest.forServer(MemoryFiles.NODE, List.of(MemoryFiles.HOST), nodeSpiffeId, VALIDITY));
        String ca = serverAuthority.root().certificatePem();
        String workloadCa = workloadAuthority.root().certificatePem();
        MemoryFiles.write(
                directory,
                Map.of(
                        CLUSTER_ID_FILE,
                        clusterId,
                        "ca.pem",
                        ca,
                        "client-ca.pem",
                        ca + workloadCa,
                        "server.pem",
                        server.certificatePem(),
                        "server.key",
                        server.privateKeyPem(),
                        "issuer.pem",
                        workloadCa,
                        "issuer.key",
                        workloadAuthority.root().privateKeyPem()));
    }

    /** The absolute path of one of the files. */
    String file(String name) {
        return directory.resolve(name).toAbsolutePath().toString();
    }
}
