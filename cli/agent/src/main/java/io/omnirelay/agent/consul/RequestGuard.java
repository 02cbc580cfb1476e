package io.omnirelay.agent.consul;

import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.Request;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Refuses the requests that no endpoint may see: those of web pages, without the token, or for another datacenter. */
final class RequestGuard {
    private static final Pattern LOCAL_HOST =
            Pattern.compile("(?i)(localhost\\.?|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d+)?");

    private RequestGuard() {}

    static void check(Request request, ConsulSettings settings) {
        // A browser sends "none" only for an address that its user has typed.
        if (request.headers().containsKey("origin")
                || !List.of("", "none").contains(request.header("sec-fetch-site"))) {
            throw new ApiException(403, "Requests from web pages are not allowed. Use a Consul client or curl.");
        }
        if (!settings.token().isEmpty()) {
            if (!MessageDigest.isEqual(
                    token(request).getBytes(StandardCharsets.UTF_8),
                    settings.token().getBytes(StandardCharsets.UTF_8))) {
                throw new ApiException(
                        403,
                        "Permission denied. Send the token from the agent's --consul-token-file in the header"
                                + " X-Consul-Token.");
            }
        } else if (request.headers().containsKey("host")
                && !LOCAL_HOST.matcher(request.header("host")).matches()) {
            // A web page can make its own host name resolve to the loopback address (DNS rebinding).
            // Browsers always send the header, unlike some clients of HTTP/1.0.
            throw new ApiException(
                    403,
                    "This agent has no token, so it accepts only localhost or an IP address in the Host header. To use"
                            + " a host name, start the agent with --consul-token-file.");
        }
        for (String datacenter : request.values("dc")) {
            // The endpoints of the agent itself ignore the datacenter.
            if (!request.path().startsWith("/v1/agent/")
                    && !datacenter.isEmpty()
                    && !datacenter.equalsIgnoreCase(settings.datacenter())) {
                throw ApiException.unsupported("This agent serves only the datacenter " + settings.datacenter()
                        + ". Omit the parameter dc, or call an agent in the other datacenter.");
            }
        }
        boolean isDefault = Stream.of(
                        request.value("ns"),
                        request.value("partition"),
                        request.header("x-consul-namespace"),
                        request.header("x-consul-partition"))
                .allMatch(name -> name.isEmpty() || name.equals("default"));
        if (!isDefault) {
            throw ApiException.unsupported(
                    "Consul's namespaces and partitions are not supported. Omit them from the request.");
        }
    }

    private static String token(Request request) {
        if (!request.value("token").isEmpty()) {
            return request.value("token");
        }
        return request.header("x-consul-token").isEmpty()
                ? request.header("authorization").replaceFirst("(?i)^Bearer +", "")
                : request.header("x-consul-token");
    }
}
