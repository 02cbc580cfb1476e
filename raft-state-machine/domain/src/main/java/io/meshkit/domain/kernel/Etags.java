package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordMeta;
import org.jspecify.annotations.Nullable;

/**
 * Computes etags, and checks the preconditions of a conditional mutation (if-match, if-none-match and expected version)
 * against a record. A record's etag is the revision of its last change, in quotes.
 */
public final class Etags {
    private Etags() {}

    public static String etagOf(RecordMeta meta) {
        return etagOf(meta.getModRevision());
    }

    /** Returns the etag of a record that was last written at that revision. */
    public static String etagOf(long modRevision) {
        return "\"" + modRevision + "\"";
    }

    /** Returns true if the options require the record to exist. */
    public static boolean requiresExistingRecord(MutationOptions options) {
        return !options.getIfMatch().isEmpty() || options.getExpectedVersion() > 0;
    }

    static boolean hasPrecondition(MutationOptions options) {
        return requiresExistingRecord(options) || !options.getIfNoneMatch().isEmpty();
    }

    public static MutationOptions withoutPreconditions(MutationOptions options) {
        return options.toBuilder()
                .clearIfMatch()
                .clearIfNoneMatch()
                .clearExpectedVersion()
                .build();
    }

    /** Returns an error if the record fails the preconditions in the options, otherwise null. */
    public static @Nullable ErrorDetail mismatchError(RecordRef<?> ref, RecordMeta meta, MutationOptions options) {
        String ifMatch = options.getIfMatch();
        if (!ifMatch.isEmpty() && !ifMatch.equals("*") && !ifMatch.equals(etagOf(meta))) {
            return revisionMismatch(ref, meta, "etag is " + etagOf(meta) + ", not " + ifMatch);
        }
        String ifNoneMatch = options.getIfNoneMatch();
        if (ifNoneMatch.equals("*") || ifNoneMatch.equals(etagOf(meta))) {
            return Errors.alreadyExists(
                    ref.kind().name(),
                    ref.name(),
                    meta.getModRevision(),
                    "The request has the condition if_none_match " + ifNoneMatch
                            + ". Omit it to change the existing record.");
        }
        long version = options.getExpectedVersion();
        if (version > 0 && version != meta.getVersion()) {
            return revisionMismatch(ref, meta, "version is " + meta.getVersion() + ", not " + version);
        }
        return null;
    }

    private static ErrorDetail revisionMismatch(RecordRef<?> ref, RecordMeta meta, String difference) {
        return RegistryException.detail(
                        ErrorCode.REVISION_MISMATCH,
                        ref.kind().name() + " " + ref.name() + " has changed: its " + difference,
                        "Read the record again, and retry if the change is still needed.")
                .setCurrentRevision(meta.getModRevision())
                .build();
    }
}
