package io.omnirelay.cli.quorum;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.installation.AotCache;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import io.omnirelay.cli.startup.CommandLineJar;
import io.omnirelay.cli.startup.HelpPageWriter;
import io.omnirelay.cli.startup.NativeLibraries;
import io.omnirelay.cli.startup.Training;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/**
 * {@code omnirelay quorum train}: creates the JVM's ahead-of-time (AOT) caches for the server and the CLI, which
 * shorten their startup. It records them by running a temporary quorum. The launcher script runs this command after a
 * build, and packages run it when they are built or installed.
 */
@Command(
        name = "train",
        hidden = true,
        description = "Speeds up the start of the server and of this command, until the jars or the JDK change.")
@IgnoredOptions({
    "--context",
    "--timeout",
    "--consistency",
    "--node",
    "--transport",
    "--verbose",
    "--json",
    "--output",
    "--data"
})
@SuppressWarnings("NullAway.Init") // The fields are set by picocli.
final class TrainCommand implements Callable<Integer> {
    @ParentCommand
    QuorumCommand quorum;

    @Spec
    CommandSpec spec;

    @Option(names = "--if-stale", description = "Do nothing if the caches match the jars and the JDK.")
    boolean ifStale;

    @Override
    public Integer call() throws IOException {
        Installation installation = Installation.ofProcess().requireServer();
        AotCache serverCache = installation
                .aotCache(Installation.SERVER)
                .orElseThrow(() -> RegistryException.precondition(
                        "cannot create the startup caches, because the installation directory is unknown",
                        "Run this command through the omnirelay launcher script."));
        AotCache cliCache = installation.aotCache(Installation.COMMAND_LINE).orElseThrow();
        BooleanSupplier canSkipTraining = () -> ifStale && serverCache.isCurrent() && cliCache.isCurrent();
        if (canSkipTraining.getAsBoolean()) {
            return 0;
        }
        Path cacheDirectory = Layout.directoryOf(serverCache.file());
        requireWritable(cacheDirectory);
        Optional<String> jarFingerprint = serverCache.sources().fingerprint();
        // The launcher script also runs this command in the background, so wait for any such run to finish.
        try (FileChannel lock = FileChannel.open(cacheDirectory.resolve(".lock"), CREATE, WRITE)) {
            lock.lock();
            if (!serverCache.sources().fingerprint().equals(jarFingerprint)) {
                throw RegistryException.precondition(
                        "the installed jars changed while this command waited for another run of quorum train",
                        "Run the command again.");
            }
            if (!canSkipTraining.getAsBoolean()) {
                train(installation, serverCache, cliCache, cacheDirectory);
            }
        }
        return 0;
    }

    private void train(Installation installation, AotCache serverCache, AotCache cliCache, Path cacheDirectory)
            throws IOException {
        // The training runs must not use the old caches.
        serverCache.remove();
        cliCache.remove();
        // Generate the help pages, the CLI's jar and the unpacked native libraries from the current jars.
        ((HelpPageWriter) spec.root().userObject()).writeHelpPages(cacheDirectory.resolve("help"));
        CommandLineJar.build(cliCache.sources().library(), Installation.commandLineJar(cliCache));
        NativeLibraries.unpack(serverCache.sources().library(), cliCache.nativeLibraries());
        Path workDirectory = Files.createTempDirectory("omnirelay-train");
        // A signal that ends only this process would leave the nodes running.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly),
                        "stop-training"));
        try {
            new Training(
                            installation,
                            Layout.of(workDirectory.resolve("quorum")),
                            quorum.streams().environment())
                    .run(serverCache, cliCache);
        } finally {
            QuorumFiles.delete(workDirectory);
            serverCache.removeUnfinished();
            cliCache.removeUnfinished();
        }
        quorum.streams()
                .out()
                .println("Created the caches in " + serverCache.file().getParent() + ": "
                        + (Files.size(serverCache.file()) + Files.size(cliCache.file()) >> 20) + " MiB");
    }

    private static void requireWritable(Path directory) {
        try {
            Files.createDirectories(directory);
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
        } catch (IOException e) {
            throw RegistryException.precondition(
                    "cannot write the startup caches: " + FileErrors.describe(e),
                    "Run this command as the owner of the installation, or set OMNIRELAY_AOT_DIR to a writable"
                            + " directory.");
        }
    }
}
