package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.config.Binder;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigText;
import io.omnirelay.internal.config.ConfigTrees;
import io.omnirelay.internal.config.MergedDocuments;
import io.omnirelay.internal.config.YamlTags;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses a config document, and gives access to its values by path or by binding them to a class. The document is a
 * JSON object, or a text in YAML, JSON or the properties format. Immutable.
 *
 * <p>If a text contains several documents, later ones override earlier ones. Those for a cloud platform, or for a
 * Spring profile that the text does not select itself, are ignored.
 */
public final class ConfigValues {
    private final String name;
    private final @Nullable MergedDocuments documents;

    private ConfigValues(String name, @Nullable MergedDocuments documents) {
        this.name = name;
        this.documents = documents;
    }

    /** Parses the document. For an invalid text, it throws the same exceptions as {@link #checkSyntax}. */
    public static ConfigValues of(ConfigDocument config) {
        return new ConfigValues(config.getName(), ConfigTrees.parse(config));
    }

    /**
     * Checks the syntax of a text, as the registry does when it is written.
     *
     * @param name the name by which the error refers to the text
     * @throws RegistryException INVALID_REQUEST, with the line, if it has a syntax error; LIMIT_EXCEEDED if it is
     *     nested too deeply or expands too far
     */
    public static void checkSyntax(String name, ConfigText text) {
        ConfigTrees.check(name, text);
    }

    /**
     * Returns the value at a path such as {@code server.port} or {@code hosts[0]}: a scalar as it was written, without
     * quotes; null as an empty string; an object or a list as JSON. A YAML tag is kept, as in {@code !Ref name}, and so
     * is an unquoted template such as <code>{{ name }}</code>.
     *
     * @throws RegistryException PRECONDITION_FAILED if the document is plain text
     */
    public Optional<String> get(String path) {
        return Optional.ofNullable(documents().find(path)).map(YamlTags::text);
    }

    /**
     * Returns true if a part of the text that is ignored, because it applies only to a Spring profile or a cloud
     * platform, has a value at the path.
     *
     * @throws RegistryException PRECONDITION_FAILED if the document is plain text
     */
    public boolean dependsOnProfile(String path) {
        return documents().isInInactiveDocument(path);
    }

    /**
     * Binds the values to a record, or to the fields of a bean. The keys {@code max-retries}, {@code max_retries} and
     * {@code maxRetries} all set {@code maxRetries}. Keys without a field are ignored. A field without a key keeps its
     * default, which in a record is null, 0 or false, so a record should check its values in its constructor.
     *
     * @throws RegistryException INVALID_REQUEST, with the key, if a value does not fit, a scalar or a list has a YAML
     *     tag, a value is an unquoted template, or a constructor throws; PRECONDITION_FAILED if the document is plain
     *     text
     */
    public <T> T bind(Class<T> type) {
        MergedDocuments values = documents();
        try {
            return Binder.bind(values.tree(), type);
        } catch (RuntimeException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "config " + name + " does not bind to " + type.getSimpleName() + ": " + e.getMessage(),
                    "Change the document or the class " + type.getSimpleName()
                            + " so that they match. To restore an earlier version of the document, use omnirelay mesh"
                            + " config rollback NAME.",
                    e);
        }
    }

    private MergedDocuments documents() {
        if (documents == null) {
            throw RegistryException.precondition(
                    "config " + name + " is plain text, which has no keys",
                    "Read its whole text, or store it with the format yaml, json or properties.");
        }
        return documents;
    }
}
