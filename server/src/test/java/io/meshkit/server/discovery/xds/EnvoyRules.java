package io.meshkit.server.discovery.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UInt32Value;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.envoyproxy.envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate;
import io.envoyproxy.envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext;
import io.envoyproxy.envoy.extensions.upstreams.http.v3.HttpProtocolOptions;
import io.envoyproxy.pgv.validate.Validate;
import io.meshkit.domain.rows.Bytes;
import java.util.List;

/** Holds a resource to the rules that Envoy's protos state for their fields: what is required, lengths and ranges. */
final class EnvoyRules {
    private static final List<Message> KNOWN = List.of(
            Cluster.getDefaultInstance(),
            ClusterLoadAssignment.getDefaultInstance(),
            Listener.getDefaultInstance(),
            RouteConfiguration.getDefaultInstance(),
            HttpConnectionManager.getDefaultInstance(),
            PreviousHostsPredicate.getDefaultInstance(),
            Router.getDefaultInstance(),
            UpstreamTlsContext.getDefaultInstance(),
            HttpProtocolOptions.getDefaultInstance());

    private EnvoyRules() {}

    static Message checked(Any resource) {
        Message type = KNOWN.stream().filter(resource::isSameTypeAs).findFirst().orElseThrow();
        Message message =
                Bytes.parse(type.getParserForType(), resource.getValue().toByteArray());
        check(message);
        return message;
    }

    private static void check(Message message) {
        message.getDescriptorForType().getOneofs().stream()
                .filter(union -> union.getOptions().getExtension(Validate.required))
                .forEach(union -> assertThat(message.hasOneof(union))
                        .as(union.getFullName())
                        .isTrue());
        message.getAllFields()
                .keySet()
                .forEach(field -> assertThat(field.getOptions().getDeprecated())
                        .as("deprecated: %s", field)
                        .isFalse());
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Validate.FieldRules rules = field.getOptions().getExtension(Validate.rules);
            if (field.hasPresence() && !message.hasField(field)) {
                assertThat(rules.getMessage().getRequired() && field.getContainingOneof() == null)
                        .as("required: %s", field)
                        .isFalse();
            } else {
                check(field.getFullName(), message.getField(field), rules);
            }
        }
    }

    private static void check(String field, Object value, Validate.FieldRules rules) {
        switch (value) {
            case Any packed -> checked(packed);
            case UInt32Value wrapped -> check(field, wrapped.getValue(), rules);
            case Message inner -> check(inner);
            case String text
            when !rules.getString().getIgnoreEmpty() ->
                assertThat(text).as(field).hasSizeGreaterThanOrEqualTo((int)
                        rules.getString().getMinLen());
            case Integer number ->
                assertThat(number)
                        .as(field)
                        .isBetween(
                                rules.getUint32().getGte(),
                                rules.getUint32().hasLte() ? rules.getUint32().getLte() : Integer.MAX_VALUE);
            case List<?> items -> {
                assertThat(items).as(field).hasSizeGreaterThanOrEqualTo((int)
                        rules.getRepeated().getMinItems());
                items.forEach(item -> check(field, item, rules.getRepeated().getItems()));
            }
            default -> {}
        }
    }
}
