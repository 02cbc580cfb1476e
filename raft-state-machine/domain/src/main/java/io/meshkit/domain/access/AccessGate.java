package io.meshkit.domain.access;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.Authority;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the permissions of a command's caller when the state machine applies the command. Results are cached until a
 * role, role binding or token changes, so a command usually costs one map lookup.
 *
 * <p>The cache is keyed by the revision of that change (the access revision), so each store needs its own instance.
 * Until the first role, binding or token exists, nothing is checked, so that older logs can be replayed. Not
 * thread-safe.
 */
public final class AccessGate implements Authority.Source {
    /** The maximum number of cached callers; when it is reached, the cache is cleared. */
    static final int CALLERS_MAX = 4_096;

    private static final Authority SYSTEM = new SystemAuthority();

    private final LinkedHashMap<Caller, Grants> cache = new LinkedHashMap<>();
    private long cachedRevision;

    @Override
    public Authority resolve(StoreView view, long accessRevision, Caller caller) {
        if (accessRevision == 0) {
            return Authority.UNLIMITED;
        }
        if (caller.isSystem()) {
            return SYSTEM;
        }
        if (accessRevision != cachedRevision || cache.size() >= CALLERS_MAX) {
            cache.clear();
            cachedRevision = accessRevision;
        }
        Grants grants = cache.get(caller);
        if (grants == null) {
            grants = AccessResolver.resolve(view, caller);
            cache.put(caller, grants);
        }
        return grants;
    }

    /** Resolves the caller's permissions without a cache. May be called from any thread. */
    public static Authority resolveUncached(StoreView view, long accessRevision, Caller caller) {
        return new AccessGate().resolve(view, accessRevision, caller);
    }

    /** The permissions of the Raft leader itself, which may use only internal operations. */
    private static final class SystemAuthority implements Authority {
        @Override
        public @Nullable ErrorDetail checkAccess(Message operation, long timeMs) {
            // Only client RPCs have a rule. An operation without one is internal, and is allowed (null means no error).
            return RpcRule.of(operation) == null
                    ? null
                    : Errors.of(
                            ErrorCode.FORBIDDEN,
                            Requests.rpcName(operation) + " cannot be called with the registry's internal identity",
                            "Send the request as an authenticated client.");
        }

        @Override
        public @Nullable ErrorDetail checkAccessToAllRecords(Message operation, long timeMs) {
            return checkAccess(operation, timeMs);
        }

        @Override
        public <T extends Message> @Nullable ErrorDetail checkAccess(
                Message operation, RecordRef<T> ref, @Nullable T record, long timeMs) {
            return checkAccess(operation, timeMs);
        }
    }
}
