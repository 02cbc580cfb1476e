package io.meshkit.client.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Paths such as {@code servers[0].host}. Any part of a path may be a single key, as in a properties file. */
public final class KeyPaths {
    private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,6})](?:\\.|$|(?=\\[))");

    private KeyPaths() {}

    /** The value at the path; null if there is none. */
    public static @Nullable JsonElement find(JsonElement tree, String path) {
        if (path.isEmpty()) {
            return tree;
        }
        if (tree instanceof JsonArray items) {
            Matcher index = INDEX.matcher(path);
            return index.lookingAt() && Integer.parseInt(index.group(1)) < items.size()
                    ? find(items.get(Integer.parseInt(index.group(1))), path.substring(index.end()))
                    : null;
        }
        if (!(tree instanceof JsonObject object)) {
            return null;
        }
        if (object.has(path)) {
            return object.get(path);
        }
        JsonObject below = new JsonObject();
        for (Map.Entry<String, JsonElement> member : object.entrySet()) {
            String rest = rest(path, member.getKey());
            JsonElement found = rest == null ? null : find(member.getValue(), rest);
            if (found != null) {
                return found;
            }
            String deeper = rest(member.getKey(), path);
            if (deeper != null) {
                below.add(deeper, member.getValue());
            }
        }
        return below.size() == 0 ? null : below;
    }

    /** What follows the prefix in the path; null if the path does not continue it. */
    private static @Nullable String rest(String path, String prefix) {
        if (prefix.isEmpty() || !path.startsWith(prefix) || path.length() == prefix.length()) {
            return null;
        }
        char next = path.charAt(prefix.length());
        return next == '.' ? path.substring(prefix.length() + 1) : next == '[' ? path.substring(prefix.length()) : null;
    }

    /**
     * The members grouped by the first part of their keys: {@code a.b} becomes the member {@code b} of {@code a}.
     *
     * @param naming maps each first part to its key in the result
     */
    static JsonObject grouped(JsonObject object, UnaryOperator<String> naming) {
        Map<String, JsonObject> groups = new LinkedHashMap<>();
        JsonObject result = new JsonObject();
        object.asMap().forEach((key, value) -> {
            int end = 1;
            while (end < key.length() && key.charAt(end) != '.' && key.charAt(end) != '[') {
                end++;
            }
            String first = key.substring(0, Math.min(end, key.length()));
            String rest = rest(key, first);
            if (rest == null && !value.isJsonObject()) {
                result.add(naming.apply(first), value);
                return;
            }
            Map<String, JsonElement> members =
                    rest == null ? value.getAsJsonObject().asMap() : Map.of(rest, value);
            groups.computeIfAbsent(naming.apply(first), any -> new JsonObject())
                    .asMap()
                    .putAll(members);
        });
        groups.forEach(result.asMap()::putIfAbsent);
        return result;
    }

    /** The members {@code [0]}, {@code [1].a} and so on as a list; null if there are others, or one is missing. */
    static @Nullable JsonArray indexed(JsonObject object) {
        JsonObject byIndex = grouped(object, UnaryOperator.identity());
        JsonArray items = new JsonArray();
        while (byIndex.has("[" + items.size() + "]")) {
            items.add(byIndex.get("[" + items.size() + "]"));
        }
        return items.size() == byIndex.size() ? items : null;
    }
}
