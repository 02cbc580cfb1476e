package io.meshkit.server.runtime.calls;

import io.meshkit.options.Scope;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Compares and names access scopes, the permission levels that roles grant. Each scope includes the narrower ones:
 * {@code ADMIN ⊃ OPERATE ⊃ READ ⊃ OBSERVE}.
 */
public final class Scopes {
    private static final List<Scope> NARROW_TO_WIDE =
            List.of(Scope.SCOPE_OBSERVE, Scope.SCOPE_READ, Scope.SCOPE_OPERATE, Scope.SCOPE_ADMIN);

    private Scopes() {}

    /** Returns true if {@code held} includes {@code needed}; always false for an unspecified or unknown scope. */
    public static boolean includes(Scope held, Scope needed) {
        int neededRank = NARROW_TO_WIDE.indexOf(needed);
        return neededRank >= 0 && NARROW_TO_WIDE.indexOf(held) >= neededRank;
    }

    /** Returns the scope's public name, such as {@code mesh.read} for {@code SCOPE_READ}. */
    public static String name(Scope scope) {
        return "mesh." + scope.name().substring("SCOPE_".length()).toLowerCase(Locale.ROOT);
    }

    public static Optional<Scope> ofName(String name) {
        return NARROW_TO_WIDE.stream().filter(scope -> name(scope).equals(name)).findFirst();
    }

    public static List<String> namesUpTo(Scope widest) {
        return NARROW_TO_WIDE.stream()
                .filter(scope -> includes(widest, scope))
                .map(Scopes::name)
                .toList();
    }

    public static Scope wider(Scope one, Scope other) {
        return NARROW_TO_WIDE.indexOf(one) >= NARROW_TO_WIDE.indexOf(other) ? one : other;
    }

    /** All names, narrowest first. */
    public static List<String> names() {
        return namesUpTo(Scope.SCOPE_ADMIN);
    }
}
