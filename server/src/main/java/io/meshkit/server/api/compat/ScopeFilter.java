package io.meshkit.server.api.compat;

import io.meshkit.v1.Leadership;

/**
 * Matches leader elections by name (their scope) for the legacy OmniRelay control API, which ignores case and
 * surrounding whitespace. The registry's names are case-sensitive, so several elections can match.
 *
 * @param name the name to match; empty matches all
 */
record ScopeFilter(String name) {
    ScopeFilter {
        name = name.strip();
    }

    boolean matches(Leadership leadership) {
        return name.isEmpty() || name.equalsIgnoreCase(leadership.getScope());
    }
}
