package io.omnirelay.cli.mesh.audit;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchStart;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.WatchRun;
import io.omnirelay.cli.mesh.watch.EventView;
import io.omnirelay.cli.mesh.watch.LineView;
import io.omnirelay.cli.mesh.watch.WatchView;
import io.omnirelay.cli.output.Format;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh events}: watches all changes to the registry's records, optionally filtered, and prints them
 * until it is interrupted. It starts with the next change, a revision, a resume token, or the current state.
 */
@Command(
        name = "events",
        description = {
            "Streams every change in the registry, until Ctrl-C.",
            "With --json, prints one line per message (opened, state, synced, change, bookmark), each with a"
                    + " resume token."
        })
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class EventsCommand implements Callable<Integer> {

    @ParentCommand
    MeshCommand mesh;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Filter by record kind: peer, cluster, shard, config, leadership, replication. Default: all.")
    @Nullable
    List<String> kinds;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "With a single --kind: the record's name (NAMESPACE/SHARD for a shard).")
    @Nullable
    String name;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description = "Filter shards by namespace.")
    @Nullable
    String namespace;

    @Option(
            names = {"-l", "--selector"},
            paramLabel = "SELECTOR",
            description = "Label selector: key=value, key!=value, key, !key, separated by commas.")
    @Nullable
    String selector;

    @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the name.")
    @Nullable
    String search;

    @Option(names = "--from-revision", paramLabel = "N", description = "Start at this revision. Default: the next one.")
    @Nullable
    Long fromRevision;

    @Option(names = "--resume", paramLabel = "TOKEN", description = "Resume after the message with this resume token.")
    @Nullable
    String resumeToken;

    @Option(names = "--initial-state", description = "Start with the current state of every record.")
    boolean initialState;

    @Option(
            names = "--until-synced",
            description = "Exit after showing all changes that were acknowledged before the start.")
    boolean untilSynced;

    @Override
    public Integer call() {
        WatchRequest request = WatchRequest.newBuilder()
                .setWatch(startOptions().setUntilSynced(untilSynced))
                .addAllKinds(Texts.orEmpty(kinds))
                .setName(Texts.orEmpty(name))
                .setNamespace(Texts.orEmpty(namespace))
                .setLabelSelector(Texts.orEmpty(selector))
                .setSearch(Texts.orEmpty(search))
                .build();
        Format format = mesh.global().format();
        WatchView view = format == Format.TABLE ? new EventView(mesh.streams()) : new LineView(mesh.streams(), format);
        // After a compaction, reload the state only with --initial-state; otherwise fail rather than skip changes.
        return WatchRun.run(
                mesh, request, initialState ? WatchRun.OnCompaction.RELOAD : WatchRun.OnCompaction.FAIL, view);
    }

    private WatchOptions.Builder startOptions() {
        if (Stream.of(fromRevision != null, resumeToken != null, initialState)
                        .filter(isSet -> isSet)
                        .count()
                > 1) {
            throw RegistryException.invalid(
                    "--from-revision, --resume and --initial-state are mutually exclusive",
                    "Specify one of them, or none to start with the next change.");
        }
        WatchOptions.Builder options = WatchOptions.newBuilder();
        if (resumeToken != null) {
            return options.setStart(WatchStart.WATCH_START_RESUME).setResumeToken(resumeToken);
        }
        if (fromRevision != null) {
            return options.setStart(WatchStart.WATCH_START_REVISION).setFromRevision(fromRevision);
        }
        return options.setStart(initialState ? WatchStart.WATCH_START_INITIAL_STATE : WatchStart.WATCH_START_NOW);
    }
}
