package io.omnirelay.transport.http;

import io.netty.handler.codec.http.HttpHeaders;

/**
 * The method, target and headers of an HTTP request: everything but its body.
 *
 * @param method the case-sensitive HTTP method, as it was sent
 * @param target the raw path and query, starting with a slash, or {@code *}
 * @param headers the request headers, which must not be modified
 * @param isHttp10 if true, a response of unknown length ends by closing the connection, whether or not it is complete
 */
public record RequestHead(
        String method, String target, HttpHeaders headers, ConnectionInfo connection, boolean isHttp10) {
    /** Returns the raw path, without the query. */
    public String path() {
        int queryStart = target.indexOf('?');
        return queryStart < 0 ? target : target.substring(0, queryStart);
    }

    /** Returns the raw query without the question mark, or an empty string. */
    public String query() {
        int queryStart = target.indexOf('?');
        return queryStart < 0 ? "" : target.substring(queryStart + 1);
    }
}
