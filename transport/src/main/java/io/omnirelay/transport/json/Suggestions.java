package io.omnirelay.transport.json;

import io.meshkit.api.NameSuggester;
import java.util.Collection;
import java.util.Optional;

/** Builds "Did you mean" hints for error messages about a misspelled field, parameter or enum value. */
public final class Suggestions {
    private static final int LISTED_MAX = 24;

    private Suggestions() {}

    /** Suggests the closest candidate; otherwise lists them all if they are few, or returns an empty string. */
    public static String hint(String misspelledName, Collection<String> candidates) {
        Optional<String> suggestion = closest(misspelledName, candidates);
        if (suggestion.isPresent()) {
            return "Did you mean \"" + suggestion.get() + "\"?";
        }
        return candidates.isEmpty() || candidates.size() > LISTED_MAX
                ? ""
                : "Use one of: "
                        + String.join(", ", candidates.stream().sorted().toList()) + ".";
    }

    /** Returns the candidate that was probably meant, if any is similar enough. */
    public static Optional<String> closest(String misspelledName, Collection<String> candidates) {
        return NameSuggester.closest(misspelledName, candidates);
    }
}
