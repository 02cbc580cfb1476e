package io.meshkit.server.security.access;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.grpc.Context;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.options.VerbKind;
import io.meshkit.v1.Credential;
import io.meshkit.v1.HeldRight;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Re-authorizes a streaming call, such as a watch, because the caller's permissions may be revoked or expire while the
 * stream is open.
 *
 * <p>A stream calls {@link #check} after it has determined what to send, and before sending it. This usually only reads
 * the clock: the caller is authenticated again only if an access record has changed, a credential or role binding has
 * expired, or {@link #INTERVAL_MS} has passed. Not thread-safe.
 */
public final class Revalidation {
    /** Set by the {@link AccessInterceptor} for the calls that it lets through. */
    static final Context.Key<Revalidation> KEY = Context.key("meshkit-revalidation");

    /** The longest time between full checks, which detect changes outside the records, such as a withdrawn JWT key. */
    private static final long INTERVAL_MS = 5_000;

    private final Authenticator authenticator;
    private final AccessState access;
    private final PresentedCredentials credentials;
    private final @Nullable String scopeHeader;
    private final RpcRule rule;

    /** Null until the first check: the records may have changed since the call was admitted. */
    private @Nullable CheckResult lastCheck;

    /**
     * The result of a full check. It is valid during {@code [fromMs, untilMs)}, unless the access records change.
     *
     * @param revision the revision of the last change to the access records
     */
    private record CheckResult(long revision, long fromMs, long untilMs, Grants grants, List<HeldRight> heldRights) {
        boolean isValid(long revisionNow, long nowMs) {
            return revisionNow == revision
                    && nowMs >= fromMs
                    && nowMs < untilMs
                    && grants.checkCredential(nowMs) == null;
        }
    }

    Revalidation(
            Authenticator authenticator,
            AccessState access,
            PresentedCredentials credentials,
            @Nullable String scopeHeader,
            RpcRule rule) {
        this.authenticator = authenticator;
        this.access = access;
        this.credentials = credentials;
        this.scopeHeader = scopeHeader;
        this.rule = rule;
    }

    /** Returns the instance for the current gRPC call. */
    public static Revalidation current() {
        Revalidation current = KEY.get();
        if (current == null) {
            throw new IllegalStateException("a call bypassed the access check");
        }
        return current;
    }

    /**
     * Checks that the credential is valid, and that the caller may use the RPC on some record.
     *
     * @return whether this is the first check or the caller's rights have changed. The stream must then check that they
     *     still cover the records that it sends.
     * @throws RegistryException FORBIDDEN
     */
    public boolean check() {
        long revision = access.revision();
        long nowMs = access.clock().millis();
        CheckResult previousCheck = lastCheck;
        if (previousCheck != null && previousCheck.isValid(revision, nowMs)) {
            return false;
        }
        if (previousCheck != null) {
            endIfJwtExpired(previousCheck.grants().caller().credential(), nowMs);
        }
        Grants grants = authenticator.recheck(credentials, rule);
        List<HeldRight> heldRights = grants.heldRights(nowMs);
        long untilMs = nowMs + INTERVAL_MS;
        for (HeldRight right : heldRights) {
            if (right.hasExpiresAt()) {
                untilMs = Math.min(untilMs, Timestamps.toMillis(right.getExpiresAt()));
            }
        }
        lastCheck = new CheckResult(revision, nowMs, untilMs, grants, heldRights);
        return previousCheck == null || !heldRights.equals(previousCheck.heldRights());
    }

    /**
     * Checks that the caller could now call another RPC on all records, because this call is about to send its data.
     *
     * @throws RegistryException FORBIDDEN or UNAUTHENTICATED
     */
    public void requireAlso(RpcRule other) {
        // A download needs a grant for all records.
        RpcRule asDownload = new RpcRule(other.rpcName(), other.scope(), VerbKind.VERB_KIND_DOWNLOAD, false);
        authenticator.applyScopeHeader(authenticator.authorize(credentials, asDownload), scopeHeader, other);
    }

    /** A long stream outlives many JWTs, and its client resumes it with the next one, so this is not audited. */
    private static void endIfJwtExpired(Credential credential, long nowMs) {
        if (credential.getMethod().equals(Caller.JWT_METHOD) && nowMs >= credential.getExpiresAtMs()) {
            throw RegistryException.of(
                    ErrorCode.FORBIDDEN,
                    "the caller lost access during the call: the JWT has expired",
                    "Resume the call with a new token.");
        }
    }

    /** Whether the caller could use the RPC on the record at the last {@link #check} that it passed. */
    public <T extends Message> boolean allows(RecordRef<T> ref, T record) {
        // checkAccess returns an error, or null if access is allowed.
        return lastCheck != null && lastCheck.grants().checkAccess(rule, ref, record, lastCheck.fromMs()) == null;
    }
}
