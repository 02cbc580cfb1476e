package io.meshkit.server.api;

import io.meshkit.api.RegistryException;
import io.meshkit.domain.access.ExternalNames;
import io.meshkit.domain.access.Subjects;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Refuses a principal or group that looks like a name from an issuer of JWTs, if this node accepts no such issuer. The
 * state machine cannot check that, because the issuers are settings of each node.
 *
 * @param configured supplies the prefixes of this node's issuers
 */
record IssuerPrefixes(Supplier<List<String>> configured) {
    private static final Pattern OF_AN_ISSUER = Pattern.compile("jwt(\\.[^:]*)?:");

    void requireKnown(String name) {
        List<String> prefixes = configured.get();
        String prefix = name.substring(0, name.indexOf(':') + 1);
        // People also leave out the first part, and write corp:admins.
        boolean isMeantForIssuer =
                OF_AN_ISSUER.matcher(prefix).matches() || prefixes.contains(ExternalNames.NAMED_ISSUER_PREFIX + prefix);
        if (isMeantForIssuer && prefixes.stream().noneMatch(name::startsWith)) {
            throw new RegistryException(Subjects.unknown(
                    GrantValidator.truncate(name) + " matches no user, because no issuer has its prefix",
                    prefixes.isEmpty()
                            ? "Configure the issuer on every node first."
                            : "Begin the name with " + String.join(" or ", prefixes) + " instead."));
        }
    }
}
