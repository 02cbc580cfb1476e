package io.omnirelay.cli.mesh;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.catalog.RecordKinds;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Shard;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.MessageReader;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.input.YamlText;
import io.omnirelay.cli.ops.imports.Difference;
import io.omnirelay.cli.ops.imports.RecordClient;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The commands {@code put}, {@code create} and {@code update} of a kind whose RPC stores whole records, and the options
 * that these commands add. None of them drops a setting that the user has not named.
 */
public final class RecordWrite {
    /** What the command does with a record that exists, or does not. */
    public enum Verb {
        PUT("--remove", "--remove-label"),
        CREATE("--remove", "--remove-label", "--replace"),
        UPDATE("--replace");

        @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
        private final List<String> lackedOptions;

        Verb(String... lackedOptions) {
            this.lackedOptions = List.of(lackedOptions);
        }
    }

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

    private Verb verb = Verb.PUT;

    /** Gives a command that has this mixin the behaviour and the options of the verb. */
    public static void configure(CommandSpec command, Verb verb) {
        for (CommandSpec mixin : command.mixins().values()) {
            if (mixin.userObject() instanceof RecordWrite write) {
                write.verb = verb;
                verb.lackedOptions.forEach(name -> command.remove(command.findOption(name)));
            }
        }
    }

    public boolean isUpdate() {
        return verb == Verb.UPDATE;
    }

    /**
     * The record to send, and the options to send it with.
     *
     * @param updated the record that an update changes; null for the other verbs
     */
    public record Prepared<B>(
            B record, MutationOptions options, @Nullable Message updated) {}

    /**
     * Builds the record.
     *
     * @param named a record with only its name
     * @param file a file with fields, or null; the options override it
     * @param options sets the fields that were given as options
     */
    public <B extends Message.Builder> Prepared<B> prepare(
            Session session,
            Streams streams,
            RecordAdapter adapter,
            B named,
            @Nullable String file,
            Consumer<B> options,
            MutationFlags flags) {
        Message name = named.build();
        Node content = file == null ? null : YamlText.parse(file, YamlText.read(file, streams.in()));
        Consumer<B> fill = record -> {
            if (file != null && content != null) {
                MessageReader.readFile(file, content, record);
            }
            options.accept(record);
            record.mergeFrom(name);
        };
        B fresh = builderOf(name);
        fill.accept(fresh);
        // A binding without an id gets one from its content.
        if (verb == Verb.CREATE || replace || RecordKinds.nameOf(fresh.build()).isEmpty()) {
            return new Prepared<>(fresh, flags.options(), null);
        }
        Message stored = find(session, adapter, fresh.build());
        if (stored == null) {
            // A limited credential is not told whether the record exists, and must not replace one unseen.
            flags.createsOnly = flags.ifMatch.isEmpty() && flags.requestId.isEmpty();
            return new Prepared<>(fresh, flags.options(), null);
        }
        Message current = adapter.withoutServerFields(stored);
        B merged = builderOf(current);
        removedFields.forEach(path -> remove(merged, path, path));
        removedLabels.forEach(key -> remove(merged, "meta.labels." + key, key));
        fill.accept(merged);
        if (verb == Verb.PUT) {
            requireNothingDropped(session, adapter, fresh.build(), merged.build(), current);
            return new Prepared<>(fresh, flags.options(), null);
        }
        return new Prepared<>(merged, flags.optionsIfUnchanged(RecordAdapter.meta(stored)), current);
    }

    private @Nullable Message find(Session session, RecordAdapter adapter, Message name) {
        try {
            return new RecordClient(session).fetch(adapter, name);
        } catch (RegistryException e) {
            if (verb == Verb.PUT && (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.FORBIDDEN)) {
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
        FieldDescriptor field = MessageReader.findField(record, parts[0]);
        if (field == null
                || (parts.length > 1
                        && !field.isMapField()
                        && (field.isRepeated() || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE))) {
            throw OptionValues.invalid(
                    "--remove", given, "a field, one of: " + String.join(", ", MessageReader.fieldNames(record)));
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
