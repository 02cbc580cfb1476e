package io.meshkit.server.runtime.config;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares the {@code replication.*} settings, the TLS files with which a node connects to other regions for
 * cross-region replication. Either all of them are set, or none.
 */
public final class ReplicationSettings {

    static final Section ALL = new Section();

    public static final Setting<Path> CERTIFICATE = ALL.path("replication.certificate", "")
            .means("PEM of the client certificate with which this node calls other regions; its SPIFFE id is the same"
                    + " on all nodes of a region. Read again for each connection. Empty: the node cannot replicate.");
    public static final Setting<Path> KEY = ALL.path("replication.key", "")
            .means("The certificate's unencrypted private key, as PEM.")
            .hazard("anyone with this key can read the other regions, and force their primary to step down");
    public static final Setting<Path> CA = ALL.path("replication.ca", "")
            .means("PEM file of the CAs that verify the server certificates of the other regions.");

    private ReplicationSettings() {}

    /** Returns the TLS files, or null unless all are set. Adds a problem if only some are. */
    static ServerConfig.@Nullable Tls of(ResolvedSettings values, List<String> problems) {
        List<String> missing = Stream.of(CERTIFICATE, KEY, CA)
                .filter(file -> values.getOrNull(file) == null)
                .map(Setting::key)
                .toList();
        if (missing.isEmpty()) {
            return new ServerConfig.Tls(values.get(CERTIFICATE), values.get(KEY), values.get(CA));
        }
        if (missing.size() < ALL.settings().size()) {
            problems.add(String.join(" and ", missing) + ": missing; set all replication settings, or none");
        }
        return null;
    }
}
