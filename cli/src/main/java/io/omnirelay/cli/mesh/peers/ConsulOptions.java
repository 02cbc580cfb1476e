package io.omnirelay.cli.mesh.peers;

import io.omnirelay.agent.consul.ConsulSettings;
import io.omnirelay.cli.common.StateDirectory;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code mesh agent} that set up its Consul API. */
final class ConsulOptions {
    private static final int TOKEN_CHARS_MIN = 16;

    @Option(
            names = "--consul-api",
            paramLabel = "HOST:PORT",
            description = "Serve Consul's API for discovery and registration here, usually 127.0.0.1:8500.")
    @Nullable
    String listen;

    @Option(
            names = "--consul-token-file",
            paramLabel = "FILE",
            description = "File with the token that clients must send. Required unless HOST is a loopback address.")
    @Nullable
    Path tokenFile;

    @Option(
            names = "--consul-node",
            paramLabel = "NAME",
            description = "This host's unique name in the catalog. Default: its host name.")
    @Nullable
    String node;

    @Option(
            names = "--consul-advertise",
            paramLabel = "HOST",
            description = "Address of services that register without one. Default: this host's only IPv4 address.")
    @Nullable
    String advertise;

    @Option(names = "--consul-node-meta", paramLabel = "KEY=VALUE", description = "Metadata of this host. Repeatable.")
    Map<String, String> nodeMeta = new TreeMap<>();

    @Option(names = "--consul-datacenter", paramLabel = "NAME", description = "The datacenter's name. Default: dc1.")
    @Nullable
    String datacenter;

    @Option(
            names = "--consul-data",
            paramLabel = "DIR",
            description = "Where registrations are saved. Default: consul/NODE in the state directory.")
    @Nullable
    Path directory;

    @Option(
            names = "--consul-old-agent",
            paramLabel = "URL",
            description = "During a migration, this host's Consul agent. It gets every registration too, its catalog"
                    + " is included in the answers, and it answers the requests that this agent does not serve.")
    @Nullable
    String oldAgent;

    @Option(names = "--consul-old-token-file", paramLabel = "FILE", description = "File with that agent's ACL token.")
    @Nullable
    Path oldTokenFile;

    @Option(
            names = "--consul-dns",
            paramLabel = "HOST:PORT",
            description = "Serve Consul's DNS names here, usually 127.0.0.1:8600. Queries need no token.")
    @Nullable
    String dnsListen;

    @Option(
            names = "--consul-dns-domain",
            paramLabel = "NAME",
            description = "The domain of those names. Default: consul.")
    @Nullable
    String dnsDomain;

    @Option(names = "--consul-dns-only-passing", description = "Leave instances with a warning out of DNS answers.")
    boolean dnsOnlyPassing;

    /** Validates the options, and returns null if the API is not wanted. */
    @Nullable
    ConsulSettings settings(Map<String, String> environment) {
        ConsulSettings.Dns dns = dns();
        if (listen == null) {
            if (!nodeMeta.isEmpty()
                    || Stream.of(tokenFile, node, advertise, datacenter, directory, oldAgent, oldTokenFile, dns)
                            .anyMatch(Objects::nonNull)) {
                throw PeerErrors.consulApiMissing();
            }
            return null;
        }
        InetSocketAddress address = address(url("--consul-api", listen));
        String token = token(tokenFile);
        if (tokenFile == null ? !address.getAddress().isLoopbackAddress() : token.length() < TOKEN_CHARS_MIN) {
            throw tokenFile == null
                    ? PeerErrors.consulApiUnprotected(listen, TOKEN_CHARS_MIN)
                    : PeerErrors.tokenTooShort(tokenFile, TOKEN_CHARS_MIN);
        }
        URI oldUrl = oldAgent == null ? null : url("--consul-old-agent", oldAgent);
        if (oldUrl != null && isSame(address, address(oldUrl))) {
            throw PeerErrors.oldAgentIsThisAgent();
        }
        String name = node == null ? hostName() : node;
        if (!name.matches("[A-Za-z0-9][\\w.-]{0,63}") || (node == null && name.startsWith("localhost"))) {
            throw PeerErrors.invalidNodeName(name);
        }
        if (advertise != null
                && (!advertise.matches("[\\w.-]+|[0-9A-Fa-f.]*(:[0-9A-Fa-f.]*){2,7}") || advertise.matches("[0.:]+"))) {
            throw PeerErrors.invalidAdvertiseAddress(advertise);
        }
        return new ConsulSettings(
                address,
                token,
                Objects.requireNonNullElse(datacenter, "dc1"),
                name,
                advertise == null ? ownAddress() : advertise,
                new TreeMap<>(nodeMeta),
                directory == null ? StateDirectory.of(environment).path().resolve("consul", name) : directory,
                oldUrl,
                token(oldTokenFile),
                dns);
    }

    private ConsulSettings.@Nullable Dns dns() {
        if (dnsListen == null) {
            if (dnsDomain != null || dnsOnlyPassing) {
                throw PeerErrors.consulDnsMissing();
            }
            return null;
        }
        String domain = Objects.requireNonNullElse(dnsDomain, "consul").replaceFirst("\\.$", "");
        if (!domain.matches("(?=.{1,128}$)[\\w-]{1,63}(\\.[\\w-]{1,63})*")) {
            throw PeerErrors.invalidDnsDomain(domain);
        }
        if (datacenter != null && !datacenter.matches("[\\w-]{1,63}")) {
            throw PeerErrors.invalidDatacenter(datacenter);
        }
        return new ConsulSettings.Dns(address(url("--consul-dns", dnsListen)), domain, dnsOnlyPassing);
    }

    private static URI url(String option, String text) {
        String pattern = (option.equals("--consul-api") ? "(http://)?" : "(https?://)?")
                + "([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+]):\\d{1,5}/?";
        try {
            URI url = new URI((text.contains("://") ? "" : "http://") + text.replaceFirst("/$", ""));
            if (text.matches(pattern) && url.getPort() > 0 && url.getPort() <= 65_535) {
                return url;
            }
            throw new URISyntaxException(text, "no host and port");
        } catch (URISyntaxException e) {
            throw PeerErrors.invalidHostAndPort(option, text);
        }
    }

    private static InetSocketAddress address(URI url) {
        InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
        if (address.isUnresolved()) {
            throw PeerErrors.unresolvedHost(url);
        }
        return address;
    }

    private static boolean isSame(InetSocketAddress own, InetSocketAddress other) {
        return own.equals(other)
                || (own.getPort() == other.getPort()
                        && own.getAddress().isAnyLocalAddress()
                        && other.getAddress().isLoopbackAddress());
    }

    private static String token(@Nullable Path file) {
        try {
            String token = file == null ? "" : TextFiles.read(file).strip();
            if (!token.matches("\\p{Graph}*")) {
                throw PeerErrors.malformedToken(file);
            }
            return token;
        } catch (IOException e) {
            throw PeerErrors.unreadableTokenFile(file, e);
        }
    }

    private static String hostName() {
        try {
            // Unlike the JDK's method, the kernel's file does not need the name to resolve.
            Path file = Path.of("/proc/sys/kernel/hostname");
            return Files.exists(file)
                    ? Files.readAllLines(file).getFirst()
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            throw PeerErrors.hostNameUnknown(e);
        }
    }

    /** Refuses to choose among several addresses, because other hosts could not call the wrong one. */
    private static String ownAddress() {
        List<String> addresses = new ArrayList<>();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                if (each.isUp() && !each.isLoopback() && !each.getName().matches("(docker|br-|veth|virbr).*")) {
                    each.inetAddresses()
                            .filter(address -> address instanceof Inet4Address && !address.isLinkLocalAddress())
                            .forEach(address -> addresses.add(address.getHostAddress()));
                }
            }
        } catch (SocketException e) {
            throw PeerErrors.hostAddressesUnknown(e);
        }
        if (addresses.size() > 1) {
            throw PeerErrors.severalHostAddresses(addresses);
        }
        return addresses.isEmpty() ? "127.0.0.1" : addresses.getFirst();
    }
}
