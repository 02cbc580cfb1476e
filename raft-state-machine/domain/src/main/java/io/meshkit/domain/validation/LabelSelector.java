package io.meshkit.domain.validation;

import io.meshkit.v1.ErrorDetail;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A Kubernetes-style label selector, which filters records. Its conditions are {@code key=value}, {@code key!=value},
 * {@code key}, {@code !key}, {@code key in (a,b)}, {@code key notin (a,b)}, joined by commas; all must be met.
 *
 * <p>{@code !=} and {@code notin} also match records without the key. {@code ==} means {@code =}. Spaces around keys
 * and values are ignored; a value that contains a comma or a parenthesis cannot be written. Immutable.
 */
public final class LabelSelector {
    /** Matches everything. */
    public static final LabelSelector ALL = new LabelSelector(List.of());

    private final List<Term> terms;

    private LabelSelector(List<Term> terms) {
        this.terms = terms;
    }

    /**
     * One condition.
     *
     * @param anyOf the values; empty accepts any value
     * @param mustMatch whether the record must have such a label (true) or must not have one (false)
     */
    private record Term(String key, TreeSet<String> anyOf, boolean mustMatch) {
        boolean matches(Map<String, String> labels) {
            String value = labels.get(key);
            boolean hasLabel = value != null && (anyOf.isEmpty() || anyOf.contains(value));
            return hasLabel == mustMatch;
        }
    }

    /** Parses the selector; errors are added to the check. */
    public static LabelSelector parse(String field, String text, Check check) {
        if (text.isBlank()) {
            return ALL;
        }
        check.text(field, text, DomainLimits.LABEL_SELECTOR_BYTES_MAX);
        List<Term> terms = new ArrayList<>();
        for (String part : split(text)) {
            if (!check.isClean()) {
                return ALL;
            }
            terms.add(parseTerm(field, part.strip(), check));
        }
        return new LabelSelector(List.copyOf(terms));
    }

    /** Parses a selector that has been checked before. */
    public static LabelSelector parseValidated(String text) {
        return parse("labelSelector", text, new Check());
    }

    public boolean matches(Map<String, String> labels) {
        for (Term term : terms) {
            if (!term.matches(labels)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the labels that every matching record must have. */
    public SortedMap<String, String> requiredLabels() {
        SortedMap<String, String> labels = new TreeMap<>();
        for (Term term : terms) {
            if (term.mustMatch() && term.anyOf().size() == 1) {
                labels.put(term.key(), term.anyOf().first());
            }
        }
        return labels;
    }

    private static Term parseTerm(String field, String text, Check check) {
        if (text.startsWith("!")) {
            return new Term(parseKey(field, text, text.substring(1), check), new TreeSet<>(), false);
        }
        if (text.endsWith(")")) {
            return parseSetTerm(field, text, check);
        }
        int equalsIndex = text.indexOf('=');
        if (equalsIndex < 0) {
            return new Term(parseKey(field, text, text, check), new TreeSet<>(), true);
        }
        boolean negated = equalsIndex > 0 && text.charAt(equalsIndex - 1) == '!';
        boolean isDoubleEquals = !negated && text.startsWith("==", equalsIndex);
        TreeSet<String> values = new TreeSet<>();
        values.add(parseValue(field, text, text.substring(equalsIndex + (isDoubleEquals ? 2 : 1)), check));
        return new Term(
                parseKey(field, text, text.substring(0, negated ? equalsIndex - 1 : equalsIndex), check),
                values,
                !negated);
    }

    /** Parses {@code key in (a,b)} or {@code key notin (a,b)}. */
    private static Term parseSetTerm(String field, String text, Check check) {
        int parenIndex = text.indexOf('(');
        String[] words = parenIndex < 0
                ? new String[0]
                : text.substring(0, parenIndex).strip().split("\\s+", -1);
        boolean isSet = words.length == 2 && (words[1].equals("in") || words[1].equals("notin"));
        check.that(isSet, () -> invalidSelectorTerm(field, text));
        if (!isSet) {
            return new Term("", new TreeSet<>(), true);
        }
        String list = text.substring(parenIndex + 1, text.length() - 1);
        check.that(
                !list.isBlank(),
                () -> Errors.invalid(
                        field,
                        "the label selector term " + Check.quote(text) + " has no values",
                        "List at least one value in the parentheses."));
        TreeSet<String> values = new TreeSet<>();
        for (String value : list.split(",", -1)) {
            values.add(parseValue(field, text, value, check));
        }
        return new Term(parseKey(field, text, words[0], check), values, words[1].equals("in"));
    }

    private static String parseKey(String field, String term, String text, Check check) {
        String key = text.strip();
        Check keyCheck = new Check().labelKey(field, key);
        check.that(keyCheck.isClean(), () -> invalidSelectorTerm(field, term));
        return key;
    }

    private static String parseValue(String field, String term, String text, Check check) {
        String value = text.strip();
        boolean hasNoParentheses = value.indexOf('(') < 0 && value.indexOf(')') < 0;
        check.that(hasNoParentheses, () -> invalidSelectorTerm(field, term));
        return value;
    }

    /** Splits at commas outside parentheses. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        int depth = 0;
        for (int i = 0; i < text.length(); i++) {
            switch (text.charAt(i)) {
                case '(' -> depth++;
                case ')' -> depth--;
                case ',' -> {
                    if (depth == 0) {
                        parts.add(text.substring(start, i));
                        start = i + 1;
                    }
                }
                default -> {}
            }
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static ErrorDetail invalidSelectorTerm(String field, String text) {
        return Errors.invalid(
                field,
                "invalid label selector term " + Check.quote(text),
                "Use key=value, key!=value, key, !key, key in (a,b) or key notin (a,b), and separate terms with"
                        + " commas.");
    }
}
