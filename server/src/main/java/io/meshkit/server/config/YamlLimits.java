package io.meshkit.server.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.v1.ConfigFormat;
import io.meshkit.v1.ConfigText;
import java.util.Optional;

/** Applies the limits of config documents to the YAML files of a node. */
public final class YamlLimits {
    private YamlLimits() {}

    /** The limit on depth or expansion that the text exceeds. Syntax errors are left to the reader of the file. */
    public static Optional<String> exceeded(String name, String text) {
        try {
            ConfigValues.checkSyntax(
                    name,
                    ConfigText.newBuilder()
                            .setFormat(ConfigFormat.CONFIG_FORMAT_YAML)
                            .setContent(text)
                            .build());
            return Optional.empty();
        } catch (RegistryException e) {
            return e.code() == ErrorCode.LIMIT_EXCEEDED ? Optional.of(e.detail().getMessage()) : Optional.empty();
        }
    }
}
