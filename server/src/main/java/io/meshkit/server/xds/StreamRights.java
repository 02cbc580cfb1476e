package io.meshkit.server.xds;

import io.meshkit.domain.access.Grants;
import io.meshkit.domain.records.ServiceKind;
import io.meshkit.server.access.AccessState;
import io.meshkit.server.access.Principal;
import io.meshkit.server.access.Revalidation;
import io.meshkit.v1.Service;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Enforces the caller's rights for as long as a stream lasts. Thread: one at a time. */
final class StreamRights {
    /** For what ends by time: certificates and bindings. */
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AccessState access;
    private final Principal principal = Principal.current();
    private final Revalidation revalidation = Revalidation.current();
    private Grants grants = principal.grants();
    private List<String> bindings = List.of();
    private long revision = -1;
    private long reviewedNanos;
    private long reviewedMs;

    /** Of the current call. */
    StreamRights(AccessState access) {
        this.access = access;
    }

    String principal() {
        return principal.name();
    }

    /**
     * @return whether the caller may now resolve other services than before
     * @throws RegistryException if it may resolve none: its stream ends then, so that it keeps what it has
     */
    boolean review() {
        long newest = access.revision();
        if (newest == revision && access.clock().nanos() - reviewedNanos < REVIEW_NANOS) {
            return false;
        }
        // Before the check, so that rights that end in between are not taken for rights to nothing.
        grants = access.grants(principal.caller());
        reviewedMs = access.clock().millis();
        revalidation.check();
        List<String> valid = grants.bindings(XdsService.RULE, reviewedMs);
        boolean changed = newest != revision || !valid.equals(bindings);
        bindings = valid;
        revision = newest;
        reviewedNanos = access.clock().nanos();
        return changed;
    }

    /** As of the last review. */
    boolean allows(Service service) {
        return grants.refusal(XdsService.RULE, ServiceKind.SERVICE.refOf(service), service, reviewedMs) == null;
    }
}
