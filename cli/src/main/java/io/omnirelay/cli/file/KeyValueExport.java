package io.omnirelay.cli.file;

import com.google.gson.JsonElement;
import com.google.gson.JsonIOException;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.stream.MalformedJsonException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.OversizedMessages;
import io.omnirelay.cli.input.InputErrors;
import io.omnirelay.cli.input.TextFile;
import io.omnirelay.cli.output.Names;
import io.omnirelay.transport.internal.formats.JsonItemReader;
import io.omnirelay.transport.internal.formats.JsonTrees;
import io.omnirelay.transport.internal.formats.LimitingReader.TooLargeException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the output of {@code consul kv export} or {@code etcdctl get --prefix -w json} into config documents for
 * import: either one text document per key, or one structured document for all keys. The export is streamed, and
 * its values wait in a {@link Spool}, so only the keys stay in memory.
 */
public final class KeyValueExport implements AutoCloseable {
    private static final int NAME_MAX = 128;
    /** The registry's nesting limit for a structured document. */
    private static final int DEPTH_MAX = 31;

    private static final int PROBLEMS_SHOWN_MAX = 20;

    /** Bounds the memory for the keys. It is more than the registry can hold, as documents or in one document. */
    private static final int KEYS_MAX = 100_000;

    /** Matches what follows an application's name in the key of a Spring profile that lies beside its folder. */
    private static final Pattern PROFILE_SUFFIX = Pattern.compile("(,|::)[^/,]+/data");

    private static final String DOCUMENT_LIMIT =
            "a config document holds at most " + (DomainLimits.CONFIG_BYTES_MAX >> 10) + " KiB";

    private final String file;
    private final String prefix;
    private final Consumer<String> notes;
    private final SortedMap<String, Entry> entries = new TreeMap<>();
    private final Spool values = new Spool();
    private final List<String> problems = new ArrayList<>();

    /** The selected keys of Consul, with their prefix. */
    private final Set<String> consulKeys = new HashSet<>();

    /**
     * Names that begin with the prefix but lie outside its folder, such as "app2" for the prefix "app". Their keys are
     * skipped and reported to the user.
     */
    private final SortedSet<String> siblings = new TreeSet<>();

    private @Nullable String springFormat;

    /**
     * A selected key.
     *
     * @param key with its prefix
     * @param value reads it from {@code values}
     */
    private record Entry(String key, Supplier<Message> value) {}

    /** A text document whose content is in {@code values}. */
    private record Document(String name, ConfigFormat format, Entry entry) {}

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
        try (TextFile text = TextFile.open(file, standardInput)) {
            read(source, text);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        return this;
    }

    private void read(String source, TextFile text) {
        boolean isEtcd = source.equals("etcd");
        try (JsonItemReader json = new JsonItemReader(text.reader())) {
            if (isEtcd) {
                readEtcdResponse(json);
            } else {
                readEntries(json, this::addConsulEntry);
            }
            json.endDocument();
        } catch (TooLargeException e) {
            throw OversizedMessages.refusal(file + ": " + e.getMessage() + "; " + DOCUMENT_LIMIT);
        } catch (JsonParseException
                | MalformedJsonException
                | EOFException
                | IllegalStateException
                | IllegalArgumentException
                | UnsupportedOperationException e) {
            if (e instanceof JsonIOException && e.getCause() instanceof IOException cause) {
                throw text.readError(cause);
            }
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    file + " is not a complete export of " + source
                            + syntaxError(text, e).map(error -> ": " + error).orElse(""),
                    "Create it with: " + (isEtcd ? "etcdctl get --prefix PREFIX -w json" : "consul kv export PREFIX"),
                    e);
        } catch (IOException e) {
            throw text.readError(e);
        }
    }

    private Optional<String> syntaxError(TextFile text, Exception failure) {
        try {
            String content = text.textIfSmall();
            if (content.contains("\0")) {
                throw InputErrors.zeroBytes(file);
            }
            if (content.isEmpty()) {
                return JsonTrees.describe(failure);
            }
            JsonTrees.check(content);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.ofNullable(e.getMessage());
        } catch (IOException e) {
            throw text.readError(e);
        }
    }

    private static void readEntries(JsonItemReader json, Consumer<JsonObject> sink) throws IOException {
        json.beginArray();
        while (json.hasNext()) {
            sink.accept(json.nextItem().getAsJsonObject());
        }
        json.endArray();
    }

    private void addConsulEntry(JsonObject entry) {
        // Consul's HTTP API returns the same fields with capitalized names.
        String key = required(entry, entry.has("Key") ? "Key" : "key").getAsString();
        add(key, entry.get(entry.has("Key") ? "Value" : "value"), true);
    }

    private void readEtcdResponse(JsonItemReader json) throws IOException {
        JsonObject response = new JsonObject();
        json.beginObject();
        while (json.hasNext()) {
            String name = json.nextName();
            if (name.equals("kvs")) {
                readEntries(json, this::addEtcdEntry);
            } else {
                response.add(name, json.nextValue());
            }
        }
        json.endObject();
        required(response, "header");
        if (response.has("more") && response.get("more").getAsBoolean()) {
            throw RegistryException.invalid(
                    file + " has only some of the keys, because etcd truncated the result",
                    "Export them again without --limit.");
        }
    }

    private void addEtcdEntry(JsonObject entry) {
        String key = new String(decodeBase64(required(entry, "key")), StandardCharsets.UTF_8);
        if (entry.has("lease")) {
            notes.accept(key + " belongs to a lease, and is not imported because it is temporary");
        } else {
            add(key, entry.get("value"), false);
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

    private void add(String fullKey, @Nullable JsonElement base64, boolean isConsul) {
        String key = fullKey.replaceFirst("^/+", "");
        byte[] value = decodeBase64(base64);
        boolean isFolder = key.endsWith("/") && value.length == 0;
        if (isFolder || !key.startsWith(prefix)) {
            return;
        }
        String keySuffix = key.substring(prefix.length());
        // Spring stores the file of a profile next to the application's folder, as APP,PROFILE/data.
        boolean isProfile = isConsul && PROFILE_SUFFIX.matcher(keySuffix).matches() && parseSpringKey(key) != null;
        if (!isInPrefix(keySuffix) && !isProfile) {
            siblings.add(prefix + keySuffix.split("/", 2)[0]);
            return;
        }
        if (entries.size() + problems.size() >= KEYS_MAX) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    file + " has more than " + KEYS_MAX + " keys, but the registry holds at most "
                            + DomainLimits.DEFAULTS.configsMax() + " config documents",
                    "Nothing was sent. Select fewer keys with --prefix.");
        }
        if (value.length > DomainLimits.CONFIG_BYTES_MAX) {
            problems.add(fullKey + " has a value of " + value.length + " bytes, but " + DOCUMENT_LIMIT);
            return;
        }
        String text;
        try {
            text = ConfigContent.decode(fullKey, value, StandardCharsets.UTF_8);
        } catch (RegistryException e) {
            problems.add(fullKey + " has a value that is not UTF-8 text");
            return;
        }
        Entry entry = new Entry(key, values.keep(StringValue.of(text)));
        if (entries.put(keySuffix.replaceFirst("^/+", ""), entry) != null) {
            problems.add(fullKey + " differs from another key only by its slashes");
        }
        if (isConsul) {
            consulKeys.add(key);
        }
    }

    private String valueOf(Entry entry) {
        return ((StringValue) entry.value().get()).getValue();
    }

    private @Nullable SpringConsulKey springKeyOf(Entry entry) {
        return consulKeys.contains(entry.key()) ? parseSpringKey(entry.key()) : null;
    }

    private @Nullable SpringConsulKey parseSpringKey(String key) {
        return SpringConsulKey.parse(key, prefix, springFormat != null, consulKeys::contains);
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

    /** Returns one text document for each key. Closing the result closes this object. */
    public Records documents(boolean skipInvalid) {
        Map<String, String> keysByName = new HashMap<>();
        List<Document> documents = new ArrayList<>();
        entries.forEach((key, entry) -> {
            String value = valueOf(entry);
            SpringConsulKey springKey = springKeyOf(entry);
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
                String formatByName = Names.format(ConfigContent.formatOf("." + name));
                documents.add(new Document(name, checkedFormat(name, formatByName, value), entry));
            } else {
                documents.add(new Document(name, checkedFormat(name, format, value), entry));
                if (springKey.isGuess()) {
                    notes.accept(entry.key() + " becomes " + name + "; if that is wrong, set --prefix to the folder"
                            + " that holds the applications");
                }
                if (springKey.profile().equals("default")) {
                    notes.accept("the Spring starter reads " + name + " only if you activate the profile default");
                }
            }
        });
        reportProblems(skipInvalid);
        return asRecords(documents);
    }

    private Records asRecords(List<Document> documents) {
        return new Records() {
            @Override
            public int size() {
                return documents.size();
            }

            @Override
            public void forEach(BiPredicate<RecordAdapter, Message> sink) {
                for (Document document : documents) {
                    ConfigDocument.Builder config = ConfigDocument.newBuilder().setName(document.name());
                    config.getTextBuilder().setFormat(document.format()).setContent(valueOf(document.entry()));
                    if (!sink.test(RecordAdapters.CONFIG, config.build())) {
                        return;
                    }
                }
            }

            @Override
            public void close() {
                KeyValueExport.this.close();
            }
        };
    }

    /** Returns the format if the value is valid in it, and otherwise plain text. */
    private ConfigFormat checkedFormat(String name, String format, String value) {
        try {
            return ConfigContent.parse(name, format, name, value).getText().getFormat();
        } catch (RegistryException e) {
            notes.accept(e.detail().getMessage() + "; it is imported as plain text");
            return ConfigFormat.CONFIG_FORMAT_TEXT;
        }
    }

    /** Returns one structured document in which each folder is an object, and each value a string. */
    public ConfigDocument document(String name, boolean skipInvalid) {
        Map<String, String> valuesWithinDepth = new TreeMap<>();
        long chars = 0;
        for (Map.Entry<String, Entry> selected : entries.entrySet()) {
            String key = selected.getKey();
            Entry entry = selected.getValue();
            boolean isSpringFile = springKeyOf(entry) != null;
            // Skip a Spring profile's file (APP,PROFILE/data), which lies beside the imported folder and not in it.
            if (isSpringFile && !isInPrefix(entry.key().substring(prefix.length()))) {
                siblings.add(prefix + key);
                continue;
            }
            String value = valueOf(entry);
            chars += value.length();
            if (chars > DomainLimits.CONFIG_BYTES_MAX) {
                throw tooLargeForOneDocument("the values are too large for one document; " + DOCUMENT_LIMIT);
            }
            if (isSpringFile && SpringConsulKey.formatOf(value) != ConfigFormat.CONFIG_FORMAT_TEXT) {
                notes.accept(key
                        + " is imported as a single string, which the Spring starter cannot read; to use it with the"
                        + " starter, omit --into");
            }
            if (key.chars().filter(c -> c == '/').count() < DEPTH_MAX) {
                valuesWithinDepth.put(key, value);
            } else {
                problems.add(prefix + key + " is more than " + DEPTH_MAX + " levels deep, the limit of --into");
            }
        }
        Struct tree = buildTree(valuesWithinDepth, "");
        reportProblems(skipInvalid);
        ConfigDocument document =
                ConfigDocument.newBuilder().setName(name).setDocument(tree).build();
        OversizedMessages.problemOfRecord(document).ifPresent(problem -> {
            throw tooLargeForOneDocument(problem);
        });
        return document;
    }

    private RegistryException tooLargeForOneDocument(String problem) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                file + ": " + problem,
                "Nothing was sent. Select fewer keys with --prefix, or omit --into.");
    }

    @Override
    public void close() {
        values.close();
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
        if (entries.isEmpty() && problems.isEmpty()) {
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
