package io.omnirelay.agent.consul.filter;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the comparisons of one field, such as {@code Service.Meta.version}. If the path leads through a list, one
 * matching element suffices, also for a negated operator: {@code Checks.Status != passing} finds any failing check.
 */
final class FieldSelector {
    /** Syntax that Java accepts with another meaning than Go. */
    private static final Pattern AMBIGUOUS_REGEX = Pattern.compile("\\[:\\^?[a-z]+:]|\\[[^\\]]*&&|\\(\\?[a-z]*U");

    private final List<String> path;
    private final JsonObject schema;
    private final boolean isNegated;
    private final JsonElement type;

    FieldSelector(List<String> path, JsonObject schema, boolean isNegated) {
        this.path = path;
        this.schema = schema;
        this.isNegated = isNegated;
        JsonElement field = schema;
        for (String name : path) {
            JsonElement parent = field instanceof JsonArray list ? list.get(0) : field;
            field = parent instanceof JsonObject object
                    ? object.get(isMap(object) ? FilterParser.ANY_KEY : name)
                    : null;
            if (field == null) {
                throw new IllegalArgumentException("the selector " + String.join(".", path) + " is not supported");
            }
        }
        type = field;
    }

    Predicate<JsonObject> isEqualTo(String text) {
        require(type.isJsonPrimitive(), "a comparison with a value");
        JsonPrimitive expected = convert(text);
        return any(expected::equals);
    }

    private JsonPrimitive convert(String text) {
        if (type.getAsJsonPrimitive().isBoolean()) {
            require(text.matches("(?i)[01tf]|true|false"), "the value " + text);
            return new JsonPrimitive(text.matches("(?i)[1t]|true"));
        }
        require(isText(type) || text.matches("0|-?[1-9]\\d{0,17}"), "the value " + text);
        return isText(type) ? new JsonPrimitive(text) : new JsonPrimitive(Long.parseLong(text));
    }

    Predicate<JsonObject> contains(String text) {
        require(
                isText(type instanceof JsonArray list ? list.get(0) : type) || isMap(type),
                "the operators 'in' and 'contains'");
        return any(value -> switch (value) {
            case JsonArray list -> list.contains(new JsonPrimitive(text));
            case JsonObject map -> map.has(text);
            default -> isText(value) && value.getAsString().contains(text);
        });
    }

    Predicate<JsonObject> isEmpty() {
        require(isText(type) || type.isJsonArray() || isMap(type), "the operator 'is empty'");
        return any(value -> switch (value) {
            case JsonArray list -> list.isEmpty();
            case JsonObject map -> map.isEmpty();
            default -> value.isJsonNull() || value.getAsString().isEmpty();
        });
    }

    Predicate<JsonObject> matches(String regex) {
        require(isText(type) && !AMBIGUOUS_REGEX.matcher(regex).find(), "the regular expression " + regex);
        Pattern pattern = Pattern.compile(regex);
        return any(value -> {
            try {
                return isText(value)
                        && pattern.matcher(new LimitedText(value.getAsString())).find();
            } catch (StackOverflowError e) {
                throw new IllegalArgumentException("the regular expression repeats a group too often; simplify it", e);
            }
        });
    }

    private Predicate<JsonObject> any(Predicate<JsonElement> test) {
        return root -> select(root, schema, path).anyMatch(value -> test.test(value) != isNegated);
    }

    /** Returns the values at the path. A key that a map lacks has the value null. */
    private static Stream<JsonElement> select(JsonElement value, JsonElement type, List<String> path) {
        if (path.isEmpty()) {
            return Stream.of(value);
        }
        if (value instanceof JsonArray list) {
            return list.asList().stream()
                    .flatMap(element -> select(element, type.getAsJsonArray().get(0), path));
        }
        JsonElement fieldType =
                isMap(type) ? JsonNull.INSTANCE : type.getAsJsonObject().get(path.getFirst());
        return select(
                value.getAsJsonObject().asMap().getOrDefault(path.getFirst(), fieldType),
                fieldType,
                path.subList(1, path.size()));
    }

    private static boolean isText(JsonElement value) {
        return value instanceof JsonPrimitive primitive && primitive.isString();
    }

    private static boolean isMap(JsonElement type) {
        return type instanceof JsonObject object && object.has(FilterParser.ANY_KEY);
    }

    private void require(boolean condition, String operation) {
        if (!condition) {
            throw new IllegalArgumentException(String.join(".", path) + " does not support " + operation);
        }
    }

    /** Ends a match that reads too much. Unlike Go's regular expressions, Java's can take exponential time. */
    private static final class LimitedText implements CharSequence {
        private static final int READS_MAX = 1_000_000;

        private final String text;
        private int reads;

        LimitedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > READS_MAX) {
                throw new IllegalArgumentException("the regular expression takes too long to evaluate; simplify it");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
