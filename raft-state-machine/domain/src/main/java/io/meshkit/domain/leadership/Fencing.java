package io.meshkit.domain.leadership;

import static io.meshkit.domain.leadership.LeadershipKind.LEADERSHIP;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Leadership;
import io.meshkit.v1.MutationOptions;
import org.jspecify.annotations.Nullable;

/**
 * Checks the fencing token of a mutation that an application's elected leader sends. The mutation names an election (a
 * leadership scope) and a token, and is accepted only if that token belongs to the scope's current leader. This keeps a
 * paused former leader from overwriting its successor's work.
 */
public final class Fencing {
    /**
     * The request field that this class's errors name. Clients use it to distinguish them from errors about stale shard
     * epochs.
     */
    public static final String FIELD = "options.fencingToken";

    private Fencing() {}

    /** Returns an error if the options carry a stale fencing token, otherwise null. */
    public static @Nullable ErrorDetail checkToken(StoreView view, MutationOptions options) {
        String scope = options.getFencingScope();
        if (scope.isEmpty()) {
            return null;
        }
        Leadership leadership = LEADERSHIP.get(view, LEADERSHIP.ref(scope));
        long currentToken = leadership == null ? 0 : leadership.getFencingToken();
        if (options.getFencingToken() != currentToken) {
            return Errors.ofField(
                    ErrorCode.STALE_FENCING_TOKEN,
                    FIELD,
                    "fencing token " + options.getFencingToken() + " is not valid for election " + scope + ", "
                            + (leadership == null
                                    ? "which does not exist"
                                    : "whose current token is " + leadership.getFencingToken()),
                    "Stop acting as the leader, and campaign again.");
        }
        if (leadership == null || leadership.getLeaderId().isEmpty()) {
            return Errors.ofField(
                    ErrorCode.LEASE_EXPIRED,
                    FIELD,
                    "the holder of fencing token " + currentToken + " is no longer the leader of election " + scope,
                    "Its lease expired, or it resigned. Stop acting as the leader, and campaign again.");
        }
        return null;
    }
}
