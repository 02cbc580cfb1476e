package io.omnirelay.transport.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.json.Suggestions;
import io.omnirelay.transport.transcoding.FieldPath;
import io.omnirelay.transport.transcoding.ShortName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Sets the fields of a request message from the query parameters of a REST call.
 *
 * <p>A parameter uses a field's JSON or proto name, with dots for nested fields ({@code page.size}). A repeated field
 * takes a repeated parameter or, unless it holds text, a comma-separated list. Some fields also have a short name:
 * {@code pageSize} for {@code page.size}, and the bare name for the other fields of {@code page} and {@code watch}
 * where that is unambiguous.
 */
final class QueryBinding {
    private final Map<String, FieldPath> byName = new HashMap<>();
    /** The parameter names to suggest when a query has an unknown one. */
    private final Set<String> suggestedNames = new TreeSet<>();

    /** Creates a binding for the fields that can be set from the query. */
    QueryBinding(List<FieldPath> fields) {
        fields.forEach(path -> register(path, path.jsonName(), path.protoName()));
        for (FieldPath path : fields) {
            ShortName name = ShortName.of(path);
            if (name != null) {
                register(path, name.json(), name.proto());
            }
        }
    }

    private void register(FieldPath path, String jsonName, String protoName) {
        suggestedNames.add(jsonName);
        byName.put(jsonName, path);
        byName.put(protoName, path);
    }

    /**
     * Sets the request's fields from the raw query, which excludes the question mark.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST for an unknown, repeated or malformed parameter
     */
    void fill(Message.Builder request, String query) {
        if (query.isEmpty()) {
            return;
        }
        Set<FieldPath> seenFields = new HashSet<>();
        for (String pair : query.split("&")) {
            if (pair.isEmpty()) {
                continue;
            }
            int equalsIndex = pair.indexOf('=');
            String name = decode(equalsIndex < 0 ? pair : pair.substring(0, equalsIndex));
            FieldPath path = byName.get(name);
            if (path == null) {
                throw RegistryException.invalidField(
                        truncate(name),
                        "unknown query parameter \"" + truncate(name) + "\"",
                        Suggestions.hint(name, suggestedNames));
            }
            if (!seenFields.add(path) && !path.last().isRepeated()) {
                throw RegistryException.invalidField(
                        path.jsonName(), "query parameter \"" + name + "\" is given twice; remove one", "");
            }
            String value = decode(equalsIndex < 0 ? "" : pair.substring(equalsIndex + 1));
            try {
                for (String element : splitElements(path.last(), value)) {
                    path.set(request, element);
                }
            } catch (IllegalArgumentException e) {
                throw RegistryException.invalidField(
                        path.jsonName(), "query parameter \"" + name + "\" " + e.getMessage(), "");
            }
        }
    }

    /** Splits a repeated field's value at commas, unless its elements can contain commas themselves. */
    private static String[] splitElements(FieldDescriptor field, String value) {
        boolean isCommaSeparated = field.isRepeated()
                && switch (field.getJavaType()) {
                    case INT, LONG, FLOAT, DOUBLE, BOOLEAN, ENUM -> true;
                    case STRING, BYTE_STRING, MESSAGE -> false;
                };
        return isCommaSeparated ? value.split(",", -1) : new String[] {value};
    }

    private static String decode(String raw) {
        try {
            return PercentDecoder.decodeQuery(raw);
        } catch (IllegalArgumentException e) {
            throw RegistryException.invalid("the query string " + e.getMessage(), "");
        }
    }

    private static String truncate(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "…";
    }
}
