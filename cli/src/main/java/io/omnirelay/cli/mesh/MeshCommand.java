package io.omnirelay.cli.mesh;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.meshkit.api.internal.ListResponses;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.MutationResult;
import io.meshkit.v1.PolicyRequirement;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.Revocation;
import io.meshkit.v1.WorkloadCertificate;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.VisibleReads;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.tables.BootstrapTexts;
import io.omnirelay.cli.mesh.watch.LineView;
import io.omnirelay.cli.mesh.watch.LiveTable;
import io.omnirelay.cli.mesh.watch.RowView;
import io.omnirelay.cli.mesh.watch.WatchView;
import io.omnirelay.cli.output.Details;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.StreamedDocument;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Streams.Rows;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.transport.json.ProtoJson.Defaults;
import java.io.PrintStream;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * {@code omnirelay mesh}: the parent of all commands that read or change the registry's records. Subcommands build a
 * request and pass it to the helpers here, which open a session, call the RPC, and print the response as a table, JSON
 * or YAML.
 */
@Command(
        name = "mesh",
        description = {
            "Shows and changes what the registry stores: services, configuration, shards, locks and access.",
            "Each kind of record has the commands list, get, create, delete, watch and history, where they apply."
                    + " To change a record, update sets some of its fields, and put replaces it."
        },
        addMethodSubcommands = false)
public final class MeshCommand {
    @Mixin
    GlobalOptions global = new GlobalOptions();

    private final Streams streams;

    public MeshCommand(Streams streams) {
        this.streams = streams;
    }

    /** Returns the {@code mesh} command above the given one, which holds the common options. */
    public static Optional<MeshCommand> above(CommandSpec command) {
        return Stream.iterate(command, each -> each != null, CommandSpec::parent)
                .map(CommandSpec::userObject)
                .filter(MeshCommand.class::isInstance)
                .map(MeshCommand.class::cast)
                .findFirst();
    }

    public Streams streams() {
        return streams.withRows(global.rows());
    }

    public GlobalOptions global() {
        return global;
    }

    public Session session() {
        return sessionWithoutCheck().requiringSupportedQuorum();
    }

    /** Opens a session for a command that must be able to start while the registry is unreachable. */
    public Session sessionWithoutCheck() {
        return Session.open(global, streams);
    }

    /** Opens a session that stays in one region, for data that differs between regions, such as the audit history. */
    public Session sessionOfOneRegion() {
        return Session.ofOneRegion(global, streams).requiringSupportedQuorum();
    }

    /**
     * Calls a read RPC and prints the response.
     *
     * @param record selects the part shown in table format; JSON and YAML show the whole response
     */
    public <Q extends Message, R extends Message> int show(
            MethodDescriptor<Q, R> method, Q request, Function<R, Message> record) {
        return view(method, request, response -> printDetails(record.apply(response)));
    }

    /** Prints a record in human-readable form. */
    public void printDetails(Message record) {
        if (global.rows() == Rows.NAMES) {
            streams.out().println(RecordKinds.nameOf(record));
        } else {
            Details.print(record, streams());
        }
    }

    /**
     * Calls a read RPC and prints the response.
     *
     * @param printText prints the response in table format; JSON and YAML show the whole response
     */
    public <Q extends Message, R extends Message> int view(
            MethodDescriptor<Q, R> method, Q request, Consumer<R> printText) {
        try (Session session = session()) {
            R response = session.visible().call(method, request);
            print(response, () -> printText.accept(response));
        }
        return 0;
    }

    /** Calls a paged list RPC and prints the records as they arrive, as a table or as one JSON or YAML document. */
    public <Q extends Message, R extends Message, E extends Message> int list(
            MethodDescriptor<Q, R> method, Q request, Class<E> type, TextTable<E> table, ListFlags flags) {
        try (Session session = session()) {
            list(session, method, request, type, table, flags);
        }
        return 0;
    }

    /** Prints a list using the caller's session, for callers that also need that session for other calls. */
    public <Q extends Message, R extends Message, E extends Message> void list(
            Session session,
            MethodDescriptor<Q, R> method,
            Q request,
            Class<E> type,
            TextTable<E> table,
            ListFlags flags) {
        Format format = global.format();
        Iterator<E> records =
                session.visible().list(method, request, type).limit(flags.limit).iterator();
        if (format == Format.TABLE) {
            TextTable<E>.Printer printer = table.printer(streams());
            while (records.hasNext() && !streams.out().checkError()) {
                printer.add(records.next());
            }
            printer.finish();
        } else {
            printListDocument(method, records, format, session.visible()::wasLimited);
        }
    }

    /** Prints the records that the request of a watch RPC selects, and then every change, until Ctrl-C. */
    public int watch(Message request, RecordGroup group) {
        WatchView view = global.format() != Format.TABLE
                ? new LineView(streams, global.format())
                : streams.canRedraw() && global.rows() != Rows.NAMES
                        ? new LiveTable(streams().withHeaders(true), group, streams.window())
                        : new RowView(streams(), group);
        return WatchRun.run(this, request, WatchRun.OnCompaction.RELOAD, view);
    }

    public <E extends Message> void printListDocument(
            MethodDescriptor<?, ?> method, Iterator<E> records, Format format) {
        printListDocument(method, records, format, () -> false);
    }

    private <E extends Message> void printListDocument(
            MethodDescriptor<?, ?> method, Iterator<E> records, Format format, BooleanSupplier wasLimited) {
        StreamedDocument document = new StreamedDocument(streams.out(), format);
        document.printList(listName(method), records, Defaults.PRINT);
        if (wasLimited.getAsBoolean()) {
            document.printMember(VisibleReads.LIMITED_KEY, true);
        }
        document.finish();
    }

    private static String listName(MethodDescriptor<?, ?> method) {
        var schema = (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
        return ListResponses.recordsField(schema.getMethodDescriptor().getOutputType())
                .getJsonName();
    }

    /** Sends a mutation and shows its result. */
    public <Q extends Message, R extends Message> int mutate(
            MethodDescriptor<Q, R> method, Q request, MutationFlags flags) {
        try (Session session = session()) {
            mutate(session, method, request, flags);
        }
        return 0;
    }

    /** Sends a mutation in a session that the caller has opened, and prints its result. */
    public <Q extends Message, R extends Message> void mutate(
            Session session, MethodDescriptor<Q, R> method, Q request, MutationFlags flags) {
        printMutation(method, session.call(method, request, flags.options()));
    }

    /**
     * Sends a mutation, prints its result, and runs a callback.
     *
     * @param afterPrint receives the response after it is printed, unless the change awaits approval
     */
    public <Q extends Message, R extends Message> int mutate(
            MethodDescriptor<Q, R> method, Q request, MutationFlags flags, Consumer<R> afterPrint) {
        try (Session session = session()) {
            R response = session.call(method, request, flags.options());
            printMutation(method, response);
            if (result(response).getApprovalId().isEmpty()) {
                afterPrint.accept(response);
            }
        }
        return 0;
    }

    /** Asks the user to confirm, then sends the mutation. {@code verb} and {@code name} appear in the prompt. */
    public <Q extends Message, R extends Message> int mutate(
            MethodDescriptor<Q, R> method, Q request, MutationFlags flags, String verb, String name) {
        flags.confirm(verb, name, streams);
        return mutate(method, request, flags);
    }

    /**
     * Revokes credentials in the selected region, and prints the result.
     *
     * @param afterPrint warns about other regions, unless the change awaits approval
     */
    public <Q extends Message, R extends Message> int revokeCredentials(
            MethodDescriptor<Q, R> method, Q request, MutationFlags flags, BiConsumer<R, RevocationReach> afterPrint) {
        try (Session session = sessionOfOneRegion()) {
            RevocationReach reach = new RevocationReach(session, streams);
            R response = session.call(method, request, flags.options());
            printMutation(method, response);
            if (result(response).getApprovalId().isEmpty()) {
                afterPrint.accept(response, reach);
            }
        }
        return 0;
    }

    public void printMutation(MethodDescriptor<?, ?> method, Message response) {
        print(response, () -> printSummary(pastTense(method), response));
    }

    /** Returns the stream for human-readable text: standard error if standard output carries JSON or YAML. */
    public PrintStream textOut() {
        return global.format() == Format.TABLE ? streams.out() : streams.err();
    }

    /** Prints the response as JSON or YAML, or runs {@code printText} for the table format. */
    public void print(Message response, Runnable printText) {
        switch (global.format()) {
            case JSON -> streams.out().println(Json.indented(response));
            case YAML -> streams.out().print(Json.yamlWithDefaults(response));
            case TABLE -> printText.run();
        }
    }

    /** Returns the word that reports this RPC's success: "deleted" or "changed". */
    private static String pastTense(MethodDescriptor<?, ?> method) {
        String verb = String.valueOf(method.getBareMethodName());
        return verb.matches("(Delete|Deregister|RemoveWorker).*") ? "deleted" : "changed";
    }

    private static MutationResult result(Message response) {
        return response.getAllFields().values().stream()
                .filter(MutationResult.class::isInstance)
                .map(MutationResult.class::cast)
                .findFirst()
                .orElse(MutationResult.getDefaultInstance());
    }

    private void printSummary(String successWord, Message response) {
        MutationResult result = result(response);
        // A change that awaits approval has nothing to show yet.
        boolean awaitsApproval = !result.getApprovalId().isEmpty();
        Message record = null;
        for (Object value : response.getAllFields().values()) {
            if (value instanceof Message nestedMessage && !(value instanceof MutationResult)) {
                record = nestedMessage;
            } else if (value instanceof List<?> records && !awaitsApproval) {
                streams.out().println(records.size() + " records");
            }
        }
        if (global.rows() == Rows.NAMES && record != null) {
            printDetails(record);
            return;
        }
        streams.out().println(subjectPrefix(record) + outcome(successWord, result));
        printRequirements(result, streams());
        if (record != null && !awaitsApproval) {
            printRecord(record);
        }
    }

    private static String subjectPrefix(@Nullable Message record) {
        if (record == null) {
            return "";
        }
        String kind = record.getDescriptorForType().getName();
        String noun = switch (kind) {
            case "ConfigDocument" -> "config";
            case "AccessToken" -> "token";
            case "JoinToken" -> "join token";
            case "IssuingPolicy" -> "issuing policy";
            case "ActionPolicy" -> "policy";
            case "NamespaceQuota" -> "quota";
            case "RebalancePolicy" -> "rebalance policy";
            case "RebalancePlan" -> "plan";
            default -> kind.toLowerCase(java.util.Locale.ROOT);
        };
        return noun + " " + Visible.escapeLine(RecordKinds.nameOf(record)) + ": ";
    }

    public static String outcome(String successWord, MutationResult result) {
        if (result.getDryRun()) {
            return result.getChanged() ? "dry run, would change" : "dry run, would not change";
        }
        String replayNote = result.getReplayed() ? ", replayed from an earlier request" : "";
        if (!result.getApprovalId().isEmpty()) {
            return "not changed, approval " + result.getApprovalId() + " requested" + replayNote;
        }
        return (result.getChanged() ? successWord : "unchanged") + ", revision " + result.getRevision() + replayNote;
    }

    private void printRecord(Message record) {
        switch (record) {
            case WorkloadCertificate certificate ->
                printRow(BootstrapTexts.certificates(() -> updatedAtMs(certificate.getMeta())), certificate);
            case Revocation revocation -> printRow(BootstrapTexts.REVOCATIONS, revocation);
            case JoinToken token -> printRow(BootstrapTexts.tokens(() -> updatedAtMs(token.getMeta())), token);
            case ConfigDocument config when !config.hasText() -> Details.print(record, streams());
            default ->
                RecordGroup.ofRecord(record)
                        .ifPresentOrElse(
                                group -> printRow(group.table(), record), () -> Details.print(record, streams()));
        }
    }

    /** Returns the record's update time, which serves as the current time because the record has just changed. */
    private static long updatedAtMs(RecordMeta meta) {
        return Timestamps.toMillis(meta.getUpdatedAt());
    }

    private <E> void printRow(TextTable<E> table, E record) {
        table.print(List.of(record), streams());
    }

    /** Prints the policy requirements and warnings in a mutation's result, and the next steps if it requested an approval. */
    public static void printRequirements(MutationResult result, Streams streams) {
        String approval = result.getApprovalId();
        if (!approval.isEmpty()) {
            streams.out()
                    .println("Another person must approve it with: omnirelay mesh approvals approve " + approval
                            + System.lineSeparator() + "Then repeat the command with --approval " + approval
                            + " in place of --request-approval, and with a new request id if it has one.");
        }
        result.getCalls().getWarningsList().forEach(streams::note);
        for (PolicyRequirement requirement : result.getRequirementsList()) {
            streams.out()
                    .println("policy " + requirement.getPolicy() + " requires "
                            + Visible.escapeLine(requirement.getDetail()) + ": "
                            + (requirement.getMet() ? "given" : "missing, it would be refused"));
        }
    }
}
