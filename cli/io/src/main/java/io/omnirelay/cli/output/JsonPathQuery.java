package io.omnirelay.cli.output;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.jayway.jsonpath.Configuration;
import com.jayway.jsonpath.JsonPath;
import com.jayway.jsonpath.JsonPathException;
import com.jayway.jsonpath.Option;
import com.jayway.jsonpath.spi.json.GsonJsonProvider;
import com.jayway.jsonpath.spi.mapper.GsonMappingProvider;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.List;
import java.util.regex.Pattern;

/** One path of {@code -o jsonpath}, such as {@code .peers[*].id}, which the JsonPath library evaluates. */
final class JsonPathQuery {
    private static final Gson GSON = new GsonBuilder().serializeNulls().create();
    private static final Configuration CONFIGURATION = Configuration.builder()
            .jsonProvider(new GsonJsonProvider(GSON))
            .mappingProvider(new GsonMappingProvider())
            .options(Option.SUPPRESS_EXCEPTIONS)
            .build();

    /** The library recurses for each step of a path. */
    private static final int CHARS_MAX = 1024;

    /** Forms of kubectl that the library accepts, but reads otherwise: an escaped dot, and a slice such as [0:-1]. */
    private static final Pattern MISREAD =
            Pattern.compile("^[^\\[]*\\\\\\.|][^\\[]*\\\\\\.|\\[(\\d+:-\\d+|-\\d+:\\d+|-?\\d*:-?\\d*:\\d+)]");

    /** In kubectl, a filter may begin with a dot instead of {@code @.}. */
    private static final Pattern FILTER_WITHOUT_AT = Pattern.compile("\\[\\?\\(\\s*(?=\\.)");

    private final String expression;
    private final JsonPath path;

    /** @throws IllegalArgumentException if the expression is malformed */
    JsonPathQuery(String expression) {
        this.expression = expression;
        if (expression.length() > CHARS_MAX) {
            throw new IllegalArgumentException("a path may have at most " + CHARS_MAX + " characters");
        }
        if (!expression.matches("(?s)[$@.\\[].*")) {
            throw new IllegalArgumentException("{" + expression + "} is not a path; a path must begin with a dot");
        }
        if (MISREAD.matcher(expression).find()) {
            throw new IllegalArgumentException(expression
                    + " is not supported: write a key with a dot as ['a.b'], and a slice without a step, and"
                    + " with bounds of one sign");
        }
        try {
            path = JsonPath.compile("$"
                    + FILTER_WITHOUT_AT
                            .matcher(expression.replaceFirst("^[$@]?(\\.$)?", ""))
                            .replaceAll("$0@"));
        } catch (JsonPathException e) {
            throw new IllegalArgumentException(expression + " is not a valid path: " + e.getMessage(), e);
        }
    }

    /** Evaluates the path on the current value. A path that begins with {@code $} is tried on the root first. */
    List<JsonElement> matches(JsonElement current, JsonElement root) {
        List<JsonElement> rootMatches = expression.startsWith("$") ? read(root) : List.of();
        return rootMatches.isEmpty() ? read(current) : rootMatches;
    }

    private List<JsonElement> read(JsonElement value) {
        try {
            JsonElement result = GSON.toJsonTree(path.<Object>read(value, CONFIGURATION));
            if (!path.isDefinite() && result instanceof JsonArray matches) {
                return matches.asList();
            }
            return result.isJsonNull() ? List.of() : List.of(result);
        } catch (RuntimeException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "--output: the path " + expression + " cannot be evaluated: " + e.getMessage(),
                    "The command itself has run. See its whole output with -o json.",
                    e);
        }
    }
}
