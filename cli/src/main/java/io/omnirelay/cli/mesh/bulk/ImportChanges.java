package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.ops.imports.Difference;
import io.omnirelay.cli.ops.imports.ImportResult;
import io.omnirelay.cli.ops.imports.ImportResult.Outcome;
import io.omnirelay.cli.ops.imports.WriteRules.Kept;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Formats the changes of an import, and the differences that an apply keeps, as diff-style text or as JSON. */
final class ImportChanges {
    private static final Map<Outcome, String> MARKS =
            Map.of(Outcome.CREATED, "+ ", Outcome.CHANGED, "~ ", Outcome.REMOVED, "- ");

    private ImportChanges() {}

    /** Returns true if the record was, or would be, created, changed or removed. */
    static boolean isChange(ImportResult result) {
        return MARKS.containsKey(result.outcome());
    }

    /** Returns a line such as {@code + peer p-1}, followed by the changed fields of an existing record. */
    static String toText(ImportResult result) {
        StringBuilder text = new StringBuilder(MARKS.getOrDefault(result.outcome(), ""));
        text.append(result.noun()).append(' ').append(result.name()).append('\n');
        for (Difference difference : result.differences()) {
            String lines = difference.lineDiff();
            if (lines.isEmpty()) {
                appendFieldLine(text, '-', difference.field(), difference.before());
                appendFieldLine(text, '+', difference.field(), difference.after());
            } else {
                text.append("    ~ ").append(difference.field()).append(":\n");
                // Only line feeds end the lines of a diff.
                Stream.of(lines.split("\n"))
                        .skip(2)
                        .forEach(line -> text.append("      ").append(line).append('\n'));
            }
        }
        return text.toString();
    }

    /** Returns {@code ! peer p-1}, followed by a line for each difference that is kept. */
    static String keptToText(ImportResult result) {
        StringBuilder text = new StringBuilder("! " + result.noun() + " " + result.name() + "\n");
        for (Kept kept : result.kept()) {
            Difference difference = kept.difference();
            text.append("    " + difference.field() + ": " + Objects.toString(difference.before(), "no value"))
                    .append(" is kept, because the " + kept.owner().displayName() + " owns it")
                    .append("; the file has " + Objects.toString(difference.after(), "no value") + "\n");
        }
        return text.toString();
    }

    private static void appendFieldLine(
            StringBuilder text, char mark, String field, @org.jspecify.annotations.Nullable String value) {
        if (value != null) {
            text.append("    ")
                    .append(mark)
                    .append(' ')
                    .append(field)
                    .append(": ")
                    .append(value)
                    .append('\n');
        }
    }

    static String toJson(ImportResult result) {
        return JsonWriter.singleLine(Mapping.of("kind", result.noun())
                .with("name", result.name())
                .with("change", result.outcome().jsonKey())
                .with(
                        "fields",
                        result.differences().stream()
                                .map(ImportChanges::toMapping)
                                .toList()));
    }

    static String keptToJson(ImportResult result) {
        List<Mapping> fields = result.kept().stream()
                .map(kept ->
                        toMapping(kept.difference()).with("owner", kept.owner().displayName()))
                .toList();
        return JsonWriter.singleLine(
                Mapping.of("kind", result.noun()).with("name", result.name()).with("fields", fields));
    }

    private static Mapping toMapping(Difference difference) {
        // The values are JSON text already, so they are inserted raw. An unset value becomes JSON null.
        return Mapping.of("field", difference.field())
                .with("before", JsonWriter.raw(String.valueOf(difference.before())))
                .with("after", JsonWriter.raw(String.valueOf(difference.after())));
    }
}
