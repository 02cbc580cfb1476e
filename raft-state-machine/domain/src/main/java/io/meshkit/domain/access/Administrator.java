package io.meshkit.domain.access;

import static io.meshkit.domain.access.TokenKind.TOKEN;

import io.meshkit.domain.kernel.Topology;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A credential with which somebody can authenticate, and that has {@code mesh.admin} everywhere and without expiry.
 *
 * @param untilMs when the credential expires, in Unix ms, or {@link AdminAccess#NEVER_EXPIRES}
 */
public record Administrator(String principal, List<String> groups, long untilMs) {
    /** The holder of a JWT or a certificate counts for this long after it has authenticated. */
    private static final long RECENT_MS = 30L * 24 * 3_600_000;

    /**
     * Returns all of them.
     *
     * @param present a caller that is authenticating now, or null
     */
    public static List<Administrator> findAll(StoreView view, long nowMs, @Nullable Caller present) {
        return find(view, nowMs, present, _ -> true, _ -> true);
    }

    /** Returns those whose binding and credential are also valid in the other regions. */
    public static List<Administrator> findInAllRegions(StoreView view, long nowMs, Caller present) {
        Replication replication = Topology.of(view).record();
        return find(
                view,
                nowMs,
                present,
                binding -> BindingKind.BINDING.isReplicated(replication.getScope(), binding.getId()),
                // The tokens of an access file do not expire, and are not shared.
                token -> replication.getCredentialsShared() && token.hasExpiresAt());
    }

    private static List<Administrator> find(
            StoreView view,
            long nowMs,
            @Nullable Caller present,
            Predicate<Binding> bindings,
            Predicate<AccessToken> tokens) {
        SortedSet<String> subjects = new TreeSet<>();
        AdminAccess.adminBindings(view, AdminAccess.ProposedChange.NOTHING).stream()
                .filter(bindings)
                .forEach(binding -> subjects.add(binding.hasGroup() ? binding.getGroup() : binding.getPrincipal()));
        List<Administrator> found = new ArrayList<>();
        // Only the callers that an administrator's binding names are resolved, because there may be thousands.
        BiConsumer<Caller, Administrator> add = (caller, candidate) -> {
            if ((subjects.contains(candidate.principal)
                            || candidate.groups.stream().anyMatch(subjects::contains))
                    && AccessResolver.resolve(view, caller).isPermanentAdministrator(nowMs)) {
                found.add(candidate);
            }
        };
        TOKEN.forEach(view, token -> {
            if (tokens.test(token)) {
                add.accept(
                        new Caller(
                                token.getPrincipal(),
                                Credential.newBuilder()
                                        .setMethod(Caller.TOKEN_METHOD)
                                        .setId(token.getId())
                                        .build()),
                        new Administrator(token.getPrincipal(), token.getGroupsList(), TokenKind.expiresAtMs(token)));
            }
        });
        SeenCallers.forEach(view, row -> {
            if (row.getSeenAtMs() > nowMs - RECENT_MS) {
                Caller caller = SeenCallers.callerOf(row);
                add.accept(caller, ofExternal(caller));
            }
        });
        if (present != null && !present.credential().getMethod().equals(Caller.TOKEN_METHOD)) {
            add.accept(present, ofExternal(present));
        }
        return found;
    }

    /** The holder of a JWT or a certificate can get the next one from its issuer. */
    private static Administrator ofExternal(Caller caller) {
        return new Administrator(caller.principal(), caller.credential().getGroupsList(), AdminAccess.NEVER_EXPIRES);
    }
}
