package io.omnirelay.cli.mesh.records;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchRequest;
import io.meshkit.v1.WatchStart;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.ListOptions;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordName;
import io.omnirelay.cli.mesh.RecordVerb;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.WatchRun;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.kinds.Verb;
import io.omnirelay.cli.mesh.tables.RecordTables;
import io.omnirelay.cli.mesh.watch.EventView;
import io.omnirelay.cli.mesh.watch.LineView;
import io.omnirelay.cli.mesh.watch.WatchView;
import io.omnirelay.cli.output.Format;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The commands that work in the same way for every kind of record. A group gets those that its descriptor declares, and
 * {@code watch} and {@code history}, and {@code create} and {@code update} if it has {@code put}.
 */
public final class SharedVerbs {

    private SharedVerbs() {}

    /** Returns the names and descriptions of the commands to add to a group that declares the given ones. */
    public static Map<String, List<String>> missingFrom(RecordGroup group, List<String> declaredNames) {
        Map<String, List<String>> verbs = new LinkedHashMap<>();
        for (Verb verb : group.descriptor().verbs()) {
            if (!verb.description().isEmpty()) {
                verbs.put(verb.name(), verb.description());
            }
        }
        String noun = group.noun();
        if (declaredNames.contains("put") || verbs.containsKey("put")) {
            verbs.put(
                    "create", List.of("Creates a new " + noun + ". Unlike put, it fails if the " + noun + " exists."));
            if (group != RecordGroup.CONFIG) {
                verbs.put(
                        "update",
                        List.of("Changes the specified fields of a " + noun
                                + ", and keeps the others. A list is replaced, and labels are merged."));
            }
        }
        String watched = group == RecordGroup.WORKERS ? "every " + noun : "one " + noun + " or all of them";
        verbs.put("watch", List.of("Shows " + watched + ", and then each change, until Ctrl-C."));
        verbs.put("history", List.of("Lists who changed one " + noun + ", when and why, oldest first."));
        verbs.keySet().removeAll(declaredNames);
        return verbs;
    }

    /**
     * Builds one of those commands.
     *
     * @param ownPut the class or method of the group's own {@code put}, if it has one
     */
    public static CommandLine build(String name, Optional<AnnotatedElement> ownPut, IFactory factory) {
        CommandLine command = new CommandLine(
                switch (name) {
                    case "list", "get", "watch", "history" -> method(name);
                    case "put", "create", "update" -> ownPut.orElseGet(() -> method("put"));
                    default -> method("mutate");
                },
                factory);
        // The notes of put are about replacing a record.
        command.getCommandSpec().name(name).usageMessage().footer(new String[0]);
        if (name.equals("create")) {
            mixins(command.getCommandSpec(), MutationFlags.class).forEach(flags -> flags.createsOnly = true);
        }
        return command;
    }

    private static Method method(String name) {
        return CommandLine.getCommandMethods(SharedVerbs.class, name).getFirst();
    }

    @Command
    static int list(@Mixin ListOptions list) {
        return list.run();
    }

    @Command
    static int get(@Mixin RecordName name, @Mixin RecordVerb verb) {
        return name.mesh().show(verb.declared().method(), verb.request(name), response ->
                (Message) response.getField(name.group().recordField(response)));
    }

    @Command
    static int mutate(@Mixin RecordName name, @Mixin RecordVerb verb, @Mixin MutationFlags flags) {
        if (!verb.declared().confirmation().isEmpty()) {
            flags.confirm(
                    verb.declared().confirmation(), name.value(), name.mesh().streams());
        }
        return name.mesh().mutate(verb.declared().method(), verb.request(name), flags);
    }

    @Command
    static int put(@Mixin RecordName name, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        return write.run(name, flags);
    }

    /** Uses the kind's own watch RPC if there is one, because limited credentials may have the right to call only that. */
    @Command
    static int watch(@Mixin RecordName name) {
        MeshCommand mesh = name.mesh();
        Optional<Supplier<Message>> ownRequest = name.group().descriptor().watchRequest();
        if (ownRequest.isPresent()) {
            return mesh.watch(name.setIn(ownRequest.get().get().toBuilder()).build(), name.group());
        }
        WatchRequest request = WatchRequest.newBuilder()
                .setWatch(WatchOptions.newBuilder().setStart(WatchStart.WATCH_START_INITIAL_STATE))
                .addKinds(name.group().kind())
                .setName(name.value())
                .build();
        Format format = mesh.global().format();
        WatchView view = format == Format.TABLE ? new EventView(mesh.streams()) : new LineView(mesh.streams(), format);
        return WatchRun.run(mesh, request, WatchRun.OnCompaction.RELOAD, view);
    }

    @Command
    static int history(@Mixin RecordName name, @Mixin ListFlags flags) {
        String kind = name.group().kind();
        ListAuditRequest request = ListAuditRequest.newBuilder()
                .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                .setKind(kind)
                .setName(name.value())
                .build();
        try (Session session = name.mesh().sessionOfOneRegion()) {
            session.visible().requireSome(AuditServiceGrpc.getListAuditMethod(), kind);
            name.mesh()
                    .list(
                            session,
                            AuditServiceGrpc.getListAuditMethod(),
                            request,
                            AuditEntry.class,
                            RecordTables.audit(request),
                            flags);
        }
        return 0;
    }

    /** Replaces the registry's hint for an existing record, which refers to a request field that the user did not set. */
    public static ErrorDetail withHintToPut(ErrorDetail detail, CommandSpec command) {
        boolean hasPut = List.of("create", "put").contains(command.name())
                && mixins(command, MutationFlags.class).anyMatch(flags -> flags.createsOnly);
        if (!hasPut || !detail.getCode().equals(ErrorCode.ALREADY_EXISTS.name())) {
            return detail;
        }
        return detail.toBuilder()
                .setHint(
                        mixins(command, RecordWrite.class).findAny().isPresent()
                                ? "To change it, use update. To replace it, use put --replace."
                                : "To replace it, use put instead of create.")
                .build();
    }

    private static <T> Stream<T> mixins(CommandSpec command, Class<T> type) {
        return command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(type::isInstance)
                .map(type::cast);
    }
}
