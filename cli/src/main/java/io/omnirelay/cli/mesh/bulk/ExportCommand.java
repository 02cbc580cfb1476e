package io.omnirelay.cli.mesh.bulk;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.Region;
import io.omnirelay.cli.adapters.FieldOwners;
import io.omnirelay.cli.adapters.Owner;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.CallerRights;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.VisibleReads;
import io.omnirelay.cli.file.MeshFile;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.ops.plan.RecordClient;
import io.omnirelay.cli.ops.regions.ReplicationStatuses;
import io.omnirelay.cli.output.FileKind;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.OutputFile;
import io.omnirelay.cli.output.StreamedDocument;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh export}: streams the registry's records, kind by kind, into a YAML or JSON file that
 * {@code mesh import} can load. Unlike a backup, the file has no revisions, history or credentials.
 */
@Command(
        name = "export",
        description = "Exports the registry's records as a file for import.",
        footer = {
            "",
            "The file has only the fields that an import can set: no revisions and no history. Leases,",
            "leaderships, workers, rebalance plans, tokens, certificates and approvals are omitted, as are",
            "the permissions that each quorum grants at its first start. Each kind is read at a single",
            "revision, which can differ between kinds. With --only, or if you may read only some records, the",
            "file says so with the key limited, and does not replace a full export.",
            "",
            "To export from a member that has no majority: --node NODE --consistency local"
        })
@SuppressWarnings("NullAway.Init") // Set by picocli.
public final class ExportCommand implements Callable<Integer> {
    private static final Duration PAGE_TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    @ParentCommand
    MeshCommand mesh;

    @Option(
            names = {"-o", "-f", "--file"},
            paramLabel = "FILE",
            description = "Output file, which is JSON if its name ends in .json. Default: standard output.")
    @Nullable
    Path file;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "KIND",
            description = "Export only these kinds of records; same values as for import.")
    @Nullable
    List<String> onlyKinds;

    @Option(
            names = "--for-git",
            description =
                    "Export only what files own, for apply --set: no peers that have a lease or have left, no states"
                            + " such as"
                            + " cordons, and no owners of shards. Bindings are exported only with --only.")
    boolean forGit;

    private List<Region> regions = List.of();

    /** True if whole kinds are missing from a file that a set could be pruned with. */
    private boolean isPartial;

    @Override
    public Integer call() {
        Streams streams = mesh.streams();
        List<RecordAdapter> kinds = new ArrayList<>(RecordAdapters.selectByListNames(onlyKinds));
        // An export of an invalidated region must not continue at the primary.
        try (Session session = Session.ofOneRegion(mesh.global(), streams, PAGE_TIMEOUT_DEFAULT)
                .requiringSupportedQuorum()) {
            if (onlyKinds == null) {
                skipUnreadable(session, kinds);
                if (forGit && kinds.remove(RecordAdapters.BINDING) && hasBindingOfASet(session)) {
                    isPartial = true;
                    streams.note("the bindings of sets are not exported; to export them, add --only bindings");
                }
            } else {
                isPartial = true;
            }
            if (kinds.contains(RecordAdapters.BINDING)) {
                regions = ReplicationStatuses.list(session).getRegionsList();
            }
            if (mesh.global().readOptions().getLevel() == ReadLevel.READ_LEVEL_LOCAL) {
                streams.err()
                        .println("note: an import resets fencing tokens and owner epochs to 1. To replace a quorum"
                                + " that has lost its majority, use: omnirelay quorum recover --from DIR");
            }
            if (file == null) {
                write(session, kinds, streams.out());
                return 0;
            }
            Path target = file;
            OutputFile.write(target, FileKind.EXPORT, out -> {
                write(session, kinds, out);
                boolean isLimited = isPartial || session.visible().wasLimited();
                if (FileKind.of(target) == FileKind.EXPORT
                        && !hasKey(target, VisibleReads.LIMITED_KEY)
                        // Only an export for git lacks the key of the bindings.
                        && (isLimited || (forGit && hasKey(target, RecordAdapters.BINDING.key())))) {
                    throw RegistryException.of(
                            ErrorCode.ALREADY_EXISTS,
                            target + " was not replaced, because it is a full export and the new one lacks records",
                            "Specify another file, or delete this one first.");
                }
            });
        }
        return 0;
    }

    private void write(Session session, List<RecordAdapter> kinds, PrintStream out) {
        Format format = format();
        if (format != Format.JSON) {
            out.println(MeshFile.FIRST_LINE);
        }
        StreamedDocument document = new StreamedDocument(out, format);
        document.printMember("apiVersion", MeshFile.API_VERSION);
        document.printMember("kind", MeshFile.KIND);
        RecordClient recordClient = new RecordClient(session);
        boolean isMarked = false;
        for (RecordAdapter kind : kinds) {
            Iterator<Message> records = records(recordClient, kind);
            // Only the first page says whether a list is limited.
            var unused = records.hasNext();
            if (!isMarked && (isPartial || session.visible().wasLimited())) {
                document.printMember(VisibleReads.LIMITED_KEY, true);
                isMarked = true;
            }
            document.printList(kind.key(), records, Defaults.OMIT);
        }
        document.finish();
        if (format != Format.JSON) {
            out.println(MeshFile.LAST_LINE);
        }
    }

    /** Without a choice of YAML or JSON, the file's extension decides. */
    private Format format() {
        Format chosen = mesh.global().format();
        return chosen == Format.TABLE
                        && String.valueOf(file).toLowerCase(Locale.ROOT).endsWith(".json")
                ? Format.JSON
                : chosen;
    }

    /** Returns true if the YAML or indented JSON file has the key at its top level. */
    private static boolean hasKey(Path file, String key) {
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.startsWith(key + ":") || line.startsWith("  \"" + key + "\":"));
        } catch (IOException e) {
            throw OutputFile.writeError(file.toString(), e);
        }
    }

    /** Removes the kinds that the caller may not list, with a note. If none is left, the first list reports the denial. */
    private void skipUnreadable(Session session, List<RecordAdapter> kinds) {
        CallerRights rights = session.rights();
        List<RecordAdapter> unreadable = kinds.stream()
                .filter(kind -> !RecordClient.mayList(rights, kind))
                .toList();
        if (!unreadable.isEmpty() && unreadable.size() < kinds.size()) {
            kinds.removeAll(unreadable);
            isPartial = true;
            mesh.streams()
                    .note("these are not exported, because you may not list them: "
                            + unreadable.stream().map(RecordAdapter::key).collect(Collectors.joining(", ")));
        }
    }

    private static boolean hasBindingOfASet(Session session) {
        return new RecordClient(session)
                .listAll(RecordAdapters.BINDING)
                .anyMatch(binding -> !FieldOwners.setOf(binding).isEmpty());
    }

    /** Returns a kind's records in importable form. */
    private Iterator<Message> records(RecordClient recordClient, RecordAdapter kind) {
        return recordClient
                .listAll(kind)
                .filter(record -> kind.isExported(record, regions))
                .filter(record -> !forGit || FieldOwners.ofRecord(record) == Owner.FILE)
                .<Message>map(kind::withoutServerFields)
                .map(record -> forGit ? FieldOwners.fileFields(record) : record)
                .iterator();
    }
}
