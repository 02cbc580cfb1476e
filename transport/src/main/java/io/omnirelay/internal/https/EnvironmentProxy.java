package io.omnirelay.internal.https;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Selects the proxy that the variables HTTPS_PROXY and NO_PROXY name, which the JDK does not read. Loopback never uses it. */
final class EnvironmentProxy extends ProxySelector {
    private static final int HTTP_PORT = 80;

    private final Proxy proxy;
    private final List<String> exceptions;

    private EnvironmentProxy(Proxy proxy, List<String> exceptions) {
        this.proxy = proxy;
        this.exceptions = exceptions;
    }

    /** Without the variable, the JDK's own system properties apply. */
    static ProxySelector of(Map<String, String> environment) throws IOException {
        String address = variable(environment, "HTTPS_PROXY");
        if (address.isEmpty()) {
            return ProxySelector.getDefault();
        }
        URI uri;
        try {
            uri = new URI(address.contains("://") ? address : "http://" + address).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw invalid();
        }
        if (!"http".equalsIgnoreCase(uri.getScheme()) || uri.getHost() == null) {
            throw invalid();
        }
        return new EnvironmentProxy(
                new Proxy(
                        Proxy.Type.HTTP,
                        InetSocketAddress.createUnresolved(
                                uri.getHost(), uri.getPort() < 0 ? HTTP_PORT : uri.getPort())),
                Stream.of(variable(environment, "NO_PROXY")
                                .toLowerCase(Locale.ROOT)
                                .split("[,\\s]+", -1))
                        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
                        .filter(entry -> !entry.isEmpty())
                        .toList());
    }

    /** The value is left out, because it may have a password. */
    private static IOException invalid() {
        return new IOException("HTTPS_PROXY is not an address such as http://proxy.example.com:3128");
    }

    private static String variable(Map<String, String> environment, String name) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""))
                .strip();
    }

    @Override
    public List<Proxy> select(URI uri) {
        String host = Objects.requireNonNullElse(uri.getHost(), "").toLowerCase(Locale.ROOT);
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        boolean isDirect = !"https".equalsIgnoreCase(uri.getScheme())
                || (literal == null ? host.equals("localhost") : literal.isLoopbackAddress())
                || exceptions.stream()
                        .anyMatch(entry -> entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
        return List.of(isDirect ? Proxy.NO_PROXY : proxy);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress address, IOException failure) {
        // There is no other proxy to try.
    }
}
