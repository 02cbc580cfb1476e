package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.ops.imports.Difference;
import io.omnirelay.cli.ops.imports.ImportResult;
import io.omnirelay.cli.ops.imports.ImportResult.Fate;
import io.omnirelay.cli.output.Json;
import java.util.ArrayList;
import java.util.List;

/** The records that an import changes, with the changed fields: for people as marked lines, for programs in JSON. */
final class ImportChanges {
    private ImportChanges() {}

    /** Whether the record's result is worth reporting. */
    static boolean isChange(ImportResult result) {
        return result.fate() == Fate.CREATED || result.fate() == Fate.CHANGED;
    }

    /** {@code + peer p-1}, or {@code ~ peer p-1} and its fields below. */
    static String text(ImportResult result) {
        StringBuilder text = new StringBuilder(result.fate() == Fate.CREATED ? "+ " : "~ ");
        text.append(result.noun()).append(' ').append(result.name()).append('\n');
        for (Difference difference : result.differences()) {
            line(text, '-', difference.field(), difference.before());
            line(text, '+', difference.field(), difference.after());
        }
        return text.toString();
    }

    private static void line(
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

    static String json(ImportResult result) {
        List<String> fields = new ArrayList<>();
        for (Difference difference : result.differences()) {
            fields.add("{\"field\": " + Json.quote(difference.field()) + ", \"before\": " + difference.before()
                    + ", \"after\": " + difference.after() + "}");
        }
        return "{\"kind\": " + Json.quote(result.noun()) + ", \"name\": " + Json.quote(result.name())
                + ", \"change\": " + Json.quote(result.fate().key()) + ", \"fields\": [" + String.join(", ", fields)
                + "]}";
    }
}
