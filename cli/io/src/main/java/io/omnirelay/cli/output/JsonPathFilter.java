package io.omnirelay.cli.output;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.jayway.jsonpath.Configuration;
import com.jayway.jsonpath.Filter;
import com.jayway.jsonpath.JsonPathException;
import com.jayway.jsonpath.Option;
import com.jayway.jsonpath.Predicate.PredicateContext;
import com.jayway.jsonpath.spi.json.GsonJsonProvider;
import com.jayway.jsonpath.spi.mapper.GsonMappingProvider;
import io.omnirelay.cli.output.JsonPathQuery.Scope;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Evaluates a filter condition {@code [?(…)]} of {@code -o jsonpath}. A test for a key and a single comparison work as
 * in kubectl. Conditions that kubectl lacks, such as those with {@code &&} or {@code =~}, are delegated to the JsonPath
 * library.
 */
final class JsonPathFilter {
    private static final Configuration GSON_CONFIGURATION = Configuration.builder()
            .jsonProvider(new GsonJsonProvider())
            .mappingProvider(new GsonMappingProvider())
            .options(Option.SUPPRESS_EXCEPTIONS)
            .build();
    private static final String NUMBER_REGEX = "-?\\d{1,40}(?:\\.\\d{1,40})?";
    /** A path such as {@code @.role}: it starts with @, $ or a dot, and ends at an unquoted space or operator. */
    private static final String PATH_REGEX = "[@$.](?:" + JsonPathQuery.QUOTED + "|[^\\s!<>=&|()'\"])*+";

    private static final String OPERAND_REGEX =
            "(" + PATH_REGEX + "|" + JsonPathQuery.QUOTED + "|" + NUMBER_REGEX + "|true|false)";
    private static final Pattern COMPARISON = Pattern.compile(OPERAND_REGEX + "\\s*([=!<>]=|[<>])\\s*" + OPERAND_REGEX);

    private record Context(Object item, Object root, Configuration configuration) implements PredicateContext {
        @Override
        public <T> T item(Class<T> type) {
            return configuration.mappingProvider().map(item, type, configuration);
        }
    }

    private final String text;
    private final BiPredicate<JsonElement, Scope> condition;

    /** @throws IllegalArgumentException if the text is malformed */
    JsonPathFilter(String text) {
        this.text = text.strip();
        try {
            this.condition = parse();
        } catch (JsonPathException | JsonParseException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException(text + " is not a condition such as @.role==\"web\"", e);
        }
    }

    private BiPredicate<JsonElement, Scope> parse() {
        if (text.matches(PATH_REGEX)) {
            JsonPathQuery path = new JsonPathQuery(text);
            return (item, scope) -> !path.matches(item, scope).isEmpty();
        }
        Matcher comparisonMatcher = COMPARISON.matcher(text);
        if (!comparisonMatcher.matches()) {
            Filter filter = Filter.parse("[?(" + text + ")]");
            return (item, scope) -> filter.apply(new Context(item, scope.root(), GSON_CONFIGURATION));
        }
        var left = parseOperand(comparisonMatcher.group(1));
        String operator = comparisonMatcher.group(2);
        var right = parseOperand(comparisonMatcher.group(3));
        return (item, scope) -> {
            List<JsonElement> leftValues = left.apply(item, scope);
            List<JsonElement> rightValues = right.apply(item, scope);
            // Count the comparisons against the query's work limit; this throws if the limit is exceeded.
            scope.work().accept((long) leftValues.size() * rightValues.size());
            return leftValues.stream()
                    .anyMatch(a -> rightValues.stream().anyMatch(b -> evaluateComparison(a, operator, b)));
        };
    }

    private static BiFunction<JsonElement, Scope, List<JsonElement>> parseOperand(String operand) {
        if (operand.matches(PATH_REGEX)) {
            return new JsonPathQuery(operand)::matches;
        }
        List<JsonElement> literal = List.of(JsonTrees.parseLenient(operand));
        return (item, scope) -> literal;
    }

    boolean accepts(JsonElement item, Scope scope) {
        try {
            return condition.test(item, scope);
        } catch (JsonPathException e) {
            throw OutputErrors.filterFailed(text, e);
        }
    }

    private static boolean evaluateComparison(JsonElement left, String operator, JsonElement right) {
        OptionalInt comparison = compare(left, right);
        if (comparison.isEmpty()) {
            return operator.equals(left.equals(right) ? "==" : "!=");
        }
        int order = comparison.getAsInt();
        // Equal values satisfy ==, <= and >=. A smaller left value satisfies !=, < and <=; a larger one !=, > and >=.
        return order == 0 ? operator.matches("[=<>]=") : operator.matches(order < 0 ? "!=|<=?" : "!=|>=?");
    }

    /** Compares two values. Returns empty for lists, objects and values of different types, which have no order. */
    private static OptionalInt compare(JsonElement left, JsonElement right) {
        if (left instanceof JsonPrimitive a && right instanceof JsonPrimitive b) {
            if ((a.isString() && b.isString()) || (a.isBoolean() && b.isBoolean())) {
                return OptionalInt.of(a.getAsString().compareTo(b.getAsString()));
            }
            if (isNumeric(a) && isNumeric(b)) {
                return OptionalInt.of(a.getAsBigDecimal().compareTo(b.getAsBigDecimal()));
            }
        }
        return OptionalInt.empty();
    }

    /** Numeric strings count too, because protobuf JSON writes 64-bit numbers, such as revisions, as strings. */
    private static boolean isNumeric(JsonPrimitive value) {
        return value.isNumber() || value.getAsString().matches(NUMBER_REGEX);
    }
}
