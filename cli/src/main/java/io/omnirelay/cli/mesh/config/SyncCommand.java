package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ConfigReleases;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigReporter;
import io.meshkit.domain.validation.Check;
import io.meshkit.v1.ConfigDocument;
import io.omnirelay.agent.supervise.Signals;
import io.omnirelay.agent.supervise.TokenRenewal;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.ops.ShellCommand;
import io.omnirelay.cli.ops.config.ConfigSync;
import io.omnirelay.cli.ops.config.SyncedFile;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.config.HostName;
import io.omnirelay.internal.config.InstanceIdentity;
import io.omnirelay.internal.files.PlatformFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh config sync}: mirrors a config document from the registry into a local file, like confd or
 * consul-template. It watches the document until it is stopped, or with {@code --once} writes it a single time. It can
 * validate each version and run a reload command.
 */
@Command(
        name = "sync",
        description = "Keeps a file current with a document, and runs a command after each change.",
        footer = {
            "",
            "The file is replaced atomically. It stays as it is while the registry is unreachable, or if the",
            "document is deleted. A structured document is written as JSON, or as YAML to a .yaml file.",
            "A deleted file is restored. SIGHUP undoes local changes to the file, and runs --exec.",
            "Commands run in sh, with the variables CONFIG_FILE, CONFIG_NAME and CONFIG_REVISION."
        })
@IgnoredOptions({"--output", "--json"})
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class SyncCommand implements Callable<Integer> {
    @ParentCommand
    ConfigCommand config;

    @Parameters(index = "0", paramLabel = "NAME", description = ConfigCommand.NAME_HELP)
    String name;

    @Option(names = "--out", paramLabel = "FILE", required = true, description = "The file to keep current.")
    Path outputFile;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "Run this after the file has changed. If it fails, it is retried.")
    @Nullable
    String reloadCommand;

    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description = "Run this on each new version, in $$CONFIG_FILE. If it fails, the file is not replaced.")
    @Nullable
    String checkCommand;

    @Option(
            names = "--exec-timeout",
            paramLabel = "TIME",
            description = "Time limit for each command. Default: ${DEFAULT-VALUE}.")
    String execTimeout = "30s";

    @Option(
            names = "--in-place",
            description =
                    "Overwrite the file instead of replacing it, so that its hard links and mounts see the change.")
    boolean inPlace;

    @Option(
            names = "--mode",
            paramLabel = "OCTAL",
            description =
                    "The file's mode, such as 644 if a program of another user reads it. Default: that of the existing file, or 600.")
    @Nullable
    String mode;

    @Option(
            names = "--instance",
            paramLabel = "NAME",
            description =
                    "This instance's name in the status and in releases. Default: $$MESHKIT_INSTANCE, or HOST:FILE.")
    String instanceName = "";

    @Option(
            names = "--instance-label",
            paramLabel = "KEY=VALUE",
            description = "A label by which a release can select this instance. Repeatable.")
    Map<String, String> instanceLabels = new HashMap<>();

    @Option(
            names = "--peer",
            paramLabel = "ID",
            description =
                    "The peer that uses the file. A release is aborted if its candidate takes that peer down. Default: the peer with the instance's name.")
    String peer = "";

    @Option(
            names = "--health",
            paramLabel = "COMMAND",
            description =
                    "Run this every 3 s during a release, which is aborted if the command fails with its candidate.")
    @Nullable
    String healthCommand;

    @Option(names = "--once", description = "Update the file once, and exit.")
    boolean once;

    @Override
    public Integer call() throws InterruptedException {
        if (outputFile.toString().equals("-") || OutputFile.isStream(outputFile)) {
            throw OptionValues.invalid(
                    "--out",
                    outputFile.toString(),
                    "a regular file, or print the document with omnirelay mesh config get");
        }
        Path target = OutputFile.resolveLinks(outputFile);
        Path directory = target.resolveSibling("");
        boolean isUsable = Files.exists(target)
                ? Files.isRegularFile(target) && (Files.isWritable(target) || Files.isWritable(directory))
                : Files.isDirectory(directory) && Files.isWritable(directory);
        if (!isUsable) {
            throw OptionValues.invalid(
                    "--out",
                    outputFile.toString(),
                    "a regular file that is writable, or one in a directory that is writable");
        }
        if (name.isEmpty()) {
            throw OptionValues.missing("NAME", "the name of a document");
        }
        Streams streams = config.mesh.streams();
        Duration commandTimeout = OptionValues.duration("--exec-timeout", execTimeout);
        SyncedFile file = new SyncedFile(
                outputFile,
                new SyncedFile.Commands(checkCommand, reloadCommand, commandTimeout),
                inPlace,
                parseMode(target),
                streams);
        InstanceIdentity instance = InstanceIdentity.of(
                instanceName,
                instanceLabels,
                () -> HostName.get() + ":" + outputFile.toAbsolutePath().normalize());
        (peer.isEmpty() ? new Check() : new Check().id("--peer", peer))
                .labels("--instance-label", instance.labels())
                .error()
                .ifPresent(error -> {
                    throw new RegistryException(error);
                });
        try (Session session = config.mesh.sessionWithoutCheck()) {
            if (once) {
                try (TokenRenewal _ = new TokenRenewal(session.client())) {
                    ConfigDocument document = new Documents(config.mesh, session).readCurrent(name);
                    writeOnce(file, instance.select(document), ConfigReleases.current(document));
                }
                return 0;
            }
            ConfigSync sync =
                    new ConfigSync(name, instance, reporter -> watchHealth(reporter, commandTimeout), file, streams);
            try (Interrupt interrupt = new Interrupt(sync::stop, streams, ExitCode.OK);
                    Signals hangUp = Signals.only("HUP", sync::reload);
                    // The session closes first, so that the registry drops this process's report of which version it
                    // has applied before a signal ends the process.
                    session) {
                sync.run(session);
            }
        }
        return 0;
    }

    private void watchHealth(ConfigReporter reporter, Duration timeout) {
        reporter.peer(peer);
        String command = healthCommand;
        if (command != null) {
            Map<String, String> variables = Map.of(
                    "CONFIG_NAME",
                    name,
                    "CONFIG_FILE",
                    OutputFile.resolveLinks(outputFile).toString());
            AtomicBoolean wasHealthy = new AtomicBoolean(true);
            reporter.healthCheck(() -> {
                Optional<String> failure = ShellCommand.run(command, variables, timeout);
                if (wasHealthy.getAndSet(failure.isEmpty()) != failure.isEmpty()) {
                    config.mesh.streams().note("--health " + failure.orElse("succeeds again"));
                }
                return failure.isEmpty();
            });
        }
    }

    /** Falls back to the current version, so that a bad candidate does not keep a program from starting. */
    private void writeOnce(SyncedFile file, ConfigDocument version, ConfigDocument current)
            throws InterruptedException {
        try {
            boolean isWritten = file.write(version);
            if (!file.reloadIfDue(version) && !isWritten) {
                file.report(version, "unchanged");
            }
        } catch (RegistryException e) {
            if (version.equals(current)) {
                throw e;
            }
            config.mesh
                    .streams()
                    .note(e.detail().getMessage() + ", which is a candidate; writing the current version instead");
            writeOnce(file, current, current);
        }
    }

    private @Nullable Set<PosixFilePermission> parseMode(Path target) {
        if (mode == null) {
            return null;
        }
        if (!mode.matches("0?[0-7]{3}") || !PlatformFiles.isPosix(target)) {
            throw OptionValues.invalid("--mode", mode, "three octal digits such as 640, on a POSIX file system");
        }
        int bits = Integer.parseInt(mode, 8);
        // The constants are in the order of the bits, from the highest.
        return Stream.of(PosixFilePermission.values())
                .filter(permission -> (bits & 0400 >> permission.ordinal()) != 0)
                .collect(Collectors.toSet());
    }
}
