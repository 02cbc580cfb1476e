package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.NamedContexts;
import io.omnirelay.cli.common.ServerOption;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.StateDirectory;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.OffSiteReminder;
import io.omnirelay.internal.files.PlatformFiles;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code omnirelay context}, which manages named contexts, much like {@code kubectl config}. A context is a
 * client.yaml file with the endpoints of a quorum (a registry cluster) and a credential. The selected context is
 * remembered in the CLI's state directory, and commands use it unless an option or the environment names another.
 */
@Command(
        name = "context",
        description = "Names the quorums and credentials that you work with, and selects one.",
        addMethodSubcommands = false)
@IgnoredOptions("--consistency")
public final class ContextCommand {
    private static final @Nullable String NO_CONTEXT_OPTION = null;
    private static final String NAME_DESCRIPTION = "The context's name.";

    private record Row(String name, Path file, boolean current) {
        Mapping json() {
            return Mapping.of("name", name).with("file", file).with("current", current);
        }
    }

    // An "important" column is one that is kept when the table must be narrowed to fit the terminal.
    private static final TextTable<Row> CONTEXTS = TextTable.<Row>builder()
            .important("CURRENT", row -> row.current() ? "*" : "")
            .name("NAME", Row::name)
            .text("FILE", row -> row.file() + (Files.exists(row.file()) ? "" : " (missing)"))
            .build();

    @Mixin
    GlobalOptions global = new GlobalOptions();

    private final Streams streams;
    private final NamedContexts contexts;

    public ContextCommand(Streams streams) {
        this.streams = streams;
        this.contexts = NamedContexts.of(streams);
    }

    @IgnoredOptions({"--context", "--timeout", "--node", "--transport", "--verbose"})
    @Command(description = "Lists the contexts, and marks the one that commands use.")
    int list() {
        Path current = ContextResolver.resolve(NO_CONTEXT_OPTION, streams).clientYaml();
        List<Row> rows = contexts.all().entrySet().stream()
                .map(entry ->
                        new Row(entry.getKey(), entry.getValue(), ContextResolver.isSame(entry.getValue(), current)))
                .toList();
        if (global.format() != Format.TABLE) {
            Mapping json = Mapping.of("contexts", rows.stream().map(Row::json).toList());
            streams.out().print(Json.format(global.format(), new Inline(json)));
            return 0;
        }
        CONTEXTS.print(rows, streams.withRows(global.rows()));
        if (rows.stream().noneMatch(Row::current) && Files.exists(current)) {
            streams.note(
                    "commands use " + current + ", which has no name; add one with omnirelay context create NAME FILE");
        }
        return 0;
    }

    @IgnoredOptions({"--context", "--timeout", "--node", "--transport", "--verbose", "--output", "--json"})
    @Command(name = "create", description = "Gives a name to a client.yaml, which stays where it is.")
    int add(
            @Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name,
            @Parameters(paramLabel = "FILE|DIR", description = "The client.yaml, or its directory.") Path path,
            @Option(names = "--replace", description = "Replace a context of the same name.") boolean replace)
            throws IOException {
        if (!NamedContexts.isValidName(name)) {
            throw OptionValues.invalid("NAME", name, "letters, digits, dots, dashes and underscores");
        }
        Path file = ContextResolver.resolve(path.toAbsolutePath().normalize().toString(), streams)
                .requireReadable();
        // Loads the file only to validate it.
        var unused = Session.load(file);
        Optional<Path> other = contexts.find(name).filter(existingPath -> !existingPath.equals(file));
        if (other.isPresent() && !replace) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "context " + name + " already exists, and refers to " + other.get(),
                    "Choose another name, or add --replace.");
        }
        // Stores the name. If this replaces the selected context, its new file is then selected.
        contexts.put(name, file);
        if (other.isPresent()
                && other.get().equals(ContextResolver.lastUsedOrDefault(streams).clientYaml())) {
            StateDirectory.of(streams.environment()).rememberContext(file);
        }
        streams.out().println("context " + name + ": " + file);
        return 0;
    }

    @IgnoredOptions({"--context", "--timeout", "--node", "--transport", "--verbose", "--output", "--json"})
    @Command(
            description =
                    "Selects the context for later commands, in this terminal and in those that have not selected one.")
    int use(@Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name) {
        select(name, ContextResolver.resolve(require(name).toString(), streams).requireReadable(), streams);
        return 0;
    }

    static void select(String name, Path file, Streams streams) {
        StateDirectory.of(streams.environment()).rememberContext(file);
        streams.out().println("context " + name + ": selected");
        if (ContextResolver.resolve(NO_CONTEXT_OPTION, streams).source() == ContextResolver.Source.ENVIRONMENT) {
            streams.note(
                    ContextResolver.VARIABLE + " is set and takes precedence; unset it to use the selected context");
        }
    }

    @IgnoredOptions({"--context", "--timeout", "--node", "--transport", "--verbose", "--output", "--json"})
    @Command(name = "delete", description = "Removes the name; the client.yaml stays.")
    int remove(@Parameters(paramLabel = "NAME", description = NAME_DESCRIPTION) String name) throws IOException {
        Path file = require(name);
        contexts.remove(name);
        // If the file was selected and has no other name, select the default quorum instead.
        if (contexts.nameOf(file).isEmpty()
                && file.equals(ContextResolver.lastUsedOrDefault(streams).clientYaml())) {
            StateDirectory.of(streams.environment())
                    .rememberContext(ContextResolver.byDefault(streams).clientYaml());
        }
        streams.out().println("context " + name + ": removed");
        return 0;
    }

    @IgnoredOptions({"--output", "--json"})
    @Command(description = "Rewrites the endpoints in the client.yaml with the quorum's current members.")
    int refresh(
            @Option(
                            names = "--force",
                            description = "Replace the endpoints even if none of them is the address of a member.")
                    boolean force,
            @Option(
                            names = "--server",
                            paramLabel = "HOST:PORT",
                            description = "Query this member, at its HTTPS port, if the file lists no current member.")
                    @Nullable
                    String server)
            throws IOException {
        // With --server, a second session fetches the members from that address instead.
        try (Session session = Session.ofOneRegion(global, streams);
                Session other =
                        server == null ? null : session.withEndpoints(ServerOption.endpoints(List.of(server)))) {
            Path file = ContextResolver.resolve(global.context(), streams)
                    .requireReadable()
                    .toRealPath();
            ClientContext oldContext = Session.load(file);
            ClientContext current = EndpointRefresh.withMembers(
                    oldContext, EndpointRefresh.fetchMembers(other == null ? session : other), force || other != null);
            boolean changed = !current.equals(oldContext);
            if (changed) {
                PlatformFiles.Permissions permissions = PlatformFiles.permissionsOf(file);
                SecretFiles.write(file, current.toYaml(Objects.requireNonNull(file.getParent())));
                permissions.applyTo(file);
                // If this directory also holds the quorum's CA key, remind the user to update its off-site backup.
                OffSiteReminder.printIfHasKeys(Layout.of(Layout.directoryOf(file)), streams.err());
            }
            streams.out()
                    .println(file
                            + (changed ? " now names " : " already names ")
                            + current.endpoints().stream().map(Endpoint::node).collect(Collectors.joining(", ")));
        }
        return 0;
    }

    private Path require(String name) {
        return contexts.find(name)
                .orElseThrow(() -> RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        "there is no context " + name,
                        "See omnirelay context list, or add it with omnirelay context create NAME FILE."));
    }
}
