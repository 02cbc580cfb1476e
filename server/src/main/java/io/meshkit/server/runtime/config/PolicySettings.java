package io.meshkit.server.runtime.config;

import io.meshkit.server.runtime.config.ServerConfig.Policy;
import io.omnirelay.transport.policy.PolicyDocument;
import io.omnirelay.transport.policy.PolicyDocument.Deviation;
import io.omnirelay.transport.policy.PolicyDocument.Narrowing;
import io.omnirelay.transport.policy.PolicyReader;
import java.util.List;

/**
 * Declares the {@code transport-policy.*} settings, which restrict the transports (such as HTTP/3) and encodings that
 * clients may use for each endpoint, and converts their values to a {@link PolicyDocument}. In that document, a
 * {@link Narrowing} restricts an endpoint or a category of endpoints, and a {@link Deviation} is an approved, expiring
 * exception. Names are validated later, by the policy itself.
 */
public final class PolicySettings {

    static final Section ALL = new Section();

    public static final Setting<Boolean> LIVE = ALL.toggle("transport-policy.live", true)
            .means("Whether the restrictions and exceptions in the config document transport-policy also apply.")
            .hazard("if that document locks you out, set false to ignore it on this node")
            .reloadable();
    public static final Setting<String> CATEGORIES_NAME = ALL.text("transport-policy.categories[].name", null)
            .means("Category to restrict; see docs/reference/transport.md.")
            .reloadable();
    public static final Setting<String> CATEGORIES_TRANSPORTS = ALL.text("transport-policy.categories[].transports", "")
            .means("Allowed transports, comma-separated: http3, grpc-h3, grpc, http2, http1. Empty: all.")
            .reloadable();
    public static final Setting<String> CATEGORIES_ENCODINGS = ALL.text("transport-policy.categories[].encodings", "")
            .means("Allowed encodings, comma-separated: protobuf, json, raw. Empty: all.")
            .reloadable();
    public static final Setting<String> ENDPOINTS_NAME = ALL.text("transport-policy.endpoints[].name", null)
            .means("Endpoint to restrict.")
            .reloadable();
    public static final Setting<String> ENDPOINTS_TRANSPORTS = ALL.text("transport-policy.endpoints[].transports", "")
            .means("Allowed values, written as for a category. Empty: all.")
            .reloadable();
    public static final Setting<String> ENDPOINTS_ENCODINGS = ALL.text("transport-policy.endpoints[].encodings", "")
            .means("Allowed values, written as for a category. Empty: all.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_ENDPOINT = ALL.text("transport-policy.exceptions[].endpoint", "")
            .means("Endpoint to which the exception applies; set either this or category.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_CATEGORY = ALL.text("transport-policy.exceptions[].category", "")
            .means("Category to which the exception applies; set either this or endpoint.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_TRANSPORTS = ALL.text("transport-policy.exceptions[].transports", "")
            .means("Values that the exception allows. Empty: those that are already allowed.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_ENCODINGS = ALL.text("transport-policy.exceptions[].encodings", "")
            .means("Values that the exception allows. Empty: those that are already allowed.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_APPROVED_BY = ALL.text(
                    "transport-policy.exceptions[].approved-by", "")
            .means("Who approved the exception; required.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_REASON = ALL.text("transport-policy.exceptions[].reason", "")
            .means("Reason for the exception; required.")
            .reloadable();
    public static final Setting<String> EXCEPTIONS_EXPIRES = ALL.text("transport-policy.exceptions[].expires", "")
            .means("When the exception expires, in RFC 3339, at most 366 days ahead; required.")
            .hazard("after it expires, the node refuses to start, and calls that need the exception are refused")
            .reloadable();

    private PolicySettings() {}

    public static Policy readPolicy(ResolvedSettings values) {
        return new Policy(
                values.get(LIVE),
                new PolicyDocument(
                        readRestrictions(values, CATEGORIES_NAME, CATEGORIES_TRANSPORTS, CATEGORIES_ENCODINGS),
                        readRestrictions(values, ENDPOINTS_NAME, ENDPOINTS_TRANSPORTS, ENDPOINTS_ENCODINGS),
                        values.list(
                                EXCEPTIONS_ENDPOINT,
                                i -> new Deviation(
                                        values.get(EXCEPTIONS_ENDPOINT, i),
                                        values.get(EXCEPTIONS_CATEGORY, i),
                                        PolicyReader.words(values.get(EXCEPTIONS_TRANSPORTS, i)),
                                        PolicyReader.words(values.get(EXCEPTIONS_ENCODINGS, i)),
                                        values.get(EXCEPTIONS_APPROVED_BY, i),
                                        values.get(EXCEPTIONS_REASON, i),
                                        values.get(EXCEPTIONS_EXPIRES, i)))));
    }

    private static List<Narrowing> readRestrictions(
            ResolvedSettings values, Setting<String> name, Setting<String> transports, Setting<String> encodings) {
        return values.list(
                name,
                i -> new Narrowing(
                        values.get(name, i),
                        PolicyReader.words(values.get(transports, i)),
                        PolicyReader.words(values.get(encodings, i))));
    }
}
