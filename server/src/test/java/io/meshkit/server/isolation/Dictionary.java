package io.meshkit.server.isolation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values that a field of a request can take, in protobuf's text format. A field is recognized by its name. Any
 * other field gets values of its type, and if it is a text, the names of all kinds of record.
 */
final class Dictionary {
    /** Is in the values that team A writes, which must not reach the log either. */
    static final String VALUE = "value-of-a";

    enum Use {
        /** A valid request usually has the field. */
        USUAL,
        OPTIONAL,
        /** The field is not in the dictionary. */
        UNKNOWN
    }

    /**
     * @param own     what team A would use
     * @param foreign what names, selects or imitates team B's records
     */
    record Words(List<String> own, List<String> foreign, Use use) {}

    private record Entry(Pattern fields, Words words) {}

    /** The first entry whose pattern matches the end of {@code Message.field} counts. */
    private static final List<Entry> ENTRIES = List.of(
            names("Plan\\w*\\.id", "<a-plan>", "<b-plan>"),
            names("(Approval|Mutation)\\w*\\.id", "<a-approval>", "<b-approval> <shared-approval>"),
            optional("approval_id", "<a-approval>", "<b-approval> <shared-approval>"),
            names("Binding\\w*\\.id", "a-operator-0 a-reader-0", "b-team"),
            names("Cluster\\w*\\.id|cluster_id|clusters|dependencies|targets", "a-eu a-us a-new", "b-eu b-only-1"),
            names(
                    "Peer\\w*\\.id|node_id|peer_id|leader_id|candidate_id|owner|_nodes",
                    "a-web-1 a-web-2 a-worker-1 a-idle a-new",
                    "b-web-1 b-db-1 b-worker-1"),
            names("namespaces?", "a-jobs a-batch", "b-jobs b-batch"),
            names("shard_id", "s1", "b-only-1"),
            optional("fencing_scope", "a-lock", "b-lock b-only-1"),
            optional("fencing_shard", "a-jobs/s1", "b-jobs/s1 b-jobs/b-only-1"),
            names("Service\\w*\\.name", "a-web", "b-web b-api B-WEB"),
            names("roles?", "a-web worker", "b-web b-api B-WEB"),
            names("(PromoteConfig|AbortConfigRelease)Request\\.name", "a-next", "b-next b-db b-only-1"),
            entry("PromoteConfigRequest\\.revision", Use.USUAL, List.of("<a-candidate>"), List.of("<b-candidate>")),
            names("Config\\w*\\.name|(Watch|CanI)Request\\.name", "a-app", "b-db b-next b-only-1"),
            names("scope", "a-lock a-free", "b-lock b-only-1"),
            names("principal|requester", "a-operator a-reader", "admin " + Teams.SECRET + "-1"),
            names("verb", "GetConfig PutConfig", "Transact"),
            optional("request_id", "a-request", "b-request-<TURN>"),
            names("kinds", "shard", "config peer approval"),
            names("transport", "http grpc", ""),
            names("address", VALUE + ".test:80", ""),
            names("strategy_id", "rendezvous", ""),
            optional("selector", "app=a-web", "app=b-web note"),
            optional("search", "a-", "b- " + Teams.SECRET + "-1"),
            optional("description", VALUE, ""),
            entry(
                    "lease_id|\\.ids",
                    Use.USUAL,
                    List.of("<a-peer-lease>", "<a-worker-lease>", "<a-lock-lease>"),
                    List.of("<b-peer-lease>", "<b-worker-lease>", "<b-lock-lease>")),
            entry("\\.revision|from_(revision|version|token)", Use.USUAL, List.of("<REVISION>"), List.of("1")),
            entry(
                    "labels|\\.set",
                    Use.USUAL,
                    List.of(pair("note", VALUE), pair("meshkit.io/namespace", "a-jobs")),
                    List.of(pair("app", "b-web"), pair("meshkit.io/namespace", "b-jobs"))),
            entry(
                    "ConfigRequest\\.text",
                    Use.OPTIONAL,
                    List.of("{format: CONFIG_FORMAT_YAML content: 'password: " + VALUE + "'}"),
                    List.of(
                            "{format: CONFIG_FORMAT_YAML content: 'password: @" + VALUE + "'}",
                            "{format: CONFIG_FORMAT_JSON content: '{" + VALUE + "'}")));

    private static final Map<FieldDescriptor, Words> KNOWN = new ConcurrentHashMap<>();

    private Dictionary() {}

    /** Has no values for a message whose fields are to be filled one by one. */
    static Words of(FieldDescriptor field) {
        return KNOWN.computeIfAbsent(field, Dictionary::lookUp);
    }

    private static Words lookUp(FieldDescriptor field) {
        String name = field.getContainingType().getName() + "." + field.getName();
        return ENTRIES.stream()
                .filter(entry -> entry.fields().matcher(name).find() && fits(entry.words(), field))
                .map(Entry::words)
                .findFirst()
                .orElseGet(() -> new Words(ofType(field), foreignNames(field), Use.UNKNOWN));
    }

    private static boolean fits(Words words, FieldDescriptor field) {
        return switch (words.own().getFirst().charAt(0)) {
            case '\'' -> field.getJavaType() == FieldDescriptor.JavaType.STRING;
            case '{' -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            default -> field.getJavaType() == FieldDescriptor.JavaType.LONG;
        };
    }

    private static List<String> foreignNames(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.STRING
                ? quoted("b-web-1 b-web b-jobs b-eu b-db b-lock")
                : List.of();
    }

    private static List<String> ofType(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING, BYTE_STRING -> quoted("a-web-1 a-web a-jobs a-eu a-app a-lock");
            case BOOLEAN -> List.of("true");
            case INT, LONG, FLOAT, DOUBLE -> List.of("1", "2");
            case ENUM ->
                field.getEnumType().getValues().stream()
                        .map(value -> value.getName())
                        .toList();
            case MESSAGE -> field.isMapField() ? ofMap(field) : ofMessage(field);
        };
    }

    private static List<String> ofMap(FieldDescriptor field) {
        boolean ofTexts = field.getMessageType().findFieldByName("value").getType() == FieldDescriptor.Type.STRING;
        return List.of(ofTexts ? pair("note", VALUE) : "{}");
    }

    private static List<String> ofMessage(FieldDescriptor field) {
        return switch (field.getMessageType().getFullName()) {
            case "google.protobuf.Duration" -> List.of("{seconds: 86400}");
            case "google.protobuf.Timestamp" -> List.of("{seconds: 1}");
            case "google.protobuf.Struct" -> List.of("{fields {key: 'x' value {string_value: '" + VALUE + "'}}}");
            case "google.protobuf.FieldMask" ->
                Stream.of("meta.labels", "role", "cluster_id", "dependencies", "failover_policy", "region")
                        .map(path -> "{paths: '" + path + "'}")
                        .toList();
            default -> List.of();
        };
    }

    private static Entry names(String fields, String own, String foreign) {
        return entry(fields, Use.USUAL, quoted(own), quoted(foreign));
    }

    private static Entry optional(String fields, String own, String foreign) {
        return entry(fields, Use.OPTIONAL, quoted(own), quoted(foreign));
    }

    private static Entry entry(String fields, Use use, List<String> own, List<String> foreign) {
        return new Entry(Pattern.compile("(" + fields + ")$"), new Words(own, foreign, use));
    }

    private static List<String> quoted(String words) {
        return words.isEmpty()
                ? List.of()
                : Stream.of(words.split(" ")).map(word -> "'" + word + "'").toList();
    }

    private static String pair(String key, String value) {
        return "{key: '" + key + "' value: '" + value + "'}";
    }
}
