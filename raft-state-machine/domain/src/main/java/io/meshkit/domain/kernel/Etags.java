package io.meshkit.domain.kernel;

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

    /** Returns an error if the record fails the preconditions in the options, otherwise null. */
    public static @Nullable ErrorDetail mismatchError(RecordRef<?> ref, RecordMeta meta, MutationOptions options) {
        String ifMatch = options.getIfMatch();
        if (!ifMatch.isEmpty() && !ifMatch.equals("*") && !ifMatch.equals(etagOf(meta))) {
            return CommandErrors.revisionMismatch(ref, meta, "etag is " + etagOf(meta) + ", not " + ifMatch);
        }
        String ifNoneMatch = options.getIfNoneMatch();
        if (ifNoneMatch.equals("*") || ifNoneMatch.equals(etagOf(meta))) {
            return CommandErrors.excludedByIfNoneMatch(ref, meta, ifNoneMatch);
        }
        long version = options.getExpectedVersion();
        if (version > 0 && version != meta.getVersion()) {
            return CommandErrors.revisionMismatch(ref, meta, "version is " + meta.getVersion() + ", not " + version);
        }
        return null;
    }
}
