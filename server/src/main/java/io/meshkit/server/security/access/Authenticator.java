package io.meshkit.server.security.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.options.Scope;
import io.meshkit.options.VerbKind;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Scopes;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.pki.PeerIdentity;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a caller and checks its permissions against an RPC's rule, in the same way for gRPC, REST and other
 * HTTP routes. This is an early check against the local replica: mutations are checked again when they are applied, and
 * reads against the snapshot that serves them.
 *
 * <p>An invalid bearer token is rejected even if the caller also has a valid certificate, because a caller that sends a
 * token wants it to be used. Thread-safe.
 */
public final class Authenticator {
    private final List<AuthenticationProvider> providers;
    private final AccessState accessState;
    private final AuthRecheck authRecheck;
    private final Denials denials;
    private final Consumer<Grants> onAuthorized;

    /**
     * @param providers in the order in which they are tried, with bearer token providers first
     * @param onAuthorized is told of each caller whose call is allowed, and must not block
     */
    public Authenticator(
            List<AuthenticationProvider> providers,
            AccessState accessState,
            AuthRecheck authRecheck,
            Denials denials,
            Consumer<Grants> onAuthorized) {
        this.onAuthorized = onAuthorized;
        this.providers = List.copyOf(providers);
        this.accessState = accessState;
        this.authRecheck = authRecheck;
        this.denials = denials;
    }

    /**
     * Authenticates the caller and checks the rule.
     *
     * @throws RegistryException UNAUTHENTICATED or FORBIDDEN; NO_QUORUM while a recovered region waits for the primary
     */
    public Principal authorize(PresentedCredentials credentials, RpcRule rule) {
        if (accessState.isRegionRecovering() && !isAnonymous(credentials)) {
            ErrorDetail unavailable =
                    accessState.checkRegionRecovered(evaluate(credentials, rule).grants(), rule);
            if (unavailable != null) {
                throw new RegistryException(unavailable);
            }
        }
        Verdict verdict = evaluate(credentials, rule);
        // The local replica may not have a new token or grant yet. Catch up with the leader (rate-limited), and check
        // again.
        if (verdict.refusal() != null && !isAnonymous(credentials) && authRecheck.tryCatchUp()) {
            verdict = evaluate(credentials, rule);
        }
        if (verdict.refusal() != null) {
            throw denials.deny(verdict.refusal(), verdict.principalName(), verdict.credentialLabel(), rule.rpcName());
        }
        Grants grants = Objects.requireNonNull(verdict.grants());
        onAuthorized.accept(grants);
        return new Principal(grants);
    }

    /** Returns true if the caller presents no credential that could be valid now. */
    public boolean isAnonymous(PresentedCredentials credentials) {
        return credentials.hasNoUsableCredential(accessState.clock().instant());
    }

    /** Returns true if the local replica has a revocation for this otherwise valid client certificate. */
    public boolean isRevoked(X509Certificate certificate) {
        // RegionAuthorities must not be asked without the chain, because it caches its answer for the certificate.
        List<AuthenticationProvider> mtls =
                providers.stream().filter(MtlsProvider.class::isInstance).toList();
        try {
            return authenticate(mtls, new PresentedCredentials(null, PeerIdentity.of(certificate)))
                    .filter(caller -> accessState
                                    .grants(caller)
                                    .checkCredential(accessState.clock().millis())
                            != null)
                    .isPresent();
        } catch (AuthenticationProvider.RefusedException e) {
            return false;
        }
    }

    /**
     * Limits one call to the scopes (permission levels such as {@code mesh.read}) that the caller lists in the header
     * {@code x-mesh-scope}. The header can only reduce the caller's permissions.
     *
     * @param scopeHeader scope names, separated by spaces, commas or semicolons, or null if the header is absent
     * @throws RegistryException FORBIDDEN if the caller lacks a listed scope, or the listed scopes do not cover the RPC
     */
    public void applyScopeHeader(Principal principal, @Nullable String scopeHeader, RpcRule rule) {
        if (scopeHeader == null) {
            return;
        }
        long nowMs = accessState.clock().millis();
        Scope widestScope = Scope.SCOPE_UNSPECIFIED;
        for (String name : scopeHeader.trim().split("[ ,;]+")) {
            Scope scope = Scopes.ofName(name.toLowerCase(Locale.ROOT)).orElse(Scope.SCOPE_UNSPECIFIED);
            if (!principal.holds(scope, nowMs)) {
                throw forbidden(
                        principal,
                        rule,
                        "the x-mesh-scope header lists a scope that " + principal.name() + " does not hold",
                        principal.scopeNames(nowMs).isEmpty()
                                ? "Omit the header."
                                : "List only scopes from " + principal.scopeNames(nowMs) + ", or omit the header.");
            }
            widestScope = Scopes.wider(widestScope, scope);
        }
        if (!Scopes.includes(widestScope, rule.scope())) {
            throw forbidden(
                    principal,
                    rule,
                    "the x-mesh-scope header limits the call to " + Scopes.name(widestScope) + ", but it requires "
                            + Scopes.name(rule.scope()),
                    "Add " + Scopes.name(rule.scope()) + " to the header, or omit the header.");
        }
    }

    private RegistryException forbidden(Principal principal, RpcRule rule, String message, String hint) {
        return denials.deny(
                Errors.of(ErrorCode.FORBIDDEN, message, hint),
                principal.name(),
                principal.caller().credentialLabel(),
                rule.rpcName());
    }

    /** Returns a handle with which an authorized, long-running call can repeat the check. */
    Revalidation revalidation(PresentedCredentials credentials, @Nullable String scopeHeader, RpcRule rule) {
        return new Revalidation(this, accessState, credentials, scopeHeader, rule);
    }

    /**
     * Checks against the local replica that the credential is still valid and sufficient. Never blocks.
     *
     * @throws RegistryException FORBIDDEN, whatever the reason: the caller was authenticated when the call began
     */
    public Grants recheck(PresentedCredentials credentials, RpcRule rule) {
        Verdict verdict = evaluate(credentials, rule);
        if (verdict.refusal() != null) {
            ErrorDetail revoked = Errors.of(
                    ErrorCode.FORBIDDEN,
                    "the caller lost access during the call: "
                            + verdict.refusal().getMessage(),
                    verdict.refusal().getHint());
            throw denials.deny(revoked, verdict.principalName(), verdict.credentialLabel(), rule.rpcName());
        }
        return Objects.requireNonNull(verdict.grants());
    }

    /**
     * The result of a check.
     *
     * @param grants the caller's permissions, or null if it is not authenticated
     * @param refusal the error, or null if the call is allowed
     * @param principalName the caller's name for the record of a denial
     */
    private record Verdict(
            @Nullable Grants grants, @Nullable ErrorDetail refusal, String principalName, String credentialLabel) {}

    private Verdict evaluate(PresentedCredentials credentials, RpcRule rule) {
        if (credentials.isAmbiguous()) {
            return unauthenticated(
                    "unknown caller",
                    "the call has several authorization headers",
                    "Send only one, and check whether a proxy adds another.");
        }
        Caller caller;
        try {
            Optional<Caller> authenticatedCaller = authenticate(providers, credentials);
            if (authenticatedCaller.isEmpty()) {
                return unauthenticated(
                        "nobody",
                        "no credential was given",
                        "Send the header 'authorization: Bearer <token>', or present a client certificate.");
            }
            caller = authenticatedCaller.get();
        } catch (AuthenticationProvider.RefusedException e) {
            return unauthenticated("unknown caller", String.valueOf(e.getMessage()), e.hint());
        }
        // A client may not authenticate as the registry's internal identity or under a reserved name.
        if (caller.isSystem() || Caller.isReserved(caller.principal())) {
            return unauthenticated(
                    caller.principal(),
                    "the principal name " + caller.principal() + " is reserved for the registry",
                    "Use a credential of another principal.");
        }
        Grants grants = accessState.grants(caller);
        long nowMs = accessState.clock().millis();
        // A download, or an RPC that acts on the node itself, has no record against which a restricted grant could be
        // checked later. It therefore needs a grant that covers all records.
        boolean needsAllRecords = rule.kind() == VerbKind.VERB_KIND_DOWNLOAD
                || (rule.kind() == VerbKind.VERB_KIND_NODE && !rule.needsPerRecordCheck());
        ErrorDetail refusal =
                needsAllRecords ? grants.checkAccessToAllRecords(rule, nowMs) : grants.checkAccess(rule, nowMs);
        return new Verdict(grants, refusal, caller.principal(), caller.credentialLabel());
    }

    private static Optional<Caller> authenticate(
            List<AuthenticationProvider> providers, PresentedCredentials credentials)
            throws AuthenticationProvider.RefusedException {
        for (AuthenticationProvider provider : providers) {
            Optional<Caller> caller = provider.authenticate(credentials);
            if (caller.isPresent()) {
                return caller;
            }
        }
        return Optional.empty();
    }

    private static Verdict unauthenticated(String principalName, String message, String hint) {
        return new Verdict(null, Errors.of(ErrorCode.UNAUTHENTICATED, message, hint), principalName, "");
    }
}
