package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.config.PurgedHashes;
import io.meshkit.domain.decisions.LaterDecisions;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.ShellWord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values of {@code --override}. Each lifts one check for the records that it names, as in {@code operator:peer/a}. */
public final class Overrides {
    public static final String HELP = "Lift one check for a record, as in decision:peer/gw-1; a final * matches any"
            + " suffix. The checks are decision (changes since the file was written), operator (also states such as a cordon),";

    /** A check, and the fields of a request or an error that stand for it. */
    enum Check {
        DECISION(List.of(LaterDecisions.OVERRIDE_FIELD)),
        OPERATOR(List.of()),
        PROCESS(List.of()),
        SET(List.of()),
        LOCKOUT(List.of("allowLockout", "force")),
        EMPTY(List.of()),
        PURGED(List.of(PurgedHashes.OVERRIDE_FIELD)),
        UNKNOWN_SUBJECT(List.of("allowUnknownSubject"));

        @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
        private final List<String> fields;

        Check(List<String> fields) {
            this.fields = fields;
        }

        String displayName() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** The owners of fields can also be overridden for all records. */
        boolean isOwner() {
            return this == OPERATOR || this == PROCESS || this == SET;
        }
    }

    private record Value(Check check, String pattern) {}

    private final List<Value> values;

    private Overrides(List<Value> values) {
        this.values = values;
    }

    /** Parses the values of {@code apply}, or of {@code import}, which knows neither processes nor sets. */
    public static Overrides parse(List<String> texts, boolean isApply) {
        List<Check> checks = isApply
                ? List.of(Check.values())
                : List.of(
                        Check.DECISION,
                        Check.OPERATOR,
                        Check.LOCKOUT,
                        Check.EMPTY,
                        Check.PURGED,
                        Check.UNKNOWN_SUBJECT);
        return new Overrides(texts.stream().map(text -> parse(text, checks)).toList());
    }

    private static Value parse(String text, List<Check> checks) {
        String[] parts = text.split(":", 2);
        Check check = checks.stream()
                .filter(each -> each.displayName().equals(parts[0]))
                .findFirst()
                .orElseThrow(() -> OptionValues.invalid(
                        "--override",
                        text,
                        "CHECK:KIND/NAME, with one of these checks: "
                                + checks.stream().map(Check::displayName).collect(Collectors.joining(", "))));
        if (parts.length == 1 && check.isOwner()) {
            return new Value(check, "*");
        }
        if (parts.length == 1 || RecordAdapters.ALL.stream().noneMatch(kind -> parts[1].startsWith(label(kind, "")))) {
            throw OptionValues.invalid(
                    "--override",
                    text,
                    check.displayName() + ":KIND/NAME, with one of these kinds: "
                            + RecordAdapters.ALL.stream().map(Overrides::nameOf).collect(Collectors.joining(", ")));
        }
        return new Value(check, parts[1]);
    }

    private static String nameOf(RecordAdapter kind) {
        return kind.noun().replace(' ', '-');
    }

    private static String label(RecordAdapter kind, String name) {
        return nameOf(kind) + "/" + name;
    }

    public boolean takesOverRecordsOfSets() {
        return values.stream().anyMatch(value -> value.check() == Check.SET);
    }

    boolean lifts(Check check, RecordAdapter kind, String name) {
        return values.stream()
                .anyMatch(value -> value.check() == check
                        && (value.pattern().endsWith("*")
                                ? label(kind, name)
                                        .startsWith(value.pattern()
                                                .substring(0, value.pattern().length() - 1))
                                : label(kind, name).equals(value.pattern())));
    }

    /**
     * Sets the request's fields for the checks that are lifted for its record.
     *
     * @param changesState true for a request such as UncordonPeer, whose refusal that of the record's update would hide
     */
    Message applyTo(Message request, RecordAdapter kind, String name, boolean changesState) {
        if (values.isEmpty()) {
            return request;
        }
        Message.Builder builder = request.toBuilder();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            checkOf(field.getJsonName())
                    .filter(check -> lifts(check, kind, name))
                    .ifPresent(_ -> builder.setField(field, true));
        }
        // An operator's state is always a later decision too.
        return Requests.withOptions(
                builder.build(),
                Requests.options(request).toBuilder()
                        .setUndoDecision(lifts(Check.OPERATOR, kind, name)
                                || (!changesState && lifts(Check.DECISION, kind, name)))
                        .build());
    }

    /** Returns the option that lifts the check for this record. */
    static String optionFor(Check check, RecordAdapter kind, String name) {
        return "--override " + ShellWord.quote(check.displayName() + ":" + label(kind, name));
    }

    /** Returns what to add to the message of an error, if an override would lift its check. */
    String adviceFor(ErrorDetail error, RecordAdapter kind, String name) {
        return checkOf(error.getField())
                .map(check -> check == Check.DECISION && lifts(check, kind, name) ? Check.OPERATOR : check)
                .map(check -> "; update the file, or add " + optionFor(check, kind, name))
                .orElse("");
    }

    private static Optional<Check> checkOf(String field) {
        return Stream.of(Check.values())
                .filter(check -> check.fields.contains(field))
                .findFirst();
    }
}
