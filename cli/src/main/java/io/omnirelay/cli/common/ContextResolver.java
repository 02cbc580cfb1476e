package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.installation.Installation;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Determines which quorum (cluster of registry servers) a command acts on, by locating its context: the
 * {@code client.yaml} file with endpoints and credentials. The first of these that is set wins: the option
 * {@code --data} or {@code --context}; {@code OMNIRELAY_CONTEXT}; the quorum last started or selected in this terminal
 * session; the one last started or selected by this user; the default quorum.
 *
 * @param clientYaml the selected file, which may not exist yet
 * @param source how the file was selected
 */
public record ContextResolver(Path clientYaml, Source source) {
    /** The environment variable that names a quorum. */
    public static final String VARIABLE = "OMNIRELAY_CONTEXT";

    private static final String FILE = "client.yaml";

    /** What selected the quorum; the first that applies wins. */
    public enum Source {
        OPTION,
        ENVIRONMENT,
        STARTED_LAST,
        DEFAULT
    }

    /**
     * Resolves the context.
     *
     * @param nameOrPath the option's value, if any: a context name, a client.yaml or its directory
     */
    public static ContextResolver resolve(@Nullable String nameOrPath, Streams streams) {
        if (nameOrPath != null) {
            return new ContextResolver(resolveClientYaml(nameOrPath, streams), Source.OPTION);
        }
        String variable = variable(VARIABLE, streams);
        return variable == null
                ? lastUsedOrDefault(streams)
                : new ContextResolver(resolveClientYaml(variable, streams), Source.ENVIRONMENT);
    }

    /** An empty value comes from an unset variable in a script. The default would often be the administrator. */
    private static @Nullable String variable(String name, Streams streams) {
        String value = streams.environment().get(name);
        if (value != null && value.isBlank()) {
            throw RegistryException.invalid(
                    "the environment variable " + name + " is empty",
                    "Set it to a path. To use the default instead, run: unset " + name);
        }
        return value;
    }

    /** Resolves the context when neither an option nor the environment selects one. */
    public static ContextResolver lastUsedOrDefault(Streams streams) {
        StateDirectory state = StateDirectory.of(streams.environment());
        ContextResolver byDefault = byDefault(streams);
        Path rememberedFile = state.rememberedContext();
        return rememberedFile == null || isSame(rememberedFile, byDefault.clientYaml)
                ? byDefault
                : new ContextResolver(rememberedFile, Source.STARTED_LAST);
    }

    public static ContextResolver byDefault(Streams streams) {
        var unused = variable("OMNIRELAY_STATE_DIR", streams);
        return new ContextResolver(
                StateDirectory.of(streams.environment()).defaultQuorum().resolve(FILE), Source.DEFAULT);
    }

    /**
     * Resolves a path or a context name. An existing path wins, so that defining a context of the same name does not
     * redirect scripts that use the path.
     */
    private static Path resolveClientYaml(String nameOrPath, Streams streams) {
        Path file = resolveClientYaml(Path.of(nameOrPath));
        return Files.exists(file)
                ? file
                : NamedContexts.of(streams).find(nameOrPath).orElse(file);
    }

    /** Returns the path if it is a YAML file, or else the client.yaml in that directory, which need not exist. */
    private static Path resolveClientYaml(Path path) {
        boolean isFile = Files.isRegularFile(path)
                || !Files.isDirectory(path) && path.toString().matches(".*\\.ya?ml");
        return isFile ? path : path.resolve(FILE);
    }

    /** Returns the multi-region setup on this machine, if the context is its top-level directory. */
    public Optional<LocalRegions> regions() {
        return clientYaml.endsWith(FILE) ? LocalRegions.load(parentDirectory().normalize()) : Optional.empty();
    }

    /** Returns the directory of a local quorum's files; in a multi-region setup, that of the primary region. */
    public Path directory() {
        return regions()
                .map(regions -> regions.directory().resolve(regions.current()))
                .orElseGet(this::parentDirectory);
    }

    /**
     * Returns the directory of client.yaml. If that file is a symbolic link, returns the directory of its target,
     * unless the link is itself in a quorum's directory, which is recognized by its access.yaml.
     */
    private Path parentDirectory() {
        Path directory = clientYaml.toAbsolutePath().getParent();
        if (Files.isSymbolicLink(clientYaml) && !Files.exists(clientYaml.resolveSibling("access.yaml"))) {
            try {
                directory = clientYaml.toRealPath().getParent();
            } catch (IOException e) {
                // The link is dangling. Keep its own directory, so that errors name the path that the user gave.
            }
        }
        if (directory == null) {
            throw new IllegalStateException(clientYaml + " has no parent directory");
        }
        return directory;
    }

    /**
     * Prints which quorum is used, if it was remembered from an earlier command. Prints nothing for a named context
     * that was selected in this terminal session.
     */
    public void noteImplicitSelection(Streams streams) {
        if (source != Source.STARTED_LAST) {
            return;
        }
        Optional<String> name = NamedContexts.of(streams).nameOf(clientYaml);
        if (name.isEmpty() || !StateDirectory.of(streams.environment()).remembersForThisSession()) {
            streams.note("using "
                    + name.map(context -> "the context " + context)
                            .orElseGet(() -> "the quorum in " + directory() + ", which was started last")
                    + "; --context or " + VARIABLE + " selects another");
        }
    }

    /**
     * Returns the path of client.yaml after checking that it is readable.
     *
     * @throws RegistryException INVALID_REQUEST that says what selected the file, and why it cannot be read
     */
    public Path requireReadable() {
        try (InputStream file = Files.newInputStream(clientYaml)) {
            return clientYaml;
        } catch (IOException e) {
            throw unreadableContext(this, e);
        }
    }

    /** Returns true if both paths refer to the same file, even through different links. */
    public static boolean isSame(Path one, Path other) {
        try {
            return one.equals(other) || Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }

    private static RegistryException unreadableContext(ContextResolver context, IOException cause) {
        String problem = context.clientYaml() + " cannot be read: " + FileErrors.reason(cause);
        String message = switch (context.source()) {
            case OPTION -> problem;
            case ENVIRONMENT -> VARIABLE + ": " + problem;
            case STARTED_LAST -> "failed to load the most recently used context: " + problem;
            case DEFAULT -> Files.exists(context.clientYaml()) ? problem : "no quorum is configured";
        };
        return RegistryException.of(ErrorCode.INVALID_REQUEST, message, contextHint(context), cause);
    }

    private static String contextHint(ContextResolver context) {
        if (context.source() != Source.DEFAULT) {
            return "Specify the client.yaml of a quorum, or its directory, or a name from omnirelay context list.";
        }
        String selection = "with --context or " + VARIABLE
                + ". To sign in instead, run: omnirelay login --server HOST:PORT --ca FILE";
        return Installation.ofProcess().hasServer()
                ? "Start one with `omnirelay quorum up`, or select one " + selection
                : "Request a client.yaml from the registry's administrator, and select it " + selection;
    }
}
