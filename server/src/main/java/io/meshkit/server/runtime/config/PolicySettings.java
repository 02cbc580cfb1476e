package io.meshkit.server.runtime.config;

import static io.meshkit.server.runtime.config.Setting.text;
import static io.meshkit.server.runtime.config.Setting.toggle;

import io.meshkit.server.runtime.config.ServerConfig.Policy;
import io.omnirelay.transport.policy.PolicyDocument;
import io.omnirelay.transport.policy.PolicyDocument.Deviation;
import io.omnirelay.transport.policy.PolicyDocument.Narrowing;
import io.omnirelay.transport.policy.PolicyReader;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Declares the {@code transport-policy.*} settings, which restrict the transports (such as HTTP/3) and encodings that
 * clients may use for each endpoint, and converts their values to a {@link PolicyDocument}. In that document, a
 * {@link Narrowing} restricts an endpoint or a category of endpoints, and a {@link Deviation} is an approved, expiring
 * exception. Names are validated later, by the policy itself.
 */
public final class PolicySettings {
    private static final String SECTION = "transport-policy.";

    private PolicySettings() {}

    static final List<Setting> ALL = List.of(
            toggle(
                            "transport-policy.live",
                            true,
                            "Whether the restrictions and exceptions in the config document transport-policy also"
                                    + " apply.")
                    .hazard("if that document locks you out, set false to ignore it on this node")
                    .reloadable(),
            text("transport-policy.categories[].name", null, "Category to restrict; see docs/reference/transport.md.")
                    .reloadable(),
            text(
                            "transport-policy.categories[].transports",
                            "",
                            "Allowed transports, comma-separated: http3, grpc-h3, grpc, http2, http1. Empty: all.")
                    .reloadable(),
            text(
                            "transport-policy.categories[].encodings",
                            "",
                            "Allowed encodings, comma-separated: protobuf, json, raw. Empty: all.")
                    .reloadable(),
            text("transport-policy.endpoints[].name", null, "Endpoint to restrict.")
                    .reloadable(),
            text(
                            "transport-policy.endpoints[].transports",
                            "",
                            "Allowed values, written as for a category. Empty:" + " all.")
                    .reloadable(),
            text("transport-policy.endpoints[].encodings", "", "Allowed values, written as for a category. Empty: all.")
                    .reloadable(),
            text(
                            "transport-policy.exceptions[].endpoint",
                            "",
                            "Endpoint to which the exception applies; set either" + " this or category.")
                    .reloadable(),
            text(
                            "transport-policy.exceptions[].category",
                            "",
                            "Category to which the exception applies; set either" + " this or endpoint.")
                    .reloadable(),
            text(
                            "transport-policy.exceptions[].transports",
                            "",
                            "Values that the exception allows. Empty: those that" + " are already allowed.")
                    .reloadable(),
            text(
                            "transport-policy.exceptions[].encodings",
                            "",
                            "Values that the exception allows. Empty: those that" + " are already allowed.")
                    .reloadable(),
            text("transport-policy.exceptions[].approved-by", "", "Who approved the exception; required.")
                    .reloadable(),
            text("transport-policy.exceptions[].reason", "", "Reason for the exception; required.")
                    .reloadable(),
            text(
                            "transport-policy.exceptions[].expires",
                            "",
                            "When the exception expires, in RFC 3339, at most 366 days ahead; required.")
                    .hazard("after it expires, the node refuses to start, and calls that need the exception are"
                            + " refused")
                    .reloadable());

    public static boolean servesHttp3(ResolvedSettings values) {
        return values.isEnabled("http3.enabled");
    }

    public static Policy readPolicy(ResolvedSettings values) {
        // "live" says whether the restrictions in the config document transport-policy also apply.
        return new Policy(
                values.isEnabled(SECTION + "live"),
                new PolicyDocument(
                        readRestrictions(values, SECTION + "categories"),
                        readRestrictions(values, SECTION + "endpoints"),
                        elementPrefixes(values, SECTION + "exceptions").stream()
                                .map(element -> readException(values, element))
                                .toList()));
    }

    private static List<String> elementPrefixes(ResolvedSettings values, String list) {
        return IntStream.range(0, values.count(list))
                .mapToObj(index -> list + "[" + index + "].")
                .toList();
    }

    private static List<Narrowing> readRestrictions(ResolvedSettings values, String list) {
        return elementPrefixes(values, list).stream()
                .map(element -> new Narrowing(
                        values.text(element + "name"),
                        PolicyReader.words(values.text(element + "transports")),
                        PolicyReader.words(values.text(element + "encodings"))))
                .toList();
    }

    private static Deviation readException(ResolvedSettings values, String element) {
        return new Deviation(
                values.text(element + "endpoint"),
                values.text(element + "category"),
                PolicyReader.words(values.text(element + "transports")),
                PolicyReader.words(values.text(element + "encodings")),
                values.text(element + "approved-by"),
                values.text(element + "reason"),
                values.text(element + "expires"));
    }
}
