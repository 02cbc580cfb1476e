package io.meshkit.server.runtime.calls;

import io.grpc.Context;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.options.Scope;
import java.util.List;

/**
 * An authenticated caller with its permissions. RPC handlers obtain it from the gRPC context through {@link #current}.
 *
 * @param grants the caller's permissions when the call began, according to the local replica
 */
public record Principal(Grants grants) {
    /** The caller of the gRPC call that runs in this context. */
    public static final Context.Key<Principal> KEY = Context.key("meshkit-principal");

    /**
     * Returns the caller of the current gRPC call.
     *
     * @throws IllegalStateException if {@code AccessInterceptor} has not authorized the call
     */
    public static Principal current() {
        Principal principal = KEY.get();
        if (principal == null) {
            throw new IllegalStateException("no authenticated principal in this context");
        }
        return principal;
    }

    public Caller caller() {
        return grants.caller();
    }

    /** Returns the principal's name, as shown in audit entries. */
    public String name() {
        return caller().principal();
    }

    /** How the caller authenticated: {@code mtls}, {@code token}, {@code jwt} or another provider's name. */
    public String method() {
        return caller().credential().getMethod();
    }

    /** Returns true if the caller holds the access scope without restriction to particular records. */
    public boolean holds(Scope scope, long nowMs) {
        return Scopes.includes(grants.globalScope(nowMs), scope);
    }

    /** Returns the names of all scopes held without restriction, narrowest first. */
    public List<String> scopeNames(long nowMs) {
        return Scopes.namesUpTo(grants.globalScope(nowMs));
    }
}
