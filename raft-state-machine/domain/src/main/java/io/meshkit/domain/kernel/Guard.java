package io.meshkit.domain.kernel;

import io.meshkit.v1.ErrorDetail;
import org.jspecify.annotations.Nullable;

/**
 * A rule about what a command has changed, whichever RPC has changed it. It is checked after the handler and the
 * permissions, and before the policies.
 */
@FunctionalInterface
public interface Guard {
    /** Returns an error if the staged changes must be refused, otherwise null. */
    @Nullable
    ErrorDetail check(CommandContext context);

    /** Returns a guard that checks this one first. */
    default Guard and(Guard next) {
        return context -> {
            ErrorDetail refusal = check(context);
            return refusal == null ? next.check(context) : refusal;
        };
    }
}
