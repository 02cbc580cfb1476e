package io.omnirelay.transport.json;

import io.meshkit.api.NameSuggester;
import java.util.Collection;
import java.util.Optional;

/** What somebody probably meant to type. */
public final class Suggestions {
    private static final int LISTED_MAX = 24;

    private Suggestions() {}

    /** {@code "Did you mean \"pageSize\"?"}, or all candidates if few, or an empty string. */
    public static String hint(String wrong, Collection<String> candidates) {
        Optional<String> meant = closest(wrong, candidates);
        if (meant.isPresent()) {
            return "Did you mean \"" + meant.get() + "\"?";
        }
        return candidates.isEmpty() || candidates.size() > LISTED_MAX
                ? ""
                : "Known: " + String.join(", ", candidates.stream().sorted().toList());
    }

    /** As {@link NameSuggester#closest}. */
    public static Optional<String> closest(String wrong, Collection<String> candidates) {
        return NameSuggester.closest(wrong, candidates);
    }
}
