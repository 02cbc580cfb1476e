package io.omnirelay.cli.output;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A template in the syntax of kubectl's {@code -o jsonpath}. It mixes literal text with actions in braces: a path, a
 * quoted string, or a loop from {@code range PATH} to {@code end}. Null and paths without a match print nothing.
 */
public final class JsonPathTemplate {
    /** Matches an action in braces (group 1) or literal text (group 2). */
    private static final Pattern TOKEN =
            Pattern.compile("\\{((?:\"(?:[^\"\\\\]|\\\\.)*+\"|'[^']*+'|[^{}\"'])*+)}|([^{]+)");

    private static final int RANGE_DEPTH_MAX = 16;

    /**
     * The work budget of one evaluation, which keeps nested ranges from running almost forever. It grows by
     * WORK_PER_CHAR_MAX for each input character. A printed character costs 1, and a selected value WORK_PER_STEP.
     */
    private static final long WORK_MAX = 64 << 20;

    private static final long WORK_PER_CHAR_MAX = 100;
    private static final long WORK_PER_STEP = 16;

    private sealed interface Part {}

    private record Text(String text) implements Part {}

    private record Select(JsonPathQuery path) implements Part {}

    private record Range(Select source, List<Part> body) implements Part {}

    private final List<Part> parts;

    private JsonPathTemplate(List<Part> parts) {
        this.parts = parts;
    }

    /**
     * Parses a template.
     *
     * @throws IllegalArgumentException if the template is malformed
     */
    public static JsonPathTemplate parse(String template) {
        String text = template.contains("{") ? template : "{" + template + "}";
        Deque<List<Part>> openBlocks = new ArrayDeque<>(List.of(new ArrayList<Part>()));
        Matcher token = TOKEN.matcher(text);
        for (int offset = 0; offset < text.length(); offset = token.end()) {
            if (!token.region(offset, text.length()).lookingAt()) {
                throw new IllegalArgumentException("a brace or a quote is not closed");
            }
            String action = token.group(1) == null ? null : token.group(1).strip();
            if (action == null) {
                openBlocks.element().add(new Text(token.group(2)));
            } else if (action.equals("end") && openBlocks.size() > 1) {
                openBlocks.pop();
            } else if (action.matches("(?s)range[\\s.$@\\[].*")) {
                Range range =
                        new Range(select(action.substring("range".length()).strip()), new ArrayList<>());
                openBlocks.element().add(range);
                openBlocks.push(range.body());
                if (openBlocks.size() > RANGE_DEPTH_MAX + 1) {
                    throw new IllegalArgumentException("more than " + RANGE_DEPTH_MAX + " ranges are nested");
                }
            } else {
                openBlocks
                        .element()
                        .add(action.startsWith("\"") || action.startsWith("'") ? parseText(action) : select(action));
            }
        }
        if (openBlocks.size() > 1) {
            throw new IllegalArgumentException("a range has no {end}");
        }
        return new JsonPathTemplate(openBlocks.element());
    }

    private static Text parseText(String quoted) {
        try {
            return new Text(JsonTrees.parseLenient(quoted).getAsString());
        } catch (JsonParseException e) {
            throw new IllegalArgumentException(quoted + " is not a valid quoted string", e);
        }
    }

    private static Select select(String expression) {
        return new Select(new JsonPathQuery(expression));
    }

    /**
     * Renders the template for one JSON value.
     *
     * @throws RegistryException LIMIT_EXCEEDED if the template expands too far; INVALID_REQUEST if a path cannot
     *     be evaluated
     */
    public String apply(String json) {
        Evaluation evaluation =
                new Evaluation(JsonTrees.parseLenient(json), WORK_MAX + WORK_PER_CHAR_MAX * json.length());
        evaluation.append(parts, evaluation.root);
        return evaluation.out.toString();
    }

    /** The output and the remaining budget of one evaluation. */
    private static final class Evaluation {
        private final JsonElement root;
        private final StringBuilder out = new StringBuilder();
        private long workLeft;

        Evaluation(JsonElement root, long workMax) {
            this.root = root;
            this.workLeft = workMax;
        }

        void append(List<Part> parts, JsonElement current) {
            for (Part part : parts) {
                switch (part) {
                    case Text(String text) -> print(text);
                    case Select select -> {
                        String separator = "";
                        for (JsonElement match : matches(select, current)) {
                            print(separator + toText(match));
                            separator = " ";
                        }
                    }
                    case Range(Select source, List<Part> body) ->
                        matches(source, current).forEach(item -> append(body, item));
                }
            }
        }

        private List<JsonElement> matches(Select select, JsonElement current) {
            List<JsonElement> matches = select.path().matches(current, root);
            spend(WORK_PER_STEP * (1L + matches.size()));
            return matches;
        }

        private void print(String text) {
            spend(text.length());
            out.append(text);
        }

        private void spend(long work) {
            workLeft -= work;
            if (workLeft < 0) {
                throw RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        "the JSONPath template selects too many values or produces too much output",
                        "Nest fewer ranges, or use -o json with jq.");
            }
        }
    }

    private static String toText(JsonElement value) {
        return value.isJsonNull() ? "" : value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }
}
