package io.omnirelay.cli.ops.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.GeneralSecurityException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * Passes if a GET request returns a 2xx status, or the one in {@code params.status}. Unlike the http probe, it speaks
 * plain HTTP/1.1, because some small servers reject an offer to upgrade, and it starts no threads.
 */
final class HttpCheck implements Probe {
    private static final int BODY_BYTES_MAX = 64 << 10;

    private final URI url;
    private final int expected;
    private final int timeoutMs;
    private final CheckTrust trust;

    HttpCheck(ProbeParams params) {
        url = HealthChecks.url(params.required("url"));
        if (!url.getScheme().matches("https?")) {
            throw new IllegalArgumentException("params.url must begin with http:// or https://");
        }
        expected = params.number("status", 0);
        timeoutMs = (int) params.timeout().toMillis();
        trust = CheckTrust.of(params);
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException {
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
        try {
            if (connection instanceof HttpsURLConnection secure) {
                SSLContext tls = SSLContext.getInstance("TLS");
                tls.init(null, trust.managers(), null);
                secure.setSSLSocketFactory(tls.getSocketFactory());
            }
            connection.setInstanceFollowRedirects(false);
            connection.setConnectTimeout(timeoutMs);
            connection.setReadTimeout(timeoutMs);
            connection.setRequestProperty("Connection", "close");
            connection.setRequestProperty("User-Agent", "omnirelay-check");
            int status = connection.getResponseCode();
            // Servers log an error if their client hangs up before the end of the response.
            try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                if (body != null) {
                    body.readNBytes(BODY_BYTES_MAX);
                }
            }
            return Outcome.of(expected == 0 ? status / 100 == 2 : status == expected, "status " + status);
        } finally {
            connection.disconnect();
        }
    }
}
