package io.meshkit.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Rejects an imported config document whose {@code ${…}} placeholders would expand to too much text or nest too deeply,
 * because Spring resolves them without a limit. It estimates the expansion without performing it, and follows only
 * references within the same document. Not thread-safe.
 */
final class PlaceholderLimits {
    private static final int DEPTH_MAX = 64;
    private static final long CHARS_MAX = 16 << 20;
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]*+)");

    /** All values of each key, because any section of the document may be the active one. */
    private final Map<String, List<String>> valuesByKey = new HashMap<>();

    private final Map<String, Expansion> expansions = new HashMap<>();

    private record Expansion(long chars, int depth) {}

    private PlaceholderLimits() {}

    /**
     * Checks the property sources of one document.
     *
     * @throws IllegalArgumentException if the placeholders are nested too deeply, or expand too far
     */
    static void check(List<PropertySource<?>> sections) {
        PlaceholderLimits limits = new PlaceholderLimits();
        for (PropertySource<?> section : sections) {
            ((MapPropertySource) section)
                    .getSource()
                    .forEach((key, value) -> limits.valuesByKey
                            .computeIfAbsent(key, unusedKey -> new ArrayList<>(1))
                            .add(String.valueOf(value)));
        }
        long chars = 0;
        for (String key : limits.valuesByKey.keySet()) {
            chars += limits.expansion(key, 0).chars();
            require(chars <= CHARS_MAX, key, "expand to more than " + CHARS_MAX + " characters");
        }
    }

    private Expansion expansion(String key, int depth) {
        Expansion cachedExpansion = expansions.get(key);
        if (cachedExpansion != null || !valuesByKey.containsKey(key)) {
            return cachedExpansion == null ? new Expansion(0, 0) : cachedExpansion;
        }
        require(depth <= DEPTH_MAX, key, "are nested more than " + DEPTH_MAX + " levels deep");
        // This entry stops the recursion at a circular reference, which Spring itself reports if it is used.
        expansions.put(key, new Expansion(0, 0));
        long charsMax = 0;
        int nestingDepth = 0;
        for (String text : valuesByKey.get(key)) {
            long chars = text.length();
            nestingDepth = Math.max(nestingDepth, nesting(text));
            for (Matcher reference = REFERENCE.matcher(text); reference.find(); ) {
                Expansion referencedExpansion = expansion(reference.group(1), depth + 1);
                chars += referencedExpansion.chars();
                nestingDepth = Math.max(nestingDepth, referencedExpansion.depth() + 1);
            }
            charsMax = Math.max(charsMax, chars);
        }
        require(nestingDepth <= DEPTH_MAX, key, "are nested more than " + DEPTH_MAX + " levels deep");
        require(charsMax <= CHARS_MAX, key, "expand to more than " + CHARS_MAX + " characters");
        Expansion expansion = new Expansion(charsMax, nestingDepth);
        expansions.put(key, expansion);
        return expansion;
    }

    /** Returns how deeply placeholders are nested in one text, as in a default that is itself a placeholder. */
    private static int nesting(String text) {
        int openBraces = 0;
        int maxDepth = 0;
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '{' && (openBraces > 0 || (i > 0 && text.charAt(i - 1) == '$'))) {
                maxDepth = Math.max(maxDepth, ++openBraces);
            } else if (text.charAt(i) == '}' && openBraces > 0) {
                openBraces--;
            }
        }
        return maxDepth;
    }

    private static void require(boolean condition, String key, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(
                    "the placeholders " + problem + " at the key " + key.substring(0, Math.min(key.length(), 128))
                            + ". Replace some placeholders with literal values.");
        }
    }
}
