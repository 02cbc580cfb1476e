package io.omnirelay.internal.config;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The merged values of a YAML or properties text that may contain several documents (separated by {@code ---}). As in
 * Spring Boot, documents for inactive profiles are ignored, a later value overrides an earlier one even if its key is
 * spelled or nested differently, and a later list replaces the whole earlier list.
 */
public record MergedDocuments(JsonElement tree, List<JsonElement> inactiveDocuments, boolean hasOverrides) {
    private static final Pattern INDEX = Pattern.compile("\\[\\d*]");

    /** Wraps the tree of a format that has only one document and no profile conditions. */
    static MergedDocuments single(JsonElement tree) {
        return new MergedDocuments(tree, List.of(), false);
    }

    /** Merges the documents. They are modified, and become part of the result. */
    static MergedDocuments merge(List<JsonElement> parsedDocuments) {
        List<JsonElement> documents = parsedDocuments.stream()
                .filter(document -> !document.isJsonNull())
                .toList();
        SpringActivation activation = new SpringActivation(documents);
        List<JsonElement> activeDocuments = new ArrayList<>();
        List<JsonElement> inactiveDocuments = new ArrayList<>();
        documents.forEach(
                document -> (activation.isActive(document) ? activeDocuments : inactiveDocuments).add(document));
        if (activeDocuments.size() == 1) {
            return new MergedDocuments(activeDocuments.getFirst(), inactiveDocuments, false);
        }
        activeDocuments.replaceAll(
                document -> YamlTags.untagged(document) instanceof JsonObject plain ? plain : document);
        // Remove from each document the paths that a later one sets. Also remove the legacy spring.profiles condition,
        // whose value would overwrite the object that contains spring.profiles.active.
        Set<String> overriddenPaths = new HashSet<>(Set.of(SpringActivation.OLD_ON_PROFILE));
        for (int i = activeDocuments.size() - 1; i >= 0; i--) {
            removeAll(activeDocuments.get(i), "", overriddenPaths);
            overriddenPaths.addAll(flatten(activeDocuments.get(i)).keySet());
        }
        JsonElement merged = new JsonObject();
        for (JsonElement document : activeDocuments) {
            merged = overlay(merged, document);
        }
        return new MergedDocuments(merged, inactiveDocuments, true);
    }

    /** Returns the value at the path, or null if there is none. */
    public @Nullable JsonElement find(String path) {
        JsonElement exactMatch = KeyPaths.find(tree, path, UnaryOperator.identity());
        // A later document may have overridden the key in another spelling.
        return exactMatch == null && hasOverrides ? findRelaxed(tree, path) : exactMatch;
    }

    public boolean isInInactiveDocument(String path) {
        return inactiveDocuments.stream().anyMatch(document -> findRelaxed(document, path) != null);
    }

    private static @Nullable JsonElement findRelaxed(JsonElement tree, String path) {
        return KeyPaths.find(tree, normalizeKey(path), MergedDocuments::normalizeKey);
    }

    /** Normalizes a key as Spring Boot's relaxed binding does, which ignores case, dashes and underscores. */
    static String normalizeKey(String key) {
        return key.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** Returns a document's scalars and lists by normalized path. A key such as {@code a[0]} belongs to its list. */
    static Map<String, List<JsonElement>> flatten(JsonElement document) {
        Map<String, List<JsonElement>> settings = new HashMap<>();
        collect(document, "", settings);
        return settings;
    }

    private static void collect(JsonElement value, String path, Map<String, List<JsonElement>> settings) {
        if (KeyPaths.isMapping(value)) {
            value.getAsJsonObject().asMap().forEach((key, member) -> collect(member, childPath(path, key), settings));
        } else {
            settings.computeIfAbsent(truncateAtIndex(path), unusedKey -> new ArrayList<>())
                    .add(value);
        }
    }

    /** Removes the values at the given normalized paths. A mapping at such a path is removed only once it is empty. */
    private static void removeAll(JsonElement value, String path, Set<String> settings) {
        if (KeyPaths.isMapping(value)) {
            Map<String, JsonElement> members = value.getAsJsonObject().asMap();
            members.forEach((key, member) -> removeAll(member, childPath(path, key), settings));
            members.entrySet()
                    .removeIf(member -> settings.contains(truncateAtIndex(childPath(path, member.getKey())))
                            && (!KeyPaths.isMapping(member.getValue())
                                    || member.getValue().getAsJsonObject().size() == 0));
        }
    }

    private static String childPath(String path, String key) {
        return path + (path.isEmpty() || key.startsWith("[") ? "" : ".") + normalizeKey(key);
    }

    private static String truncateAtIndex(String path) {
        Matcher index = INDEX.matcher(path);
        return index.find() ? path.substring(0, index.start()) : path;
    }

    private static JsonElement overlay(@Nullable JsonElement base, JsonElement override) {
        if (!(base instanceof JsonObject object) || !KeyPaths.isMapping(object)) {
            return override;
        }
        if (!KeyPaths.isMapping(override)) {
            // A null value, such as a YAML key whose members are all commented out, keeps the earlier object.
            return override.isJsonNull() ? object : override;
        }
        override.getAsJsonObject().asMap().forEach((key, value) -> object.add(key, overlay(object.get(key), value)));
        return object;
    }
}
