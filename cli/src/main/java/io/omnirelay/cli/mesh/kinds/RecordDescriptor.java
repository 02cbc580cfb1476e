package io.omnirelay.cli.mesh.kinds;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.omnirelay.cli.output.TextTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Describes one kind of record to the command line. The constructor of a subclass declares its key, its commands, the
 * options that set its fields, and its columns from left to right. A command that the group's class declares itself takes
 * precedence, and needs no description here.
 */
public abstract class RecordDescriptor<E extends Message> {

    public static final String FORCE_HELP = "Proceed even if this would remove all admin access to the registry.";

    /** One of the arguments that identify a record. The record's name is their values, joined by a slash. */
    public record Key(String field, String label, String help) {}

    final TextTable.Builder<E> columns = TextTable.builder();

    private final List<Key> keys = new ArrayList<>();
    private final Map<String, Verb> verbs = new LinkedHashMap<>();
    private final List<FieldOption> fields = new ArrayList<>();

    final void key(String field, String label, String help) {
        keys.add(new Key(field, label, help));
    }

    /** Declares {@code list}, {@code get}, {@code put}, or a mutation of the named record such as {@code cordon}. */
    final Verb verb(String name, Supplier<MethodDescriptor<?, ?>> rpc, String... description) {
        return confirmed(name, "", rpc, description);
    }

    /** Declares a mutation that the user must confirm. The prompt names the action. */
    final Verb confirmed(String name, String action, Supplier<MethodDescriptor<?, ?>> rpc, String... description) {
        Verb verb = new Verb(name, rpc, action, List.of(description), new ArrayList<>());
        verbs.put(name, verb);
        return verb;
    }

    /** Declares an option of {@code create}, {@code put} and {@code update}, which sets a field of the record. */
    final FieldOption field(String syntax, String path, String... help) {
        fields.add(new FieldOption(syntax, path, help));
        return fields.getLast();
    }

    final void labels(String help) {
        field("--label KEY=VALUE", "meta.labels", help).pairsOf(String.class);
    }

    /** Declares an option of {@code list}, which sets a field of its request. */
    final FieldOption filter(String syntax, String path, String... help) {
        FieldOption option = new FieldOption(syntax, path, help);
        verb("list").with(option);
        return option;
    }

    /** Lets {@code list} filter by a field, with the same option. Its request must have a field of that name. */
    final void filter(FieldOption field) {
        filter(field.syntax(), field.path());
    }

    final void search(String where) {
        filter("--search TEXT", "search", "Filter by a substring of the " + where + ".");
    }

    final void selector(String help) {
        filter("-l --selector SELECTOR", "label_selector", help);
    }

    /** Adds a column that shows a field with a text or a number as it is. */
    final FieldOption column(String heading, FieldOption field) {
        columns.text(
                heading,
                record -> String.valueOf(
                        record.getField(record.getDescriptorForType().findFieldByName(field.path()))));
        return field;
    }

    public final List<Key> keys() {
        return keys;
    }

    public final Collection<Verb> verbs() {
        return verbs.values();
    }

    public final Verb verb(String name) {
        return Objects.requireNonNull(verbs.get(name), name);
    }

    public final List<FieldOption> fields() {
        return fields;
    }

    @SuppressWarnings("unchecked") // The commands pass it only records of this kind.
    public final TextTable<Message> table() {
        return (TextTable<Message>) columns.build();
    }

    /** Returns true if the fields can also be read from a file. */
    public boolean readsFile() {
        return true;
    }

    /** Returns the request of the kind's own watch RPC, if it has one. Then {@code list} can also watch and sort. */
    public Optional<Supplier<Message>> watchRequest() {
        return Optional.empty();
    }
}
