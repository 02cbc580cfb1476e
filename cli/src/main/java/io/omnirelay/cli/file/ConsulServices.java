package io.omnirelay.cli.file;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.omnirelay.cli.input.InputErrors;
import io.omnirelay.cli.input.TextFile;
import io.omnirelay.transport.internal.formats.JsonItemReader;
import io.omnirelay.transport.internal.formats.LimitingReader.TooLargeException;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts HashiCorp Consul services into peers (the registry's records of service instances) for {@code mesh import}.
 * The input is a JSON file of service definitions, or a response of Consul's agent, catalog or health API. As in
 * Consul, field names are case-insensitive.
 */
final class ConsulServices {
    /** The format is detected from this many leading characters, so that a large export is not read into memory. */
    private static final int HEAD_CHARS = 4096;

    /** Detects the registry's own export format (kind "Mesh"), which this class does not read. */
    private static final Pattern MESH_FILE_START = Pattern.compile("apiVersion|\"kind\"\\s*:\\s*\"Mesh\"");
    /** Matches optional // comments, then a JSON object or array with a key service(s), servicename or name. */
    private static final Pattern CONSUL_JSON_START =
            Pattern.compile("(?is)\\A(//[^\\n]*\\s*)*+[\\[{].*\"(services?|servicename|name)\"\\s*:");
    /** Matches the start of a service block in HashiCorp's configuration language. */
    private static final Pattern HCL = Pattern.compile("(?m)^\\s*services?\\s*(=\\s*\\[?\\s*)?\\{");

    private final List<Peer> peers = new ArrayList<>();
    private final List<String> unavailableIds = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();

    private final Set<String> ids = new HashSet<>();
    private final String nodeAddress;

    private ConsulServices(String nodeAddress) {
        this.nodeAddress = nodeAddress;
    }

    /**
     * Returns the file's services as peers, or empty if it is not a Consul file.
     *
     * @param nodeAddress the host to use for services without an address; may be empty
     */
    static Optional<List<Peer>> read(
            TextFile file, String nodeAddress, Consumer<String> notes, Consumer<String> onUnavailable) {
        ConsulServices services = new ConsulServices(nodeAddress);
        try (Reader head = file.reader();
                Reader fullReader = file.reader()) {
            char[] chars = new char[HEAD_CHARS];
            String headText = new String(chars, 0, Math.max(0, head.read(chars))).stripLeading();
            if (MESH_FILE_START.matcher(headText).find()) {
                return Optional.empty();
            }
            if (HCL.matcher(headText).find()) {
                throw RegistryException.invalid(
                        file.name() + " is in HCL, and only Consul's JSON can be imported",
                        "Import the services from the running Consul agent instead: curl"
                                + " localhost:8500/v1/agent/services | omnirelay mesh import -");
            }
            if (!CONSUL_JSON_START.matcher(headText).find() || !services.read(new JsonItemReader(fullReader))) {
                return Optional.empty();
            }
        } catch (JsonParseException | MalformedJsonException | EOFException e) {
            if (e.getCause() instanceof CharacterCodingException codingError) {
                throw file.readError(codingError);
            }
            Matcher position = Pattern.compile("line \\d+ column \\d+").matcher(String.valueOf(e.getMessage()));
            throw RegistryException.invalid(
                    file.name() + " is malformed JSON"
                            + position.results()
                                    .findFirst()
                                    .map(MatchResult::group)
                                    .map(text -> " at " + text)
                                    .orElse(""),
                    "Nothing was sent. Correct the file.");
        } catch (IOException e) {
            throw file.readError(e);
        } catch (IllegalStateException | UnsupportedOperationException e) {
            throw RegistryException.invalid(
                    file.name() + " has a Consul service with a field of the wrong type",
                    "Nothing was sent. Check that each service is an object, and that its name, address, port, each tag"
                            + " and each meta value are strings or numbers.");
        }
        if (!services.problems.isEmpty()) {
            throw InputErrors.invalidContent(file.name(), String.join("\n  ", services.problems));
        }
        notes.accept(file.name() + " has Consul services, which become peers without leases");
        services.notes.forEach(notes);
        services.unavailableIds.forEach(onUnavailable);
        return Optional.of(services.peers);
    }

    /** Adds the services one at a time, and returns false if the JSON is in none of Consul's formats. */
    private boolean read(JsonItemReader json) throws IOException {
        boolean isConsul;
        if (json.peek() == JsonToken.BEGIN_ARRAY) {
            json.beginArray();
            isConsul = json.hasNext();
            while (isConsul && json.hasNext()) {
                isConsul = addCatalogEntry(json.nextItem());
            }
            if (isConsul) {
                json.endArray();
            }
        } else {
            try {
                isConsul = readObject(json);
            } catch (TooLargeException e) {
                // It may be a mesh file whose long lists come before its apiVersion. If not, that reader refuses it
                // too.
                return false;
            }
        }
        if (isConsul) {
            json.endDocument();
        }
        return isConsul;
    }

    /** Streams a list of service definitions or the agent's map of services by id. */
    private boolean readObject(JsonItemReader json) throws IOException {
        JsonObject rest = new JsonObject();
        JsonObject none = new JsonObject();
        boolean hasList = false;
        boolean hasMap = false;
        json.beginObject();
        while (json.hasNext()) {
            String name = json.nextName();
            if (name.matches("(?i)services?") && json.peek() == JsonToken.BEGIN_ARRAY) {
                json.beginArray();
                while (json.hasNext()) {
                    hasList = true;
                    add(json.nextItem().getAsJsonObject(), "", none, none);
                }
                json.endArray();
                continue;
            }
            JsonElement value = json.nextValue();
            if (rest.isEmpty()
                    && !name.matches("(?i)services?")
                    && value instanceof JsonObject service
                    && service.has("Service")) {
                hasMap = true;
                add(service, "", none, none);
                json.endItem();
            } else {
                rest.add(name, value);
            }
        }
        json.endObject();
        return !rest.has("apiVersion") && (add(rest) || hasList || (hasMap && rest.isEmpty()));
    }

    /** Adds the services in an object, and returns false if it is in none of Consul's formats. */
    private boolean add(JsonObject object) {
        List<JsonElement> services = new ArrayList<>();
        for (String name : List.of("service", "services")) {
            JsonElement fieldValue = field(object, name);
            if (fieldValue != null && !fieldValue.isJsonPrimitive()) {
                services.addAll(fieldValue instanceof JsonArray array ? array.asList() : List.of(fieldValue));
            }
        }
        if (services.isEmpty()) {
            // The input is either a registration request for one service, or the agent's map of services by id.
            boolean isSingleService = field(object, "name") != null && field(object, "port") != null;
            services.addAll(isSingleService ? List.of(object) : object.asMap().values());
            if (!isSingleService
                    && !services.stream()
                            .allMatch(candidate ->
                                    candidate instanceof JsonObject serviceObject && serviceObject.has("Service"))) {
                return false;
            }
        }
        if (services.isEmpty()) {
            return false;
        }
        services.forEach(service -> add(service.getAsJsonObject(), "", new JsonObject(), object));
        return true;
    }

    /** Adds one element of a health or catalog API response. Returns false if it has neither format. */
    private boolean addCatalogEntry(JsonElement element) {
        if (!(element instanceof JsonObject entry)) {
            return false;
        }
        if (entry.get("Service") instanceof JsonObject service && entry.get("Node") instanceof JsonObject node) {
            add(service, "", node, entry);
            return true;
        }
        if (entry.has("ServiceName")) {
            add(entry, "service", entry, entry);
        }
        return entry.has("ServiceName");
    }

    /**
     * Converts one service to a peer, or records why it is not imported.
     *
     * @param prefix the prefix of the service's field names: "service" in catalog responses, otherwise empty
     * @param entry the enclosing object, which may contain health check results
     */
    private void add(JsonObject service, String prefix, JsonObject node, JsonObject entry) {
        String name = firstNonEmpty(text(service, prefix + "name"), text(service, "service"));
        String id = firstNonEmpty(text(service, prefix + "id"), name);
        if (name.isEmpty()) {
            problems.add((id.isEmpty() ? "a service" : "the service with the id " + id) + " has no name");
            return;
        }
        if (!text(service, prefix + "kind").isEmpty()) {
            notes.add(id + " is one of Consul's own proxies or gateways, and is not imported");
            return;
        }
        // A Consul service id is unique only within its node, so the peer id includes the node name.
        String nodeName = text(node, "node");
        Peer.Builder peer = Peer.newBuilder()
                .setId(RecordNames.sanitize(nodeName.isEmpty() ? id : nodeName + "." + id))
                .setRole(name)
                .setRegion(text(node, "datacenter"));
        String unavailableReason = unavailableReason(entry);
        if (!unavailableReason.isEmpty()) {
            unavailableIds.add(peer.getId());
            notes.add(peer.getId() + " is " + unavailableReason + " in Consul, and is not imported");
            notes.add("previously imported peers are not changed; to stop traffic to one, run: omnirelay mesh"
                    + " peers cordon ID");
            return;
        }
        if (!(entry.get("Checks") instanceof JsonArray)) {
            notes.add("the file does not say which instances are healthy, so all are marked alive; to skip the"
                    + " critical ones, import the response of /v1/health/service/NAME");
        }
        String host =
                firstNonEmpty(text(service, prefix + "address"), firstNonEmpty(text(node, "address"), nodeAddress));
        // A whole number may have been parsed as "8080.0", so strip the fraction.
        addEndpoint(peer, host, text(service, prefix + "port").replaceFirst("\\.0*$", ""));
        if (field(service, prefix + "tags") instanceof JsonArray tags) {
            tags.forEach(tag -> addTag(peer, tag.getAsString()));
        }
        if (field(service, prefix + "meta") instanceof JsonObject meta) {
            meta.asMap().forEach((key, value) -> peer.getMetaBuilder().putLabels(key, value.getAsString()));
        }
        if (field(service, "check") != null || field(service, "checks") != null) {
            notes.add("health checks are not imported; to run them, use omnirelay mesh agent");
        }
        if (!ids.add(peer.getId())) {
            problems.add("two services would both become the peer " + peer.getId() + "; give each a different id");
        }
        peers.add(peer.build());
    }

    /** Returns why Consul considers the instance unavailable, or "" if it is passing or only has warnings. */
    private static String unavailableReason(JsonObject entry) {
        String unavailableReason = "";
        if (entry.get("Checks") instanceof JsonArray checks) {
            for (JsonElement element : checks) {
                JsonObject check = element.getAsJsonObject();
                String status = text(check, "status");
                if (status.equalsIgnoreCase("maintenance")
                        || text(check, "checkid").matches("_node_maintenance|_service_maintenance:.*")) {
                    return "in maintenance";
                }
                unavailableReason = status.equalsIgnoreCase("critical") ? "critical" : unavailableReason;
            }
        }
        return unavailableReason;
    }

    private void addEndpoint(Peer.Builder peer, String host, String port) {
        if (port.isEmpty() || port.equals("0")) {
            return;
        }
        if (host.isEmpty()) {
            problems.add(peer.getId() + " has no address, and the file does not contain its node's address; pass"
                    + " --node-address HOST, or import the response of /v1/catalog/service/" + peer.getRole());
            return;
        }
        String address = (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
        peer.addEndpoints(PeerEndpoint.newBuilder().setTransport("tcp").setAddress(address));
    }

    /** Tags are free text, so all are kept as capabilities. Those of the form key=value also become labels. */
    private static void addTag(Peer.Builder peer, String tag) {
        peer.addCapabilities(tag);
        if (tag.matches("[A-Za-z0-9][\\w.-]*=[\\w.-]*")) {
            peer.getMetaBuilder().putLabels(tag.substring(0, tag.indexOf('=')), tag.substring(tag.indexOf('=') + 1));
        }
    }

    private static String firstNonEmpty(String first, String second) {
        return first.isEmpty() ? second : first;
    }

    private static String text(JsonObject object, String name) {
        JsonElement value = field(object, name);
        return value == null ? "" : value.getAsString().strip();
    }

    private static @Nullable JsonElement field(JsonObject object, String name) {
        return object.entrySet().stream()
                .filter(member -> member.getKey().equalsIgnoreCase(name)
                        && !member.getValue().isJsonNull())
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }
}
