package io.omnirelay.cli.output;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Parses and evaluates one JSONPath expression of {@code -o jsonpath}, such as {@code .peers[*].id}. The path is a list
 * of steps, each of which maps the current values to new ones. The JsonPath library is not used, because it differs
 * from kubectl for slices, unions and comparisons.
 */
final class JsonPathQuery {
    /** A regular expression for a string in double or single quotes, with backslash escapes. */
    static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)*+'";

    private static final int CHARS_MAX = 1024;
    /** Matches one step: recursive descent (..), a dot before a bracket, .key, [?(filter)] or [union]. */
    private static final Pattern STEP = Pattern.compile("(?<descent>\\.(?=\\.[^.]))|\\.(?=\\[)"
            + "|\\.(?<key>(?:\\\\.|[^\\s.,\\[\\]()\\\\'\"])++)"
            + "|\\[\\s*\\?\\s*\\((?<filter>(?:" + QUOTED + "|(?!\\)\\s*])[^'\"])++)\\)\\s*]"
            + "|\\[(?<union>(?:" + QUOTED + "|[^\\]'\"])++)]");
    /** Matches one member of a union: a quoted key, *, a slice from:to:step, or an index. */
    private static final Pattern SELECTOR = Pattern.compile("\\s*(?:(?<key>" + QUOTED + ")|(?<all>\\*)"
            + "|(?<from>-?\\d{1,9})?:(?<to>-?\\d{1,9})?(?::(?<step>-?\\d{1,9})?)?|(?<index>-?\\d{1,9}))"
            + "\\s*(?:,(?!$)|$)");

    /**
     * The context of an evaluation.
     *
     * @param root the whole value that the template is applied to
     * @param work receives the number of values that each step produces, and throws to enforce a limit
     */
    record Scope(JsonElement root, LongConsumer work) {}

    private interface Selector {
        List<JsonElement> select(JsonElement value, Scope scope);
    }

    /** Each step is a union of selectors. */
    private final List<List<Selector>> steps = new ArrayList<>();

    private final String expression;

    /** @throws IllegalArgumentException if the expression is malformed */
    JsonPathQuery(String expression) {
        this.expression = expression;
        if (expression.length() > CHARS_MAX) {
            throw new IllegalArgumentException("a path may have at most " + CHARS_MAX + " characters");
        }
        if (!expression.matches("(?s)[$@.\\[].*")) {
            throw new IllegalArgumentException("{" + expression + "} is not a path; a path must begin with a dot");
        }
        String path = expression.replaceFirst("^[$@]", "").replaceFirst("^\\.$", "");
        Matcher step = STEP.matcher(path);
        for (int offset = 0; offset < path.length(); offset = step.end()) {
            if (!step.region(offset, path.length()).lookingAt()) {
                throw invalid(path.substring(offset));
            }
            if (!step.group().equals(".") || step.group("descent") != null) {
                steps.add(parseStep(step));
            }
        }
    }

    private IllegalArgumentException invalid(String part) {
        return new IllegalArgumentException(expression + " is not a valid path at " + part);
    }

    private List<Selector> parseStep(Matcher step) {
        String key = step.group("key");
        if (step.group("descent") != null) {
            return List.of((value, scope) -> withDescendants(value, new ArrayList<>()));
        }
        if (key != null) {
            String name = key.replace("\\", "");
            return List.of((value, scope) -> key.equals("*") ? children(value) : member(value, name));
        }
        if (step.group("filter") != null) {
            JsonPathFilter filter = new JsonPathFilter(step.group("filter"));
            return List.of((value, scope) -> (value.isJsonArray() ? children(value) : List.of(value))
                    .stream().filter(item -> filter.accepts(item, scope)).toList());
        }
        String union = step.group("union");
        List<Selector> selectors = new ArrayList<>();
        Matcher selector = SELECTOR.matcher(union);
        for (int offset = 0; offset < union.length(); offset = selector.end()) {
            if (!selector.region(offset, union.length()).lookingAt()) {
                throw invalid(step.group());
            }
            selectors.add(parseSelector(selector));
        }
        return selectors;
    }

    private Selector parseSelector(Matcher parts) {
        String quoted = parts.group("key");
        if (quoted != null) {
            return (value, scope) -> quotedMember(value, quoted.substring(1, quoted.length() - 1));
        }
        if (parts.group("all") != null) {
            return (value, scope) -> children(value);
        }
        if (parts.group("index") != null) {
            int index = intGroup(parts, "index", 0);
            return (value, scope) -> item(value, index);
        }
        int from = intGroup(parts, "from", 0);
        int to = intGroup(parts, "to", Integer.MAX_VALUE);
        int step = intGroup(parts, "step", 1);
        if (step <= 0) {
            throw new IllegalArgumentException(expression + " has a slice whose step is not positive");
        }
        return (value, scope) -> value instanceof JsonArray items
                ? IntStream.iterate(clampIndex(items, from), i -> i < clampIndex(items, to), i -> i + step)
                        .mapToObj(items::get)
                        .toList()
                : List.of();
    }

    private static int intGroup(Matcher parts, String group, int defaultValue) {
        return parts.group(group) == null ? defaultValue : Integer.parseInt(parts.group(group));
    }

    private static int clampIndex(JsonArray items, int index) {
        return Math.clamp(index < 0 ? index + items.size() : index, 0, items.size());
    }

    /** Returns the item at an index. Unlike in kubectl, an index out of range gives an empty result, not an error. */
    private static List<JsonElement> item(JsonElement value, int index) {
        return value instanceof JsonArray items && index < items.size() && index >= -items.size()
                ? List.of(items.get(clampIndex(items, index)))
                : List.of();
    }

    private static List<JsonElement> member(JsonElement value, String name) {
        return value instanceof JsonObject object && object.has(name) ? List.of(object.get(name)) : List.of();
    }

    /** Looks up {@code ['a.b']}: first as one literal key, and then, as kubectl does, as keys separated by dots. */
    private static List<JsonElement> quotedMember(JsonElement value, String name) {
        List<JsonElement> literalMatch = member(value, name.replace("\\", ""));
        if (!literalMatch.isEmpty()) {
            return literalMatch;
        }
        List<JsonElement> results = List.of(value);
        for (String key : name.split("(?<!\\\\)\\.", -1)) {
            results = results.isEmpty() ? results : member(results.getFirst(), key.replace("\\", ""));
        }
        return results;
    }

    private static List<JsonElement> children(JsonElement value) {
        return switch (value) {
            case JsonArray items -> items.asList();
            case JsonObject object -> List.copyOf(object.asMap().values());
            default -> List.of();
        };
    }

    private static List<JsonElement> withDescendants(JsonElement value, List<JsonElement> results) {
        results.add(value);
        children(value).stream()
                .filter(child -> child.isJsonArray() || child.isJsonObject())
                .forEach(child -> withDescendants(child, results));
        return results;
    }

    /** Evaluates the path on the current value. A path that begins with {@code $} is tried on the root first. */
    List<JsonElement> matches(JsonElement current, Scope scope) {
        List<JsonElement> rootMatches = expression.startsWith("$") ? walk(scope.root(), scope) : List.of();
        return rootMatches.isEmpty() ? walk(current, scope) : rootMatches;
    }

    private List<JsonElement> walk(JsonElement start, Scope scope) {
        List<JsonElement> values = List.of(start);
        for (List<Selector> step : steps) {
            List<JsonElement> next = new ArrayList<>();
            for (Selector selector : step) {
                for (JsonElement value : values) {
                    List<JsonElement> selected = selector.select(value, scope);
                    scope.work().accept(Math.max(1, selected.size()));
                    next.addAll(selected);
                }
            }
            values = next;
        }
        return values;
    }
}
