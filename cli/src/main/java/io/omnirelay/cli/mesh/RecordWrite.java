package io.omnirelay.cli.mesh;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.Shard;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.mesh.kinds.Verb;
import io.omnirelay.cli.ops.plan.Difference;
import io.omnirelay.cli.ops.plan.RecordClient;
import io.omnirelay.transport.json.MessageFields;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The commands {@code put}, {@code create} and {@code update} of a kind whose RPC stores whole records, and the options
 * that these commands add. None of them drops a setting that the user has not named.
 */
public final class RecordWrite extends RecordArguments {

    @Option(names = "--replace", description = "Also reset the settings of an existing record that are not specified.")
    boolean replace;

    @Option(
            names = "--remove",
            paramLabel = "FIELD",
            split = ",",
            description =
                    "Reset this field, named as in get -o yaml. Use dots for a nested field or a key. Repeatable.")
    List<String> removedFields = List.of();

    @Option(names = "--remove-label", paramLabel = "KEY", description = "Remove this label. Repeatable.")
    List<String> removedLabels = List.of();

    public final RecordFields fields = new RecordFields();

    private MutationOptions options = MutationOptions.getDefaultInstance();
    private @Nullable Message updated;

    @Override
    void addArguments() {
        fields.attach(command, group);
        descriptor.verb("put").options().forEach(option -> option.addTo(command));
        List<String> lackedOptions = isUpdate()
                ? List.of("--replace")
                : isCreateOnly()
                        ? List.of("--remove", "--remove-label", "--replace")
                        : List.of("--remove", "--remove-label");
        lackedOptions.forEach(name -> command.remove(command.findOption(name)));
    }

    public boolean isUpdate() {
        return command.name().equals("update");
    }

    /** Bindings have no {@code put}, and their {@code create} does its job. */
    private boolean isCreateOnly() {
        return command.name().equals("create") && group != RecordGroup.BINDINGS;
    }

    /** Returns the record that an update changes, once it is prepared; null for the other commands. */
    public @Nullable Message updated() {
        return updated;
    }

    private RecordAdapter adapter() {
        return RecordAdapters.ALL.stream()
                .filter(adapter -> adapter.kind().name().equals(group.kind()))
                .findFirst()
                .orElseThrow();
    }

    /** Prepares and sends a record that needs no checks of its own. */
    public int run(RecordName name, MutationFlags flags) {
        try (Session session = mesh().session()) {
            send(
                    session,
                    prepare(session, name.setIn(adapter().prototype().newBuilderForType()), _ -> {}, flags)
                            .build());
        }
        return 0;
    }

    /** Sends the prepared record, and prints the result. */
    public void send(Session session, Message record) {
        Verb put = descriptor.verb("put");
        Message.Builder request = put.request(command);
        request.setField(group.recordField(request), record);
        mesh().printMutation(put.method(), session.call(put.method(), request.build(), options));
    }

    /**
     * Builds the record.
     *
     * @param named a record with only its name
     * @param ownOptions sets the fields for which the command has options of its own
     */
    public <B extends Message.Builder> B prepare(
            Session session, B named, Consumer<B> ownOptions, MutationFlags flags) {
        RecordAdapter adapter = adapter();
        Message name = named.build();
        Consumer<Message.Builder> given = fields.read();
        Consumer<B> fill = record -> {
            given.accept(record);
            ownOptions.accept(record);
            record.mergeFrom(name);
        };
        options = flags.options();
        B fresh = builderOf(name);
        fill.accept(fresh);
        // A binding without an id gets one from its content.
        if (isCreateOnly() || replace || RecordKinds.nameOf(fresh.build()).isEmpty()) {
            return fresh;
        }
        Message stored = find(session, adapter, fresh.build(), flags);
        if (stored == null) {
            // A limited credential is not told whether the record exists, and must not replace one unseen.
            flags.createsOnly = flags.ifMatch.isEmpty();
            options = flags.options();
            return fresh;
        }
        Message current = adapter.withoutServerFields(stored);
        B merged = builderOf(current);
        removedFields.forEach(path -> remove(merged, path, path));
        removedLabels.forEach(key -> remove(merged, "meta.labels." + key, key));
        fill.accept(merged);
        options = flags.optionsIfUnchanged(RecordAdapter.meta(stored));
        if (!isUpdate()) {
            requireNothingDropped(session, adapter, fresh.build(), merged.build(), current);
            return fresh;
        }
        updated = current;
        return merged;
    }

    private @Nullable Message find(Session session, RecordAdapter adapter, Message name, MutationFlags flags) {
        Optional<RecordChange> earlier = FirstAttempt.find(session, flags, group.kind(), RecordKinds.nameOf(name));
        if (earlier.isPresent()) {
            return earlier.get().hasBefore() ? RecordKinds.unwrap(earlier.get().getBefore()) : null;
        }
        try {
            return new RecordClient(session).fetch(adapter, name);
        } catch (RegistryException e) {
            if (!isUpdate() && (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.FORBIDDEN)) {
                return null;
            }
            throw e;
        }
    }

    private static void requireNothingDropped(
            Session session, RecordAdapter adapter, Message fresh, Message merged, Message current) {
        Set<String> balanced = fresh instanceof Shard ? new RecordClient(session).balancedNamespaces() : Set.of();
        List<String> dropped = Difference.between(
                        adapter.normalized(merged, current, balanced), adapter.normalized(fresh, current, balanced))
                .stream()
                .filter(difference -> difference.before() != null)
                .map(Difference::field)
                .toList();
        if (!dropped.isEmpty()) {
            throw RegistryException.precondition(
                    "nothing was changed, because that would reset these settings of " + adapter.noun() + " "
                            + RecordKinds.nameOf(fresh) + ": " + String.join(", ", dropped),
                    "To change only what you specify, use the command update. To reset the rest, add --replace.");
        }
    }

    /** Clears a field or a key of a map, such as {@code tls.caFile} or {@code meta.labels.team}. */
    private static void remove(Message.Builder record, String path, String given) {
        String[] parts = path.split("\\.", 2);
        MessageFields fields = MessageFields.of(record.getDescriptorForType());
        FieldDescriptor field = fields.find(parts[0]);
        if (field == null
                || (parts.length > 1
                        && !field.isMapField()
                        && (field.isRepeated() || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE))) {
            throw OptionValues.invalid("--remove", given, "a field, one of: " + String.join(", ", fields.names()));
        }
        if (parts.length == 1) {
            record.clearField(field);
        } else if (field.isMapField()) {
            FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
            record.setField(
                    field,
                    ((List<?>) record.getField(field))
                            .stream()
                                    .filter(entry ->
                                            !((Message) entry).getField(key).equals(parts[1]))
                                    .toList());
        } else if (record.hasField(field)) {
            Message.Builder nested = ((Message) record.getField(field)).toBuilder();
            remove(nested, parts[1], given);
            record.setField(field, nested.build());
        }
    }

    @SuppressWarnings("unchecked") // The callers pass records of the builder's type.
    private static <B extends Message.Builder> B builderOf(Message record) {
        return (B) record.toBuilder();
    }
}
