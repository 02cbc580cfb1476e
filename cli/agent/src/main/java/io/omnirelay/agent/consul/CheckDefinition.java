package io.omnirelay.agent.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.util.Durations;
import io.meshkit.v1.ProbeSpec;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.supervise.HealthChecks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A health check as an application has defined it in Consul's JSON.
 *
 * @param source the JSON, which is saved so that the check survives a restart
 * @param initial the check's state before its first result
 * @param probe what the agent runs; null for a TTL check, an alias and maintenance
 * @param alias the instance whose status this check repeats; null unless it is an alias
 * @param ttl how long a reported result is valid; zero unless this is a TTL check
 * @param deregisterAfter how long the check may be critical before its instance is deregistered; zero for no limit
 */
record CheckDefinition(
        JsonObject source,
        Check initial,
        @Nullable ProbeSpec probe,
        @Nullable Alias alias,
        Duration ttl,
        Duration deregisterAfter,
        int successesBeforePassing,
        int failuresBeforeWarning,
        int failuresBeforeCritical,
        int outputCharsMax) {
    /** The node is empty for this host, and the service id is empty for the checks of the node alone. */
    record Alias(String node, String serviceId) {}

    static final String NODE_MAINTENANCE = "_node_maintenance";

    /** If a check has several of these fields, Consul uses the first. */
    private static final List<String> TYPES = List.of("TTL", "HTTP", "TCP", "UDP", "GRPC", "H2PING");

    private static final int OUTPUT_CHARS_MAX = 1024;
    private static final long PROBE_TIME_MS_MAX = Duration.ofDays(1).toMillis();

    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);
    private static final Duration DEREGISTER_AFTER_MIN = Duration.ofMinutes(1);

    /** Parses and validates a definition. The id and the name are used if it has none. */
    static CheckDefinition parse(JsonElement json, String defaultId, String defaultName) {
        Fields fields = new Fields(json);
        if (Stream.of("Args", "ScriptArgs", "Script").anyMatch(fields::isSet)) {
            throw ApiException.invalid(
                    "Script checks are refused over HTTP, because any caller could run commands. Define the service"
                            + " with a command check in the agent's services file (--file).");
        }
        Alias alias = new Alias(fields.text("AliasNode"), fields.text("AliasService"));
        boolean isAlias = fields.isSet("AliasNode") || fields.isSet("AliasService");
        String type =
                TYPES.stream().filter(fields::isSet).findFirst().orElse("alias").toLowerCase(Locale.ROOT);
        if (isAlias != type.equals("alias")) {
            throw ApiException.invalid("A check needs either an alias (AliasService or AliasNode) or one of the fields "
                    + String.join(", ", TYPES) + ", but not both. Script checks are not supported.");
        }
        String id = fields.text("CheckID", fields.text("ID", defaultId));
        if (isReserved(id) || id.startsWith(maintenanceId(""))) {
            throw ApiException.invalid("The check id " + id + " is reserved. Use another CheckID.");
        }
        String status = requireStatus(fields.text("Status", CatalogInstance.CRITICAL));
        Duration ttl = fields.duration("TTL");
        Duration deregisterAfter = fields.duration("DeregisterCriticalServiceAfter");
        if (type.equals("ttl") && (ttl.isZero() || fields.isSet("Interval"))) {
            throw ApiException.invalid("A TTL check needs a TTL above zero, and cannot have an Interval.");
        }
        if (!ttl.isZero() && TYPES.stream().filter(fields::isSet).count() > 1) {
            throw ApiException.invalid("A check with a TTL cannot also have a target such as HTTP, TCP or GRPC.");
        }
        int failuresBeforeCritical = fields.number("FailuresBeforeCritical");
        CheckDefinition definition = new CheckDefinition(
                json.getAsJsonObject(),
                new Check(id, fields.text("Name", defaultName), type, fields.text("Notes"), status, "", false),
                isAlias || type.equals("ttl") ? null : probe(type, fields),
                isAlias ? alias : null,
                ttl,
                deregisterAfter.isZero() ? deregisterAfter : max(deregisterAfter, DEREGISTER_AFTER_MIN),
                fields.number("SuccessBeforePassing"),
                fields.isSet("FailuresBeforeWarning") ? fields.number("FailuresBeforeWarning") : failuresBeforeCritical,
                failuresBeforeCritical,
                fields.isSet("OutputMaxSize")
                        ? Math.min(fields.number("OutputMaxSize"), OUTPUT_CHARS_MAX)
                        : OUTPUT_CHARS_MAX);
        fields.allowOnly("default", "Namespace", "Partition");
        // As in Consul, a check may have options that only another type of check uses.
        TYPES.forEach(fields::ignore);
        fields.ignore("Interval", "Timeout", "Method", "Header", "Body", "DisableRedirects");
        fields.ignore("TLSServerName", "TLSSkipVerify", "TCPUseTLS", "GRPCUseTLS", "H2PingUseTLS");
        fields.ignore("Shell", "DockerContainerID", "ServiceID", "Token");
        fields.refuseOthers();
        return definition;
    }

    /** Returns true for ids that clients take as the state of a whole node, or that the agent itself adds. */
    static boolean isReserved(String id) {
        return id.equals(Listing.NODE_CHECK.id()) || id.equals(NODE_MAINTENANCE) || id.startsWith(Listing.PREFIX);
    }

    static String requireStatus(String status) {
        if (!List.of(CatalogInstance.PASSING, CatalogInstance.WARNING, CatalogInstance.CRITICAL)
                .contains(status)) {
            throw ApiException.invalid("The Status of a check must be passing, warning or critical.");
        }
        return status;
    }

    static String maintenanceId(String serviceId) {
        return serviceId.equals(Registration.HOST_ID) ? NODE_MAINTENANCE : "_service_maintenance:" + serviceId;
    }

    /** Returns the critical check by which Consul's clients recognize an instance in maintenance. */
    static CheckDefinition maintenance(String serviceId, String reason) {
        String id = maintenanceId(serviceId);
        String name = (id.equals(NODE_MAINTENANCE) ? "Node" : "Service") + " Maintenance Mode";
        Check check = new Check(id, name, "maintenance", reason, CatalogInstance.CRITICAL, "", false);
        return new CheckDefinition(
                new JsonObject(), check, null, null, Duration.ZERO, Duration.ZERO, 0, 0, 0, OUTPUT_CHARS_MAX);
    }

    String id() {
        return initial.id();
    }

    private static ProbeSpec probe(String type, Fields fields) {
        Duration interval = fields.duration("Interval");
        Duration timeout = fields.duration("Timeout");
        if (interval.isZero()) {
            throw ApiException.invalid("A check of the type " + type + " needs an Interval.");
        }
        try {
            ProbeSpec.Builder probe = ProbeSpec.newBuilder()
                    .setKind(type)
                    .setInterval(probeTime(max(interval, INTERVAL_MIN)))
                    .setTimeout(probeTime(timeout.isZero() ? TIMEOUT_DEFAULT : timeout));
            // Go calls this host if an address has only a port.
            String target = fields.text(type).replaceFirst("^(\\w+://)?:(?=\\d)", "$1localhost:");
            boolean mayUseTls = switch (type) {
                case "tcp" -> fields.flag("TCPUseTLS");
                case "grpc" -> fields.flag("GRPCUseTLS");
                case "h2ping" -> !fields.has("H2PingUseTLS") || fields.flag("H2PingUseTLS");
                default -> type.equals("http");
            };
            switch (type) {
                case "http" ->
                    probe.putParams("url", target)
                            .putParams("method", fields.text("Method", "GET"))
                            .putParams("body", fields.text("Body"))
                            .putParams("followRedirects", String.valueOf(!fields.flag("DisableRedirects")));
                case "grpc" -> probe.putParams("url", (mayUseTls ? "grpcs://" : "grpc://") + target);
                case "udp" -> probe.putParams("address", target);
                default -> probe.putParams("address", target).putParams("tls", String.valueOf(mayUseTls));
            }
            if (mayUseTls) {
                probe.putParams("skipVerify", String.valueOf(fields.flag("TLSSkipVerify")))
                        .putParams("serverName", fields.text("TLSServerName"));
            }
            List<String> headers = headerLines(fields.object("Header"));
            ProbeSpec spec = HealthChecks.withHeaders(probe.build(), type.equals("http") ? headers : List.of());
            return HealthChecks.withDefaults(List.of(spec), ProbeSpec.getDefaultInstance())
                    .getFirst();
        } catch (IllegalArgumentException e) {
            throw ApiException.invalid("Invalid check: " + e.getMessage());
        }
    }

    private static List<String> headerLines(JsonObject headers) {
        List<String> lines = new ArrayList<>();
        headers.asMap().forEach((name, values) -> {
            List<JsonElement> all = values instanceof JsonArray array ? array.asList() : List.of(values);
            Fields.texts("Header", all).forEach(value -> lines.add(name + ": " + value));
        });
        return lines;
    }

    private static com.google.protobuf.Duration probeTime(Duration time) {
        return Durations.fromMillis(Math.clamp(time.toMillis(), 1, PROBE_TIME_MS_MAX));
    }

    private static Duration max(Duration first, Duration second) {
        return first.compareTo(second) < 0 ? second : first;
    }
}
