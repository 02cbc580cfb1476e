package io.meshkit.server.runtime.config;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The list of all server settings, collected from one class per section. The loader, {@code --print-config} and the
 * reference documentation all use this list.
 */
public final class Settings {
    private Settings() {}

    public static final List<Setting<?>> ALL = Stream.of(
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
            .flatMap(section -> section.settings().stream())
            .toList();

    /** The first parts of the keys. A variable that begins with a former one is reported too. */
    static final List<String> SECTIONS = Stream.concat(
                    ALL.stream().map(setting -> setting.key().split("[.\\[]", 2)[0]), Stream.of("metrics"))
            .distinct()
            .toList();

    /** Returns the setting for a key, which may contain list indexes, or null if there is none. */
    static @Nullable Setting<?> find(String key) {
        String keyTemplate = ConfigLoader.withoutIndexes(key);
        for (Setting<?> setting : ALL) {
            if (setting.key().equals(keyTemplate)) {
                return setting;
            }
        }
        return null;
    }
}
