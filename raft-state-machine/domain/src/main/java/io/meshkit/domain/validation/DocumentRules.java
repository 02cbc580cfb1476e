package io.meshkit.domain.validation;

import com.google.protobuf.Struct;
import io.meshkit.v1.ErrorDetail;
import java.util.Optional;

/**
 * Validates the content of config documents that have a schema, such as those the registry reads itself. The rules are
 * defined outside the state machine and passed to it.
 *
 * <p>Every replica runs them when a document changes. The result must therefore depend only on the arguments, not on a
 * clock or the host, and be the same in all versions that run together in a quorum (docs/adr/clients.md).
 */
@FunctionalInterface
public interface DocumentRules {
    /** Accepts every document. */
    DocumentRules NONE = (name, document, timeMs) -> Optional.empty();

    /**
     * Returns an error if the document is invalid.
     *
     * @param document the content as it would be stored
     * @param timeMs the timestamp of the log entry, Unix ms
     */
    Optional<ErrorDetail> check(String name, Struct document, long timeMs);
}
