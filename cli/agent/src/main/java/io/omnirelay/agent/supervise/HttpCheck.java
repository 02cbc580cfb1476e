package io.omnirelay.agent.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

/**
 * An HTTP health check of a local service, run by {@code mesh agent} and {@code mesh run}. It passes if a request
 * returns the status in {@code params.status}, by default any 2xx. It uses HTTP/1.1 without offering an upgrade to
 * HTTP/2, which some small servers reject. It opens its own socket, because the JDK's clients try only one address of a
 * host and do not send a custom Host header.
 */
final class HttpCheck implements Probe {
    /** The limit of Go's HTTP client, and so of Consul's checks. */
    private static final int REQUESTS_MAX = 10;

    /** The first request of a run, or one that follows a redirect. */
    private record Hop(String method, CheckUrl url, List<Map.Entry<String, String>> headers, String body) {}

    private final Hop first;
    private final Duration timeout;
    private final CheckHeaders headers;
    private final boolean followsRedirects;
    /** The required status code, or 0 for any 2xx. */
    private final int expectedStatus;

    /** Performs the TLS handshake for an https URL, and decides which server certificates to accept. */
    private final CheckTrust trust;

    HttpCheck(ProbeParams params) {
        CheckUrl url = CheckUrl.parse(params.required("url"));
        if (!url.scheme().matches("https?")) {
            throw new IllegalArgumentException("params.url must begin with http:// or https://");
        }
        String method = params.text("method", "GET");
        if (!method.matches("[A-Za-z-]+")) {
            throw new IllegalArgumentException("params.method must be an HTTP method, such as GET or POST");
        }
        timeout = params.timeout();
        headers = new CheckHeaders(params, url);
        first = new Hop(method, url, headers.configured(), params.text("body", ""));
        followsRedirects = params.text("followRedirects", "false").equals("true");
        expectedStatus = params.number("status", 0);
        trust = CheckTrust.of(params);
    }

    private static ClassicHttpRequest request(Hop hop) {
        ClassicHttpRequest request =
                new BasicClassicHttpRequest(hop.method(), null, null, hop.url().requestTarget());
        // The Host header omits the zone id (%eth0) of an IPv6 address.
        request.addHeader("Host", hop.url().authority().replaceFirst("%.*]", "]"));
        request.addHeader("User-Agent", "omnirelay-check");
        request.addHeader("Accept", "*/*");
        request.addHeader("Connection", "close");
        hop.headers().forEach(header -> request.removeHeaders(header.getKey()));
        hop.headers().stream()
                .filter(header -> !header.getValue().isEmpty())
                .forEach(header -> request.addHeader(header.getKey(), header.getValue()));
        if (!hop.body().isEmpty() || !hop.method().matches("GET|HEAD")) {
            byte[] body = hop.body().getBytes(StandardCharsets.UTF_8);
            request.setHeader("Content-Length", body.length);
            request.setEntity(new ByteArrayEntity(body, null));
        }
        return request;
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException, InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Hop hop = first;
        for (int count = 0; count < REQUESTS_MAX; count++) {
            CheckResponse response = send(hop, deadlineNanos);
            if (!followsRedirects || response.redirect().isEmpty()) {
                return outcome(response);
            }
            hop = follow(hop, response);
        }
        return Outcome.of(false, "still redirected after " + REQUESTS_MAX + " requests");
    }

    private CheckResponse send(Hop hop, long deadlineNanos)
            throws IOException, GeneralSecurityException, InterruptedException {
        CheckUrl url = hop.url();
        boolean secure = url.scheme().equals("https");
        int defaultPort = secure ? 443 : 80;
        try (Socket plainSocket =
                        new CheckTarget(url.host(), url.port() < 0 ? defaultPort : url.port(), timeout).connect();
                Socket socket = secure ? trust.startTls(plainSocket, url.host()) : plainSocket) {
            return CheckResponse.fetch(request(hop), socket, deadlineNanos);
        }
    }

    /** Returns the next request. Credentials go only to the first host and its subdomains. */
    private Hop follow(Hop hop, CheckResponse response) throws IOException {
        CheckUrl url = hop.url().resolve(response.redirect());
        if (!url.scheme().matches("https?")) {
            throw new IOException("cannot follow a redirect to the scheme " + url.scheme());
        }
        boolean isSameDomain = ("." + url.host()).endsWith("." + first.url().host());
        List<Map.Entry<String, String>> kept = hop.headers().stream()
                .filter(header -> isSameDomain || !header.getKey().matches("(?i)(proxy-)?authorization|cookie2?"))
                .filter(header -> !CheckUrl.hasHost(response.redirect())
                        || !header.getKey().equalsIgnoreCase("Host"))
                .toList();
        boolean repeatsRequest = response.status() == 307
                || response.status() == 308
                || hop.method().equals("HEAD");
        return repeatsRequest ? new Hop(hop.method(), url, kept, hop.body()) : new Hop("GET", url, kept, "");
    }

    private Outcome outcome(CheckResponse response) {
        int status = response.status();
        boolean ok = expectedStatus == 0 ? status / 100 == 2 : status == expectedStatus;
        // Hides the request's secrets, which an error page may repeat.
        String output = ok ? "" : headers.redact(response.body()).strip().replaceAll("\\s+", " ");
        String note = !ok && !followsRedirects && status / 100 == 3 ? " (redirects are not followed)" : "";
        return Outcome.of(ok, CheckMessages.of(CheckMessages.httpStatus(status) + note, output));
    }
}
