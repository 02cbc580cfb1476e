package io.omnirelay.agent.consul.http;

import java.util.List;

/**
 * One endpoint of the Consul API.
 *
 * @param path the whole path, or a prefix that ends with a slash and is followed by a name
 * @param parameters the query parameters that it accepts, besides those that every endpoint does
 */
public record ConsulRoute(String method, String path, List<String> parameters, Handler handler) {
    /** Answers a request. The name is the rest of the path after a prefix. */
    public interface Handler {
        ConsulResponse handle(Request request, String name) throws InterruptedException;
    }

    public boolean matches(Request request) {
        return path.endsWith("/")
                ? request.path().startsWith(path)
                : request.path().equals(path);
    }

    public ConsulResponse answer(Request request) throws InterruptedException {
        request.require(method, parameters);
        String name = request.path().substring(path.length());
        if (path.endsWith("/") && name.isEmpty()) {
            throw ApiException.invalid("The path is incomplete. Add a name or an ID after " + path + ".");
        }
        return handler.handle(request, name);
    }
}
