package io.omnirelay.cli.ops.drain;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.common.Poller;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Runs the reads that a drain can do without, because a credential that may drain a peer need not have access to its
 * shards or its lease. Each skipped check is reported once. Not thread-safe.
 */
final class OptionalChecks {
    private final Poller poller;
    private final Set<String> skipped = new HashSet<>();

    OptionalChecks(Poller poller) {
        this.poller = poller;
    }

    /** Returns empty if the read is forbidden. It is then not repeated, because each denial is audited. */
    <T> Optional<T> read(String subject, Supplier<T> read) {
        try {
            return skipped.contains(subject) ? Optional.empty() : Optional.of(read.get());
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            skip(subject, e.detail().getMessage());
            return Optional.empty();
        }
    }

    void skip(String subject, String reason) {
        if (skipped.add(subject)) {
            poller.note("the drain continues without checking " + subject + ": " + reason);
        }
    }
}
