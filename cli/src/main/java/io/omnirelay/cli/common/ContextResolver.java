package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.FileTrouble;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The quorum that a command acts on. One rule holds for all commands, {@code quorum up} and {@code mesh peers list}
 * alike: the quorum that {@code --data} or {@code --context} names, else {@code OMNIRELAY_CONTEXT}, else the one
 * started last in this terminal session, or by this user, else the default one.
 *
 * @param clientYaml the file with its connection settings; may not exist yet
 * @param by         what selected it
 */
public record ContextResolver(Path clientYaml, By by) {
    /** The environment variable that names a quorum. */
    public static final String VARIABLE = "OMNIRELAY_CONTEXT";

    private static final String FILE = "client.yaml";

    /** What selected the quorum; the first that applies wins. */
    public enum By {
        OPTION,
        ENVIRONMENT,
        STARTED_LAST,
        DEFAULT
    }

    /** @param named by an option: a client.yaml or its directory */
    public static ContextResolver of(@Nullable String named, Streams streams) {
        if (named != null && !named.isEmpty()) {
            return new ContextResolver(file(Path.of(named)), By.OPTION);
        }
        String variable = streams.environment().getOrDefault(VARIABLE, "");
        return variable.isEmpty() ? unnamed(streams) : new ContextResolver(file(Path.of(variable)), By.ENVIRONMENT);
    }

    /** The quorum to use when nothing names one. */
    public static ContextResolver unnamed(Streams streams) {
        StateDirectory state = StateDirectory.of(streams.environment());
        Path byDefault = state.defaultQuorum().resolve(FILE);
        Path last = state.rememberedContext();
        return last == null || isSame(last, byDefault)
                ? new ContextResolver(byDefault, By.DEFAULT)
                : new ContextResolver(last, By.STARTED_LAST);
    }

    /** For a directory, its client.yaml, even if the directory does not exist yet. */
    private static Path file(Path named) {
        boolean isFile = Files.isRegularFile(named)
                || !Files.isDirectory(named) && named.toString().matches(".*\\.ya?ml");
        return isFile ? named : named.resolve(FILE);
    }

    /** The regions, if their common directory is meant and not one of them. */
    public Optional<LocalRegions> regions() {
        return clientYaml.endsWith(FILE) ? LocalRegions.in(holder().normalize()) : Optional.empty();
    }

    /** The directory of the quorum's files, if it is on this machine; of several regions, the primary's. */
    public Path directory() {
        return regions().map(all -> all.directory().resolve(all.current())).orElseGet(this::holder);
    }

    /** Links to the client.yaml are followed. */
    private Path holder() {
        Path directory = clientYaml.toAbsolutePath().getParent();
        if (Files.isSymbolicLink(clientYaml) && !Files.exists(clientYaml.resolveSibling("access.yaml"))) {
            try {
                directory = clientYaml.toRealPath().getParent();
            } catch (IOException e) {
                // A dangling link: report the file as missing where it was named.
            }
        }
        if (directory == null) {
            throw new IllegalStateException(clientYaml + " has no parent directory");
        }
        return directory;
    }

    /** Says which quorum it is if another shell may have selected it. */
    public void tell(Streams streams) {
        if (by == By.STARTED_LAST) {
            streams.err()
                    .println("note: using the quorum in " + directory() + ", which was started last; --context or "
                            + VARIABLE + " selects another");
            streams.err().flush();
        }
    }

    /**
     * The file, which can be read.
     *
     * @throws RegistryException INVALID_REQUEST that says what selected the file, and why it cannot be read
     */
    public Path readable() {
        try (InputStream file = Files.newInputStream(clientYaml)) {
            return clientYaml;
        } catch (IOException e) {
            throw RegistryException.of(ErrorCode.INVALID_REQUEST, trouble(e), hint(), e);
        }
    }

    private String trouble(IOException e) {
        return switch (by) {
            case OPTION -> clientYaml + " cannot be read: " + FileTrouble.reason(e);
            case ENVIRONMENT -> VARIABLE + ": " + clientYaml + " cannot be read: " + FileTrouble.reason(e);
            case STARTED_LAST ->
                "the quorum that was started last: " + clientYaml + " cannot be read: " + FileTrouble.reason(e);
            case DEFAULT ->
                Files.exists(clientYaml)
                        ? clientYaml + " cannot be read: " + FileTrouble.reason(e)
                        : "no quorum is known";
        };
    }

    private String hint() {
        return by == By.DEFAULT
                ? "Start one with `omnirelay quorum up`, or select one with --context or " + VARIABLE + "."
                : "Specify the client.yaml of a quorum, or its directory.";
    }

    /** Whether both are the same file, even by different links. */
    public static boolean isSame(Path one, Path other) {
        try {
            return one.equals(other) || Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }
}
