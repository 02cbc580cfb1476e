package io.meshkit.server.quorum.certificates;

import io.meshkit.api.RegistryException;
import java.util.Optional;

/**
 * Builds and parses the SPIFFE ids ({@code spiffe://<trust domain>/<path>}) in the certificates that the registry
 * issues. Requests may give only the path. A member of the quorum has the path {@code node/<id>}.
 */
final class SpiffePaths {
    private static final String SCHEME = "spiffe://";
    private static final String NODE = "node/";

    private SpiffePaths() {}

    /**
     * Expands a path to a full SPIFFE id.
     *
     * @throws RegistryException INVALID_REQUEST if the id belongs to another trust domain
     */
    static String expand(String trustDomain, String spiffeId) {
        if (!spiffeId.startsWith(SCHEME)) {
            return spiffeId.isEmpty() ? "" : SCHEME + trustDomain + "/" + spiffeId;
        }
        if (!spiffeId.startsWith(SCHEME + trustDomain + "/")) {
            throw RegistryException.invalidField(
                    "spiffeId",
                    "the SPIFFE id belongs to another trust domain",
                    "Use an id that starts with spiffe://" + trustDomain + "/, or specify only the path.");
        }
        return spiffeId;
    }

    /** Returns the trust domain of a full SPIFFE id. */
    static String trustDomain(String spiffeId) {
        int end = spiffeId.indexOf('/', SCHEME.length());
        return spiffeId.substring(SCHEME.length(), end < 0 ? spiffeId.length() : end);
    }

    static String memberPath(String node) {
        return NODE + node;
    }

    /** Returns the node id in a member's SPIFFE id, or empty if the id is not a member's. */
    static Optional<String> memberOf(String trustDomain, String spiffeId) {
        String prefix = SCHEME + trustDomain + "/" + NODE;
        return spiffeId.startsWith(prefix) ? Optional.of(spiffeId.substring(prefix.length())) : Optional.empty();
    }
}
