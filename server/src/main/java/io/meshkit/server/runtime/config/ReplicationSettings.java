package io.meshkit.server.runtime.config;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares the {@code replication.*} settings, the TLS files with which a node connects to other regions for
 * cross-region replication. Either all of them are set, or none.
 */
final class ReplicationSettings {
    private static final String CERTIFICATE = "replication.certificate";
    private static final String KEY = "replication.key";
    private static final String CA = "replication.ca";

    private ReplicationSettings() {}

    static final List<Setting> ALL = List.of(
            Setting.path(
                    CERTIFICATE,
                    "",
                    "PEM of the client certificate with which this node calls other regions; its SPIFFE id is the same"
                            + " on all nodes of a region. Read again for each connection. Empty: the node cannot"
                            + " replicate."),
            Setting.path(KEY, "", "The certificate's unencrypted private key, as PEM.")
                    .hazard("anyone with this key can read the other regions, and force their primary to step down"),
            Setting.path(CA, "", "PEM file of the CAs that verify the server certificates of the other regions."));

    /** Returns the TLS files, or null unless all are set. Adds a problem if only some are. */
    static ServerConfig.@Nullable Tls of(ResolvedSettings values, List<String> problems) {
        List<String> missing = Stream.of(CERTIFICATE, KEY, CA)
                .filter(key -> values.text(key).isEmpty())
                .toList();
        if (missing.isEmpty()) {
            return new ServerConfig.Tls(values.path(CERTIFICATE), values.path(KEY), values.path(CA));
        }
        if (missing.size() < ALL.size()) {
            problems.add(String.join(" and ", missing) + ": missing; set all replication settings, or none");
        }
        return null;
    }
}
