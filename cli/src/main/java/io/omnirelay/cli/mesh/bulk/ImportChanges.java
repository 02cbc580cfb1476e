package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.ops.plan.Difference;
import io.omnirelay.cli.ops.plan.ImportResult;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import io.omnirelay.cli.ops.plan.WriteRules.Kept;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Formats the changes of an import, and the differences that an apply keeps, as diff-style text or as JSON. */
final class ImportChanges {
    private static final Map<Outcome, String> MARKS =
            Map.of(Outcome.CREATED, "+ ", Outcome.CHANGED, "~ ", Outcome.REMOVED, "- ");

    private static final String GRADUAL = "is released step by step, by its plan";

    private ImportChanges() {}

    /** Returns true if the record was, or would be, created, changed or removed. */
    static boolean isChange(ImportResult result) {
        return MARKS.containsKey(result.outcome());
    }

    /** Returns a line such as {@code + peer p-1}, followed by the fields that the record gets. */
    static String toText(ImportResult result) {
        StringBuilder text = new StringBuilder(MARKS.getOrDefault(result.outcome(), ""));
        text.append(result.noun())
                .append(' ')
                .append(result.name())
                .append(result.isGradual() ? " " + GRADUAL : "")
                .append('\n');
        result.differences().get().forEach(difference -> text.append(difference.toText()));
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

    static String toJson(ImportResult result) {
        return JsonWriter.singleLine(Mapping.of("kind", result.noun())
                .with("name", result.name())
                .with("change", result.outcome().jsonKey())
                .withUnlessEmpty("note", result.isGradual() ? GRADUAL : "")
                .with(
                        "fields",
                        result.differences().get().stream()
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
