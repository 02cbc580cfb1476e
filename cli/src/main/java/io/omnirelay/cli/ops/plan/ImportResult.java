package io.omnirelay.cli.ops.plan;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.ops.plan.WriteRules.Kept;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of importing one record of a file with {@code mesh import}.
 *
 * @param failure the error if the outcome is FAILED, and otherwise null
 * @param differences computes the fields that are changed, or those that a new record has
 * @param kept the differences that an apply leaves, because the file does not own them
 * @param isGradual true if the change starts a release, instead of taking effect at once
 */
public record ImportResult(
        RecordAdapter kind,
        String name,
        Outcome outcome,
        @Nullable ErrorDetail failure,
        Supplier<List<Difference>> differences,
        List<Kept> kept,
        boolean isGradual) {

    /** What can happen to a record. */
    public enum Outcome {
        CREATED,
        CHANGED,
        REMOVED,
        UNCHANGED,
        SKIPPED,
        FAILED,
        /** Another record was refused, or the registry became unavailable. */
        NOT_TRIED,
        /** It was sent, but the import ended before the response came. */
        UNANSWERED;

        /** Returns the name for text output. */
        String displayName() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        /** Returns the name for JSON output. */
        public String jsonKey() {
            return this == NOT_TRIED ? "notTried" : displayName();
        }
    }

    static ImportResult failed(RecordAdapter kind, String name, ErrorDetail error) {
        return new ImportResult(kind, name, Outcome.FAILED, error, List::of, List.of(), false);
    }

    boolean hasCode(ErrorCode code) {
        return failure != null && failure.getCode().equals(code.name());
    }

    /** Returns the singular name of the record's kind, such as "peer". */
    public String noun() {
        return kind.noun();
    }
}
