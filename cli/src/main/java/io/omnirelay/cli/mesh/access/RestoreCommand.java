package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.secrets.Sha256;
import io.omnirelay.internal.secrets.Tokens;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.internal.formats.YamlWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access restore}: recovers admin access without a registry credential. It writes the hash of a
 * new token to a request file next to the node's access file (its static list of principals), and waits for the Raft
 * leader to consume that request. Write access to that directory is the proof of authority.
 */
@Command(
        name = "restore",
        description = {
            "Creates a new administrator when all admin access to the registry has been lost.",
            "Requires no registry credential. Run it on the leader's machine, as the user that runs the node",
            "or as root. If you do not know which node is the leader, try each machine in turn."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:The printed token has admin access.", "6:No leader read the request on this machine."})
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RestoreCommand implements Callable<Integer> {
    private static final long POLL_MS = 100;

    @ParentCommand
    AccessCommand access;

    @Parameters(
            paramLabel = "ACCESS-FILE",
            description = "The file set as access.file in the node's server.yaml; for `quorum up`, access.yaml in the"
                    + " quorum's directory.")
    Path accessFile;

    @Option(
            names = "--principal",
            paramLabel = "PRINCIPAL",
            description = "Principal name of the new administrator. Default: ${DEFAULT-VALUE}.")
    String principal = "restored-admin";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "How long to wait for the node. Default: ${DEFAULT-VALUE}.")
    String wait = "30s";

    @Override
    public Integer call() {
        long waitMs = OptionValues.duration("--wait", wait).toMillis();
        String token = Tokens.generateStaticToken();
        Path directory = accessFile.toAbsolutePath().getParent();
        Path requestFile = accessFile.toAbsolutePath().resolveSibling(accessFile.getFileName() + ".restore");
        try {
            if (directory == null || !Files.isDirectory(directory)) {
                throw RegistryException.invalid(
                        "the directory of " + accessFile + " does not exist",
                        "Specify the file set as access.file in the node's server.yaml.");
            }
            Mapping adminEntry = Mapping.of("name", YamlWriter.quoted(principal))
                    .with("scopes", List.of("mesh.admin"))
                    .with("token-sha256", YamlWriter.plain(Sha256.hex(token)));
            SecretFiles.write(requestFile, YamlWriter.print(Mapping.of("principals", List.of(new Inline(adminEntry)))));
            // If root writes the file, the node must still be able to read it.
            Files.setOwner(requestFile, Files.getOwner(Files.exists(accessFile) ? accessFile : directory));
            // A node that rejects the request renames the file to this name.
            Path rejectionMarker = requestFile.resolveSibling(requestFile.getFileName() + ".refused");
            Files.deleteIfExists(rejectionMarker);
            if (!awaitConsumed(requestFile, waitMs) || Files.exists(rejectionMarker)) {
                Files.deleteIfExists(requestFile);
                throw RegistryException.precondition(
                        "cannot restore access: the leader did not accept the request in " + requestFile + " within "
                                + Duration.ofMillis(waitMs).toSeconds() + " s",
                        "Run this on the leader's machine, or on each machine in turn. If a node rejected the file, its"
                                + " log says why.");
            }
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write " + requestFile + ": " + FileErrors.reason(e),
                    "Run the command as the user who runs the node, or as root.",
                    e);
        }
        access.mesh.streams().out().println(principal + " is an administrator. Its token, shown this once: " + token);
        return 0;
    }

    private static boolean awaitConsumed(Path requestFile, long waitMs) {
        long deadlineNanos = System.nanoTime() + waitMs * 1_000_000;
        while (Files.exists(requestFile)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
