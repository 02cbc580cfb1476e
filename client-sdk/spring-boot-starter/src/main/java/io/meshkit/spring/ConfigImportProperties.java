package io.meshkit.spring;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ClassUtils;

/**
 * How {@code spring.config.import=meshkit:NAME} reads config documents.
 *
 * @param enabled        Whether the documents are imported.
 * @param refresh        Whether a changed document is applied to the running application. This needs Spring Cloud.
 * @param cacheDirectory Where the last good version of each document is kept, to start from while the registry is unreachable.
 */
@ConfigurationProperties("meshkit.config")
record ConfigImportProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("true") boolean refresh,
        @Nullable Path cacheDirectory) {
    static final ConfigImportProperties DISABLED = new ConfigImportProperties(false, false, null);

    /** Returns true if the running application applies new versions. */
    boolean followsChanges() {
        return refresh && ClassUtils.isPresent(ConfigImportAutoConfiguration.SPRING_CLOUD, null);
    }
}
