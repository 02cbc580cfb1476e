package io.meshkit.server.config;

import static io.meshkit.server.config.Setting.toggle;

import java.util.List;

/**
 * Declares the {@code metrics.*} settings of the {@code /metrics} endpoint. Each has a key, a default and a help text.
 */
final class MetricsSettings {
    private MetricsSettings() {}

    static final List<Setting> ALL = List.of(toggle(
            "metrics.former-names",
            true,
            "Also exports metrics under their former names, for dashboards written for release 1657bbb. A later release"
                    + " will turn this off by default."));
}
