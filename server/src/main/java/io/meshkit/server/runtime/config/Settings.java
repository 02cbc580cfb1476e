package io.meshkit.server.runtime.config;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The list of all server settings, collected from one class per section. Each of those classes declares its settings'
 * defaults and bounds, and converts their values to typed configuration. The loader, {@code --print-config} and the
 * reference documentation all use this list.
 */
public final class Settings {
    private Settings() {}

    static final List<String> SECTIONS = List.of(
            "cluster",
            "node",
            "listen",
            "members",
            "tls",
            "access",
            "limits",
            "http3",
            "transport-policy",
            "raft",
            "leases",
            "storage",
            "watch",
            "journal",
            "log",
            "metrics",
            "tracing",
            "admission",
            "denials",
            "authentication",
            "bootstrap",
            "replication",
            "xds",
            "dns",
            "probes",
            "chaos");

    public static final List<Setting> ALL = Stream.of(
                    NodeSettings.ALL,
                    LimitsSettings.ALL,
                    PolicySettings.ALL,
                    RaftSettings.ALL,
                    LeasesSettings.ALL,
                    StorageSettings.ALL,
                    JournalSettings.ALL,
                    LogSettings.ALL,
                    TracingSettings.ALL,
                    AdmissionSettings.ALL,
                    DenialSettings.ALL,
                    AuthenticationSettings.ALL,
                    BootstrapSettings.ALL,
                    ReplicationSettings.ALL,
                    DiscoverySettings.ALL,
                    ProbeSettings.ALL)
            .flatMap(List::stream)
            .toList();

    /** Returns the setting for a key, which may contain list indexes, or null if there is none. */
    static @Nullable Setting find(String key) {
        String keyTemplate = ConfigLoader.withoutIndexes(key);
        for (Setting setting : ALL) {
            if (setting.key().equals(keyTemplate)) {
                return setting;
            }
        }
        return null;
    }
}
