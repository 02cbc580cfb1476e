package io.omnirelay.agent.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.CatalogInstance.Weights;
import io.omnirelay.agent.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The body of a request that registers an instance: its description and its health checks. */
record ServiceDefinition(Service service, List<CheckDefinition> checks) {
    static final int NAME_CHARS_MAX = 256;

    private static final int META_MAX = 64;
    private static final int META_VALUE_CHARS_MAX = 512;
    private static final int UINT16_MAX = 65_535;

    /** Parses and validates a definition. */
    static ServiceDefinition parse(JsonElement json) {
        Fields fields = new Fields(json);
        Service service = ConsulJson.readService(fields, fields.text("Name"));
        validate(service);
        List<JsonElement> given = Stream.concat(Stream.of(fields.object("Check")), fields.list("Checks").stream())
                .filter(check -> !Fields.isEmpty(check))
                .toList();
        // Even an empty object asks for a sidecar.
        if (new Fields(fields.object("Connect")).has("SidecarService")) {
            throw ApiException.invalid("Connect sidecars are not supported. Remove Connect.SidecarService.");
        }
        fields.allowOnly("default", "Namespace", "Partition");
        fields.ignore("Token");
        fields.refuseOthers();
        List<CheckDefinition> checks = new ArrayList<>();
        for (JsonElement check : given) {
            String defaultId = "service:" + service.id() + (given.size() == 1 ? "" : ":" + (checks.size() + 1));
            checks.add(CheckDefinition.parse(check, defaultId, "Service '" + service.name() + "' check"));
        }
        return new ServiceDefinition(service, checks);
    }

    private static void validate(Service service) {
        if (service.name().isBlank()) {
            throw ApiException.invalid("The service needs a Name.");
        }
        if (service.name().length() > NAME_CHARS_MAX || service.id().length() > NAME_CHARS_MAX) {
            throw ApiException.invalid("The Name and the ID can have at most " + NAME_CHARS_MAX + " characters.");
        }
        if (service.port() > UINT16_MAX) {
            throw ApiException.invalid("The Port must be from 0 to 65535.");
        }
        if (List.of("0.0.0.0", "::", "[::]").contains(service.address())) {
            throw ApiException.invalid("The Address cannot be a wildcard. Omit it to use the address of this host.");
        }
        for (String field : List.of("Kind", "Proxy", "Connect", "Ports")) {
            if (service.extras().has(field)) {
                throw ApiException.invalid(
                        "The field " + field + " is not supported. Remove it from the service definition.");
            }
        }
        Weights weights = service.weights();
        if (weights.passing() < 1 || Math.max(weights.passing(), weights.warning()) > UINT16_MAX) {
            throw ApiException.invalid("In Weights, Passing must be from 1 to 65535, and Warning from 0 to 65535.");
        }
        if (service.meta().size() > META_MAX) {
            throw ApiException.invalid("Meta can have at most " + META_MAX + " entries.");
        }
        service.meta().forEach((key, value) -> {
            if (!key.matches("[\\w-]{1,128}")) {
                throw ApiException.invalid(
                        "A key in Meta must be 1 to 128 letters, digits, hyphens or underscores. Dots are not"
                                + " allowed.");
            }
            if (value.length() > META_VALUE_CHARS_MAX) {
                throw ApiException.invalid(
                        "The value of " + key + " in Meta can have at most " + META_VALUE_CHARS_MAX + " characters.");
            }
        });
        for (JsonElement tagged : service.taggedAddresses().asMap().values()) {
            if (!isAddress(new Fields(tagged))) {
                throw ApiException.invalid("Each of the TaggedAddresses needs an Address and a valid Port.");
            }
        }
    }

    private static boolean isAddress(Fields tagged) {
        return !tagged.text("Address").isEmpty() && tagged.number("Port") <= UINT16_MAX;
    }

    /** Returns true if a request could have registered this description. */
    static boolean isValid(Service service) {
        try {
            validate(service);
            return true;
        } catch (ApiException e) {
            return false;
        }
    }

    /** Returns the definition in the form that {@link #parse} and Consul accept, with the id and name of each check. */
    JsonObject toJson() {
        JsonObject json = ConsulJson.service(service);
        json.add("Name", json.remove("Service"));
        json.add(
                "Checks",
                ConsulJson.array(checks.stream()
                        .filter(check -> !check.initial().isMaintenance())
                        .map(ServiceDefinition::withIdAndName)));
        return json;
    }

    private static JsonObject withIdAndName(CheckDefinition check) {
        JsonObject json = check.source().deepCopy();
        json.keySet().removeIf(name -> name.matches("(?i)(check_?)?id|name|token|service_?id|namespace|partition"));
        json.addProperty("CheckID", check.id());
        json.addProperty("Name", check.initial().name());
        return json;
    }

    /** Guesses the peer's transport from a check of the service's own port, because Consul has no such field. */
    String transport() {
        Pattern ownPort = Pattern.compile("(?s)(https?|grpc)s?://[^/?]*:" + service.port() + "([/?].*)?");
        return checks.stream()
                .map(CheckDefinition::probe)
                .filter(Objects::nonNull)
                .map(probe -> ownPort.matcher(probe.getParamsOrDefault("url", "")))
                .filter(Matcher::matches)
                .map(url -> url.group(1))
                .findFirst()
                .orElse("tcp");
    }
}
