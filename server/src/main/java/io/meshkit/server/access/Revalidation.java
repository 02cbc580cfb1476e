package io.meshkit.server.access;

import io.grpc.Context;

/**
 * Checks again whether the caller may use a call: a stream may outlive the rights that it began with. Thread: any
 * number.
 */
public interface Revalidation {
    /** Set by the {@link AccessInterceptor} for the calls that it lets through. */
    Context.Key<Revalidation> KEY = Context.key("meshkit-revalidation");

    /**
     * @throws io.meshkit.api.RegistryException UNAUTHENTICATED or FORBIDDEN
     */
    void check();

    /** The one of the current call. */
    static Revalidation current() {
        Revalidation current = KEY.get();
        if (current == null) {
            throw new IllegalStateException("a call bypassed the access check");
        }
        return current;
    }
}
