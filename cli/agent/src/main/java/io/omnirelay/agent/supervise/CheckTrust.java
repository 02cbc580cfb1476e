package io.omnirelay.agent.supervise;

import io.meshkit.probes.ProbeParams;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.omnirelay.internal.https.HostAuthorities;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.StandardConstants;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sets up TLS for the connections of a health check, which verifies the server against the CAs in a file.
 *
 * @param file a PEM file, which is read for each connection because it may be rotated; empty for the system's CAs
 * @param skipsVerification true if any certificate is accepted
 * @param serverName the name that the certificate must have; empty for the host that is called
 */
record CheckTrust(String file, boolean skipsVerification, String serverName) {
    /** Takes the file from the check's optional {@code ca} parameter, and verifies that it is readable. */
    static CheckTrust of(ProbeParams params) {
        String file = params.text("ca", "");
        if (!file.isEmpty() && !Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException(
                    "params.ca: cannot read " + file + "; check the path and the file's permissions");
        }
        return new CheckTrust(file, params.text("skipVerify", "false").equals("true"), params.text("serverName", ""));
    }

    /** Like {@link #of}, but returns null unless the parameter {@code tls} is true. */
    static @Nullable CheckTrust ifEnabled(ProbeParams params) {
        return params.text("tls", "false").equals("true") ? of(params) : null;
    }

    /** Starts TLS on a connection to the host. */
    SSLSocket startTls(Socket plainSocket, String host, String... applicationProtocols)
            throws IOException, GeneralSecurityException {
        String name = (serverName.isEmpty() ? host : serverName).replaceFirst("\\.$", "");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {trustManager(name)}, null);
        SSLSocket socket =
                (SSLSocket) tls.getSocketFactory().createSocket(plainSocket, name, plainSocket.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (!name.matches("[0-9.]+|.*:.*")) {
            // The host is not an IP address, so send SNI. By itself the JDK omits SNI for names that have no dot or
            // have an underscore.
            byte[] encoded = name.getBytes(StandardCharsets.US_ASCII);
            parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, encoded) {}));
        }
        parameters.setApplicationProtocols(applicationProtocols);
        socket.setSSLParameters(parameters);
        return socket;
    }

    TrustManager trustManager(String host) throws IOException, GeneralSecurityException {
        if (skipsVerification) {
            return InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0];
        }
        X509TrustManager manager = file.isEmpty() ? HostAuthorities.ofSystem() : HostAuthorities.ofFile(Path.of(file));
        // The JDK's host name verification rejects underscores, which container names often have.
        return host.contains("_") ? new ContainerNameTrust(manager, host) : manager;
    }
}
