package io.meshkit.server.security.jwt;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.text.ParseException;
import java.util.Collection;
import java.util.Map;

/**
 * An issuer's description of itself, as in OpenID Connect Discovery. Each field is checked only when it is used, so that an
 * odd value in another one stops nothing.
 */
record ProviderDescription(Map<String, Object> fields) {
    static ProviderDescription parse(String issuer, String json) throws IOException {
        try {
            ProviderDescription description = new ProviderDescription(JSONObjectUtils.parse(json));
            if (!issuer.equals(description.fields.get("issuer"))) {
                throw new IOException(issuer + " describes the issuer " + description.fields.get("issuer")
                        + ", which differs from that in the node's settings");
            }
            return description;
        } catch (ParseException e) {
            throw new IOException(issuer + " does not describe an OpenID provider: " + e.getMessage(), e);
        }
    }

    boolean offers(String endpoint) {
        return fields.get(endpoint) instanceof String address && !address.isEmpty();
    }

    /** @throws IOException unless the field has an https address */
    URI endpoint(String name) throws IOException {
        try {
            if (!offers(name)) {
                throw new IOException("the issuer's description has no " + name);
            }
            return IssuerClient.requireSecure(new URI(String.valueOf(fields.get(name))));
        } catch (URISyntaxException e) {
            throw new IOException("the " + name + " in the issuer's description is not an address", e);
        }
    }

    /** Returns true if the list has the value, or if the issuer does not publish that list. */
    boolean maySupport(String list, String value) {
        return !(fields.get(list) instanceof Collection<?> values) || values.contains(value);
    }

    /** See RFC 9207. */
    boolean namesItselfInRedirects() {
        return Boolean.TRUE.equals(fields.get("authorization_response_iss_parameter_supported"));
    }
}
