package io.omnirelay.agent.consul.filter;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses an expression of Consul's {@code filter} parameter into a test of JSON objects. */
public final class FilterParser {
    /** In a schema, the only key of an object that is a map. */
    public static final String ANY_KEY = "*";

    private static final int DEPTH_MAX = 32;
    private static final Pattern TOKEN =
            Pattern.compile("\\s*(\"[^\"]*\"|`[^`]*`|[=!]=|[()\\[\\].]|-?\\d+(?:\\.\\d+)?|[A-Za-z][\\w/]*)\\s*");

    private final Deque<String> tokens = new ArrayDeque<>();
    private final JsonObject schema;
    private int depth;

    private FilterParser(String text, JsonObject schema) {
        this.schema = schema;
        Matcher token = TOKEN.matcher(text);
        for (int start = 0; start < text.length(); start = token.end()) {
            if (!token.region(start, text.length()).lookingAt()) {
                throw new IllegalArgumentException("unexpected text at position " + (start + 1));
            }
            tokens.add(token.group(1));
        }
    }

    /**
     * Parses an expression.
     *
     * @param schema has each field that can be selected, with the value that it has when an object omits it; a list has
     *     one element
     * @throws IllegalArgumentException with the reason; the test throws it if a regular expression takes too long
     */
    public static Predicate<JsonObject> parse(String text, JsonObject schema) {
        FilterParser parser = new FilterParser(text, schema);
        Predicate<JsonObject> filter = parser.disjunction();
        if (!parser.tokens.isEmpty()) {
            throw parser.expected("'and' or 'or'");
        }
        return filter;
    }

    private Predicate<JsonObject> disjunction() {
        Predicate<JsonObject> filter = conjunction();
        while (accept("or")) {
            filter = filter.or(conjunction());
        }
        return filter;
    }

    private Predicate<JsonObject> conjunction() {
        Predicate<JsonObject> filter = term();
        while (accept("and")) {
            filter = filter.and(term());
        }
        return filter;
    }

    private Predicate<JsonObject> term() {
        if (++depth > DEPTH_MAX) {
            throw new IllegalArgumentException("the expression is nested more than " + DEPTH_MAX + " levels deep");
        }
        Predicate<JsonObject> filter;
        if (accept("not")) {
            filter = term().negate();
        } else if (accept("(")) {
            filter = disjunction();
            require(")");
        } else {
            filter = comparison();
        }
        depth--;
        return filter;
    }

    private Predicate<JsonObject> comparison() {
        List<String> left = operand();
        if (accept("is")) {
            boolean isNegated = accept("not");
            require("empty");
            return new FieldSelector(left, schema, isNegated).isEmpty();
        }
        boolean isUnequal = accept("!=");
        if (isUnequal || accept("==")) {
            return new FieldSelector(left, schema, isUnequal).isEqualTo(value());
        }
        boolean isNegated = accept("not");
        if (accept("in")) {
            return new FieldSelector(operand(), schema, isNegated).contains(String.join(".", left));
        }
        if (accept("contains")) {
            return new FieldSelector(left, schema, isNegated).contains(value());
        }
        if (accept("matches")) {
            return new FieldSelector(left, schema, isNegated).matches(value());
        }
        throw expected("==, !=, in, contains, matches or is empty");
    }

    /** A value without quotes has the form of a selector, and stands for its own text. */
    private String value() {
        return String.join(".", operand());
    }

    private List<String> operand() {
        List<String> parts = new ArrayList<>(List.of(word()));
        while (true) {
            if (accept(".")) {
                parts.add(word());
            } else if (accept("[")) {
                parts.add(word());
                require("]");
            } else {
                return parts;
            }
        }
    }

    private String word() {
        if (tokens.isEmpty() || !tokens.getFirst().matches("(?s)[\\w\"`-].*")) {
            throw expected("a selector or a value");
        }
        String word = tokens.removeFirst();
        try {
            return switch (word.charAt(0)) {
                case '`' -> word.substring(1, word.length() - 1);
                case '"' -> JsonTrees.parse(word).getAsString();
                default -> word;
            };
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(word + " has an unknown escape; put the text in backticks", e);
        }
    }

    private boolean accept(String token) {
        return token.equals(tokens.peekFirst()) && tokens.remove(token);
    }

    private void require(String token) {
        if (!accept(token)) {
            throw expected("'" + token + "'");
        }
    }

    private IllegalArgumentException expected(String what) {
        return new IllegalArgumentException(
                "expected " + what + ", but found " + (tokens.isEmpty() ? "the end" : tokens.getFirst()));
    }
}
