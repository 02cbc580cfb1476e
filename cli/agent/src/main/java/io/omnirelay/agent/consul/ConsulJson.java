package io.omnirelay.agent.consul;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Origin;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.CatalogInstance.Weights;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Converts an {@link CatalogInstance} and its parts to and from the JSON of Consul's API. */
final class ConsulJson {
    private static final Gson GSON = new Gson();

    private ConsulJson() {}

    /** Builds an object from alternating names and values. */
    static JsonObject object(Object... namesAndValues) {
        JsonObject object = new JsonObject();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            Object value = namesAndValues[i + 1];
            object.add((String) namesAndValues[i], value instanceof JsonElement json ? json : tree(value));
        }
        return object;
    }

    /** Converts a string, a number, a boolean, or a collection of them. */
    static JsonElement tree(Object value) {
        return GSON.toJsonTree(value);
    }

    static JsonArray array(Stream<? extends JsonElement> elements) {
        JsonArray array = new JsonArray();
        elements.forEach(array::add);
        return array;
    }

    /** Adds the indexes that Consul has in every record of its catalog. */
    static JsonObject indexed(JsonObject record, long index) {
        record.addProperty("CreateIndex", index);
        record.addProperty("ModifyIndex", index);
        return record;
    }

    static String nodeId(Node node) {
        return UUID.nameUUIDFromBytes(node.name().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    static JsonObject node(Node node, String datacenter) {
        return object(
                "ID", nodeId(node),
                "Node", node.name(),
                "Address", node.address(),
                "Datacenter", datacenter,
                "TaggedAddresses", object("lan", node.address(), "wan", node.address()),
                "Meta", node.meta());
    }

    static JsonObject service(Service service) {
        JsonObject json = object(
                "ID", service.id(),
                "Service", service.name(),
                "Tags", service.tags(),
                "Address", service.address(),
                "Port", service.port(),
                "Meta", service.meta(),
                "Weights",
                        object(
                                "Passing",
                                service.weights().passing(),
                                "Warning",
                                service.weights().warning()),
                "EnableTagOverride", service.enableTagOverride());
        if (!service.taggedAddresses().isEmpty()) {
            json.add("TaggedAddresses", service.taggedAddresses());
        }
        service.extras().asMap().forEach(json::add);
        return json;
    }

    static JsonObject check(CatalogInstance instance, Check check) {
        return object(
                "Node", instance.node().name(),
                "CheckID", check.id(),
                "Name", check.name(),
                "Status", check.status(),
                "Notes", check.notes(),
                "Output", check.output(),
                "ServiceID", check.ofNode() ? "" : instance.service().id(),
                "ServiceName", check.ofNode() ? "" : instance.service().name(),
                "ServiceTags", check.ofNode() ? List.of() : instance.service().tags(),
                "Type", check.type(),
                "Definition", new JsonObject());
    }

    /** Returns an element of the response of {@code /v1/health/service}. */
    static JsonObject healthEntry(CatalogInstance instance, String datacenter, long index) {
        return object(
                "Node", indexed(node(instance.node(), datacenter), index),
                "Service", indexed(service(instance.service()), index),
                "Checks", array(instance.checks().stream().map(check -> indexed(check(instance, check), index))));
    }

    /** Returns an element of the response of {@code /v1/catalog/service}. */
    static JsonObject catalogEntry(CatalogInstance instance, String datacenter, long index) {
        return indexed(flatten(node(instance.node(), datacenter), service(instance.service())), index);
    }

    /** Adds the fields of a service to those of its node, under the names that they have in the catalog. */
    static JsonObject flatten(JsonObject node, JsonObject service) {
        node.add("NodeMeta", node.remove("Meta"));
        node.addProperty("ServiceKind", "");
        service.asMap()
                .forEach((name, value) -> node.add(name.equals("Service") ? "ServiceName" : "Service" + name, value));
        return node;
    }

    /** Returns only what {@link #readInstance} needs, so that the checks do not repeat the tags. */
    static JsonObject compact(CatalogInstance instance) {
        Node node = instance.node();
        JsonObject json = object(
                "Node", object("Node", node.name(), "Address", node.address(), "Meta", node.meta()),
                "Service", service(instance.service()),
                "Checks", array(instance.checks().stream().map(ConsulJson::compact)));
        if (instance.origin() == Origin.ATTACHED_AGENT) {
            json.addProperty("Attached", true);
        }
        if (!instance.gaps().isEmpty()) {
            json.add("Gaps", tree(instance.gaps()));
        }
        return json;
    }

    static JsonObject compact(Check check) {
        return object(
                "CheckID", check.id(),
                "Name", check.name(),
                "Type", check.type(),
                "Notes", check.notes(),
                "Status", check.status(),
                "Output", check.output());
    }

    /** Reads a {@link #healthEntry} or the {@link #compact} form. */
    static CatalogInstance readInstance(JsonElement json) {
        Fields entry = new Fields(json);
        Fields service = new Fields(entry.object("Service"));
        return new CatalogInstance(
                readNode(entry.object("Node")),
                readService(service, service.text("Service")),
                entry.list("Checks").stream().map(ConsulJson::readCheck).toList(),
                entry.flag("Attached") ? Origin.ATTACHED_AGENT : Origin.AGENT,
                entry.texts("Gaps"));
    }

    static Node readNode(JsonElement json) {
        Fields node = new Fields(json);
        return new Node(node.text("Node"), node.text("Address"), node.textMap("Meta"));
    }

    static Service readService(Fields service, String name) {
        Fields weights = new Fields(service.object("Weights"));
        return new Service(
                service.text("ID", name),
                name,
                service.texts("Tags"),
                service.text("Address"),
                service.number("Port"),
                service.textMap("Meta"),
                service.isSet("Weights")
                        ? new Weights(weights.number("Passing"), weights.number("Warning"))
                        : Weights.DEFAULT,
                service.flag("EnableTagOverride"),
                readTaggedAddresses(service),
                readExtras(service));
    }

    /** Checks the types, because DNS answers use these addresses. */
    private static JsonObject readTaggedAddresses(Fields service) {
        JsonObject tagged = service.object("TaggedAddresses");
        Fields fields = new Fields(tagged);
        tagged.keySet().forEach(tag -> new Fields(fields.object(tag)).text("Address"));
        return tagged;
    }

    /** Only the instances of the old Consul agent can have the fields of Connect, or several ports. */
    private static JsonObject readExtras(Fields service) {
        Fields locality = new Fields(service.object("Locality"));
        JsonObject extras = object(
                "SocketPath", service.text("SocketPath"),
                "Locality", object("Region", locality.text("Region"), "Zone", locality.text("Zone")),
                "Kind", service.text("Kind").equals("typical") ? "" : service.text("Kind"),
                "Proxy", service.object("Proxy"),
                "Connect", service.object("Connect"),
                "Ports", service.list("Ports"));
        extras.entrySet().removeIf(field -> Fields.isEmpty(field.getValue()));
        return extras;
    }

    static Check readCheck(JsonElement json) {
        Fields check = new Fields(json);
        return new Check(
                check.text("CheckID"),
                check.text("Name"),
                check.text("Type"),
                check.text("Notes"),
                check.text("Status"),
                check.text("Output"),
                check.isSet("Node") && !check.isSet("ServiceID"));
    }
}
