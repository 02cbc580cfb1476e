package io.omnirelay.cli.file;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.input.YamlText;
import io.omnirelay.cli.output.Names;
import io.omnirelay.transport.internal.formats.JsonTrees;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the output of {@code consul kv export} or {@code etcdctl get --prefix -w json} into config documents for
 * import: either one text document per key, or one structured document for all keys.
 */
public final class KeyValueExport {
    private static final int NAME_MAX = 128;
    /** The registry's nesting limit for a structured document. */
    private static final int DEPTH_MAX = 31;

    private static final int PROBLEMS_SHOWN_MAX = 20;

    private final String file;
    private final String prefix;
    private final Consumer<String> notes;
    private final SortedMap<String, String> values = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();

    /** The keys of {@code values} that follow Spring Cloud Consul's naming scheme, in parsed form. */
    private final Map<String, SpringConsulKey> springKeys = new HashMap<>();

    /**
     * Names that begin with the prefix but lie outside its folder, such as "app2" for the prefix "app". Their keys are
     * skipped and reported to the user.
     */
    private final SortedSet<String> siblings = new TreeSet<>();

    private @Nullable String springFormat;

    /**
     * @param prefix the folder to import, which is stripped from the keys. If it ends in punctuation, it matches every
     *     key that begins with it.
     * @param notes receives messages about keys that are skipped or stored in another format
     */
    public KeyValueExport(String file, String prefix, Consumer<String> notes) {
        this.file = file;
        this.prefix = prefix.replaceFirst("^/+", "");
        this.notes = notes;
    }

    /** Treats each NAME/data key as a Spring Cloud Consul file in this format. Call it before reading. */
    public void setSpringFormat(String format) {
        springFormat = format;
    }

    /**
     * Reads the export file, and returns this object.
     *
     * @param source "consul-kv" or "etcd"
     */
    public KeyValueExport read(String source, InputStream standardInput) {
        String text = YamlText.read(file, standardInput);
        boolean isEtcd = source.equals("etcd");
        try {
            JsonElement root = JsonTrees.parseLenient(text);
            if (isEtcd) {
                addEtcdResponse(root.getAsJsonObject());
            } else {
                root.getAsJsonArray().forEach(entry -> addConsulEntry(entry.getAsJsonObject()));
            }
        } catch (JsonParseException
                | IllegalStateException
                | IllegalArgumentException
                | UnsupportedOperationException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    file + " is not a complete export of " + source
                            + syntaxError(text).map(error -> ": " + error).orElse(""),
                    "Create it with: "
                            + (source.equals("etcd")
                                    ? "etcdctl get --prefix PREFIX -w json"
                                    : "consul kv export PREFIX"),
                    e);
        }
        return this;
    }

    private static Optional<String> syntaxError(String text) {
        try {
            JsonTrees.check(text);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private void addConsulEntry(JsonObject entry) {
        // Consul's HTTP API returns the same fields with capitalized names.
        String key = required(entry, entry.has("Key") ? "Key" : "key").getAsString();
        add(
                key,
                entry.get(entry.has("Key") ? "Value" : "value"),
                SpringConsulKey.parse(key.replaceFirst("^/+", ""), prefix, springFormat != null));
    }

    private void addEtcdResponse(JsonObject response) {
        required(response, "header");
        if (response.has("more") && response.get("more").getAsBoolean()) {
            throw RegistryException.invalid(
                    file + " has only some of the keys, because etcd truncated the result",
                    "Export them again without --limit.");
        }
        JsonElement entries = response.has("kvs") ? response.get("kvs") : new JsonArray();
        for (JsonElement element : entries.getAsJsonArray()) {
            JsonObject entry = element.getAsJsonObject();
            String key = new String(decodeBase64(required(entry, "key")), StandardCharsets.UTF_8);
            if (entry.has("lease")) {
                notes.accept(key + " belongs to a lease, and is not imported because it is temporary");
            } else {
                add(key, entry.get("value"), null);
            }
        }
    }

    private static JsonElement required(JsonObject object, String name) {
        JsonElement value = object.get(name);
        if (value == null) {
            throw new JsonParseException(name + " is missing");
        }
        return value;
    }

    private static byte[] decodeBase64(@Nullable JsonElement base64) {
        return base64 == null || base64.isJsonNull()
                ? new byte[0]
                : Base64.getDecoder().decode(base64.getAsString());
    }

    private void add(String fullKey, @Nullable JsonElement base64, @Nullable SpringConsulKey springKey) {
        String key = fullKey.replaceFirst("^/+", "");
        byte[] value = decodeBase64(base64);
        boolean isFolder = key.endsWith("/") && value.length == 0;
        if (isFolder || !key.startsWith(prefix)) {
            return;
        }
        String keySuffix = key.substring(prefix.length());
        // Spring stores the file of a profile next to the application's folder, as APP,PROFILE/data.
        boolean isProfile = springKey != null && keySuffix.equals("," + springKey.profile() + "/data");
        if (!isInPrefix(keySuffix) && !isProfile) {
            siblings.add(prefix + keySuffix.split("/", 2)[0]);
            return;
        }
        try {
            String text = ConfigContent.decode(fullKey, value, StandardCharsets.UTF_8);
            String name = keySuffix.replaceFirst("^/+", "");
            if (values.put(name, text) != null) {
                problems.add(fullKey + " differs from another key only by its slashes");
            }
            if (springKey != null) {
                springKeys.put(name, springKey);
            }
        } catch (RegistryException e) {
            problems.add(fullKey + " has a value that is not UTF-8 text");
        }
    }

    /**
     * Returns true if a key that begins with the prefix is selected by it.
     *
     * @param keySuffix what follows the prefix in the key
     */
    private boolean isInPrefix(String keySuffix) {
        return prefix.isEmpty()
                || keySuffix.isEmpty()
                || keySuffix.startsWith("/")
                || !Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()));
    }

    /** Returns one text document for each key. */
    public List<ConfigDocument> documents(boolean skipInvalid) {
        Map<String, String> keysByName = new HashMap<>();
        List<ConfigDocument> documents = new ArrayList<>();
        values.forEach((key, value) -> {
            SpringConsulKey springKey = springKeys.get(key);
            String format = springFormat == null ? Names.format(SpringConsulKey.formatOf(value)) : springFormat;
            if (springKey != null && format.equals("text")) {
                notes.accept(key + " is neither YAML nor properties, so the Spring starter cannot read it;"
                        + " if it is one of them, pass --format");
                springKey = null;
            }
            String name = springKey == null ? RecordNames.sanitize(key) : springKey.documentName();
            String conflictingKey = keysByName.putIfAbsent(name, key);
            if (name.isEmpty() || name.length() > NAME_MAX) {
                problems.add(
                        prefix + key + " cannot be converted to a document name of 1 to " + NAME_MAX + " characters");
            } else if (conflictingKey != null) {
                problems.add(key + " and " + conflictingKey + " would both be named " + name);
            } else if (springKey == null) {
                // The name's extension determines the format.
                documents.add(document(name, Names.format(ConfigContent.formatOf("." + name)), value));
            } else {
                documents.add(document(name, format, value));
                if (springKey.profile().equals("default")) {
                    notes.accept("the Spring starter reads " + name + " only if you activate the profile default");
                }
            }
        });
        reportProblems(skipInvalid);
        return documents;
    }

    private ConfigDocument document(String name, String format, String value) {
        try {
            return ConfigContent.parse(name, format, name, value);
        } catch (RegistryException e) {
            notes.accept(e.detail().getMessage() + "; it is imported as plain text");
            return ConfigContent.parse(name, "text", name, value);
        }
    }

    /** Returns one structured document in which each folder is an object, and each value a string. */
    public ConfigDocument document(String name, boolean skipInvalid) {
        Map<String, String> valuesWithinDepth = new TreeMap<>();
        values.forEach((key, value) -> {
            // Skip a Spring profile's file (APP,PROFILE/data), which lies beside the imported folder and not in it.
            if (springKeys.containsKey(key) && key.startsWith(",") && !isInPrefix(key)) {
                siblings.add(prefix + key);
                return;
            }
            if (springKeys.containsKey(key) && SpringConsulKey.formatOf(value) != ConfigFormat.CONFIG_FORMAT_TEXT) {
                notes.accept(key
                        + " is imported as a single string, which the Spring starter cannot read; to use it with the"
                        + " starter, omit --into");
            }
            if (key.chars().filter(c -> c == '/').count() < DEPTH_MAX) {
                valuesWithinDepth.put(key, value);
            } else {
                problems.add(prefix + key + " is more than " + DEPTH_MAX + " levels deep, the limit of --into");
            }
        });
        Struct tree = buildTree(valuesWithinDepth, "");
        reportProblems(skipInvalid);
        return ConfigDocument.newBuilder().setName(name).setDocument(tree).build();
    }

    private Struct buildTree(Map<String, String> valuesByKey, String path) {
        Struct.Builder tree = Struct.newBuilder();
        Map<String, Map<String, String>> folders = new TreeMap<>();
        valuesByKey.forEach((key, value) -> {
            String[] parts = key.split("/", 2);
            if (parts.length == 1) {
                tree.putFields(key, Value.newBuilder().setStringValue(value).build());
            } else {
                folders.computeIfAbsent(parts[0], folderName -> new TreeMap<>()).put(parts[1], value);
            }
        });
        folders.forEach((name, members) -> {
            if (tree.containsFields(name)) {
                problems.add(path + name + " has a value and also keys below it, so --into cannot store that value");
            }
            tree.putFields(
                    name,
                    Value.newBuilder()
                            .setStructValue(buildTree(members, path + name + "/"))
                            .build());
        });
        return tree.build();
    }

    private void reportProblems(boolean skipInvalid) {
        if (!siblings.isEmpty()) {
            notes.accept("skipped paths that start with " + prefix + " but are outside that folder (" + siblings.size()
                    + "): "
                    + String.join(
                            ", ", siblings.stream().limit(PROBLEMS_SHOWN_MAX).toList()));
        }
        if (values.isEmpty() && problems.isEmpty()) {
            throw RegistryException.invalid(
                    file + " has no keys" + (prefix.isEmpty() ? "" : " under " + prefix),
                    "Check the prefix, and that the credential used for the export may read these keys.");
        }
        if (skipInvalid) {
            problems.forEach(problem -> notes.accept(problem + "; it is skipped"));
        } else if (!problems.isEmpty()) {
            throw RegistryException.invalid(
                    file + " has keys that cannot be imported (" + problems.size() + "):\n  "
                            + String.join("\n  ", problems.subList(0, Math.min(problems.size(), PROBLEMS_SHOWN_MAX))),
                    "Nothing was sent. Select other keys with --prefix, or skip these with --skip-invalid.");
        }
    }
}
