package io.omnirelay.cli.quorum;

import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.ContextResolver.Source;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.LocalRegions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.StateDirectory;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * {@code omnirelay quorum}: the parent of the commands that manage the quorum, which is the cluster of registry
 * servers. It resolves which quorum the options refer to, and gives its subcommands that quorum's directory
 * ({@link Layout}) and a session with it. As in kubectl, a "context" is a client configuration (client.yaml) that says
 * how to reach one quorum.
 */
@Command(
        name = "quorum",
        description = "Starts, stops and shows the nodes of the registry itself.",
        addMethodSubcommands = false)
public final class QuorumCommand {
    /** The subcommands, in help order. */
    public static final List<Class<?>> COMMANDS = List.of(
            UpCommand.class,
            InitCommand.class,
            LinkCommand.class,
            MemberJoinCommand.class,
            DownCommand.class,
            RestartCommand.class,
            RecoverCommand.class,
            StatusCommand.class,
            LogsCommand.class,
            HashCommand.class,
            ScrubCommand.class,
            TransferLeadershipCommand.class,
            RepairClockCommand.class,
            SnapshotCommand.class,
            MembersCommand.class,
            CaCommand.class,
            UpgradeCommand.class,
            TrainCommand.class);

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "Directory of a quorum on this machine. Default: $$OMNIRELAY_STATE_DIR/quorum,"
                    + " ~/.omnirelay/quorum.")
    @Nullable
    Path dataDirectory;

    private final Streams streams;

    public QuorumCommand(Streams streams) {
        this.streams = streams;
    }

    Streams streams() {
        return streams.withRows(global.rows());
    }

    GlobalOptions global() {
        return global;
    }

    StateDirectory state() {
        return StateDirectory.of(streams.environment());
    }

    /** Returns the directory for a new quorum, or for the files of a new member. */
    Layout newLayout() {
        return Layout.of(dataDirectory == null ? state().defaultQuorum() : dataDirectory);
    }

    /**
     * Resolves the selected quorum on this machine, as only local nodes can be started and stopped. If the environment
     * or the current context names a remote quorum, this falls back to a local one, with a note.
     *
     * @throws RegistryException PRECONDITION_FAILED if an option names a remote quorum
     */
    ContextResolver resolveLocalContext() {
        ContextResolver resolver = resolveContext();
        if (dataDirectory != null || !isRemote(resolver)) {
            return resolver;
        }
        if (resolver.source() == Source.OPTION) {
            throw RegistryException.precondition(
                    "this command manages local nodes, but the quorum of " + resolver.clientYaml() + " has no nodes in "
                            + resolver.directory(),
                    "Start and stop the nodes on their hosts, or specify the directory of a local quorum with --data.");
        }
        ContextResolver lastUsed = ContextResolver.lastUsedOrDefault(streams);
        ContextResolver localContext = isRemote(lastUsed) ? ContextResolver.byDefault(streams) : lastUsed;
        streams.err()
                .println("note: using the local quorum in " + localContext.directory()
                        + ", because "
                        + (resolver.source() == Source.ENVIRONMENT ? ContextResolver.VARIABLE : "the current context")
                        + " refers to a quorum whose nodes are elsewhere");
        return localContext;
    }

    /**
     * Returns true if the context is of a remote quorum: its client.yaml exists, lists no regions, and is not in a
     * directory that {@code up} or {@code init} created.
     */
    private static boolean isRemote(ContextResolver resolver) {
        Layout layout = Layout.of(resolver.directory());
        boolean isLocal =
                ContextResolver.isSame(resolver.clientYaml(), layout.clientYaml()) && QuorumFiles.exist(layout);
        return Files.exists(resolver.clientYaml())
                && !isLocal
                && resolver.regions().isEmpty();
    }

    /**
     * Returns {@code --data}, made absolute so that it cannot be taken for a context name, or else {@code --context}.
     */
    private @Nullable String selectedContext() {
        return dataDirectory == null
                ? global.context()
                : dataDirectory.toAbsolutePath().toString();
    }

    /** Returns the {@code quorum up} command line for a directory, with {@code --data} if that is needed. */
    String upCommandText(Layout layout) {
        String directory = layout.directory().toString();
        ContextResolver implicitContext = ContextResolver.lastUsedOrDefault(streams);
        return implicitContext.source() == Source.DEFAULT
                        && ContextResolver.isSame(implicitContext.directory(), layout.directory())
                ? "omnirelay quorum up"
                : "omnirelay quorum up --data " + ShellWord.quote(directory);
    }

    /** Resolves the client.yaml that {@link #session()} connects with. */
    ContextResolver resolveContext() {
        return ContextResolver.resolve(selectedContext(), streams);
    }

    /** Opens a session with the selected quorum, which need not be on this machine. */
    Session session() {
        if (dataDirectory != null) {
            global.useContext(dataDirectory.toAbsolutePath().toString());
        }
        return Session.ofOneRegion(global, streams);
    }

    /** Opens a session with the quorum in that directory. */
    Session session(Layout layout) {
        return Session.ofOneRegion(global, streams, layout.clientYaml());
    }

    /** Makes the quorum the default for later commands. A failure only prints a note, as the quorum is running. */
    void rememberAsDefault(Layout layout) {
        // If the quorum is one region of a local multi-region setup, remember the context of the whole setup.
        Path context = LocalRegions.containing(layout.directory())
                .map(LocalRegions::clientYaml)
                .orElse(layout.clientYaml());
        try {
            state().rememberContext(context);
        } catch (RegistryException e) {
            streams.err()
                    .println("note: " + e.getMessage() + ". Select this quorum in later commands with --context "
                            + context);
        }
    }

    /** Returns the directory of each region, by name. Rejects {@code --node}, which would be ambiguous. */
    Map<String, Layout> regionLayouts(LocalRegions regions) {
        if (global.node() != null) {
            throw RegistryException.invalid(
                    "--node " + global.node() + " is ambiguous, because every region has a node with that ID",
                    "Specify the region too, for example: --data "
                            + regions.directory().resolve(regions.current()));
        }
        return RegionFiles.existingLayouts(regions);
    }
}
