package io.omnirelay.cli.mesh.peers;

import io.meshkit.api.RegistryException;
import io.omnirelay.agent.consul.ConsulSettings;
import io.omnirelay.cli.common.StateDirectory;
import io.omnirelay.internal.files.FileErrors;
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
                throw RegistryException.invalid(
                        "the --consul options need --consul-api", "Add --consul-api 127.0.0.1:8500.");
            }
            return null;
        }
        InetSocketAddress address = address(url("--consul-api", listen));
        String token = token(tokenFile);
        if (tokenFile == null ? !address.getAddress().isLoopbackAddress() : token.length() < TOKEN_CHARS_MIN) {
            throw tokenFile == null
                    ? consulApiUnprotected(listen, TOKEN_CHARS_MIN)
                    : RegistryException.invalid(
                            "the token in " + tokenFile + " is too short",
                            "Use a random token of " + TOKEN_CHARS_MIN + " or more characters.");
        }
        URI oldUrl = oldAgent == null ? null : url("--consul-old-agent", oldAgent);
        if (oldUrl != null && isSame(address, address(oldUrl))) {
            throw RegistryException.invalid(
                    "--consul-old-agent is this agent's own address",
                    "Move the Consul agent to another port, and pass that address with --consul-old-agent.");
        }
        String name = node == null ? hostName() : node;
        if (!name.matches("[A-Za-z0-9][\\w.-]{0,63}") || (node == null && name.startsWith("localhost"))) {
            throw RegistryException.invalid(
                    "cannot use '" + name + "' as this agent's Consul node name",
                    "Pass --consul-node with a unique name of up to 64 letters, digits, dots, - and _, starting with a"
                            + " letter or digit. The default is the host name, unless it begins with localhost.");
        }
        if (advertise != null
                && (!advertise.matches("[\\w.-]+|[0-9A-Fa-f.]*(:[0-9A-Fa-f.]*){2,7}") || advertise.matches("[0.:]+"))) {
            throw RegistryException.invalid(
                    "--consul-advertise: '" + advertise + "' is not a valid address to advertise",
                    "Pass a reachable IP address or host name, without a port.");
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
                throw RegistryException.invalid(
                        "--consul-dns-domain and --consul-dns-only-passing need --consul-dns",
                        "Add --consul-dns 127.0.0.1:8600.");
            }
            return null;
        }
        String domain = Objects.requireNonNullElse(dnsDomain, "consul").replaceFirst("\\.$", "");
        if (!domain.matches("(?=.{1,128}$)[\\w-]{1,63}(\\.[\\w-]{1,63})*")) {
            throw RegistryException.invalid(
                    "'" + domain + "' is not a valid DNS domain", "Pass a name such as consul or consul.example.");
        }
        if (datacenter != null && !datacenter.matches("[\\w-]{1,63}")) {
            throw RegistryException.invalid(
                    "the datacenter '" + datacenter + "' cannot be part of a DNS name",
                    "Pass --consul-datacenter with a name of up to 63 letters, digits, - and _.");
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
            throw RegistryException.invalid(
                    option + " needs a host and a port, not '" + text + "'",
                    option.equals("--consul-api") && text.startsWith("https://")
                            ? "Omit https://, because this agent serves only plain HTTP."
                            : "Specify HOST:PORT, for example 127.0.0.1:8500.");
        }
    }

    private static InetSocketAddress address(URI url) {
        InetSocketAddress address = new InetSocketAddress(url.getHost(), url.getPort());
        if (address.isUnresolved()) {
            throw RegistryException.invalid(
                    "cannot resolve the host name " + url.getHost(), "Check the name, or use an IP address.");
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
                throw RegistryException.invalid(
                        "the token in " + file + " contains whitespace or characters other than printable ASCII",
                        "Put only the token in the file.");
            }
            return token;
        } catch (IOException e) {
            throw RegistryException.invalid(
                    "cannot read the token file " + file + ": " + FileErrors.reason(e),
                    "Check its path and permissions.");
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
            throw RegistryException.invalid(
                    "cannot find the name of this host: " + e.getMessage(), "Pass --consul-node NAME.");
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
            throw RegistryException.invalid(
                    "cannot list this host's addresses: " + e.getMessage(), "Pass --consul-advertise HOST.");
        }
        if (addresses.size() > 1) {
            throw RegistryException.invalid(
                    "cannot choose an address to advertise, because this host has several: "
                            + String.join(", ", addresses),
                    "Choose one with --consul-advertise.");
        }
        return addresses.isEmpty() ? "127.0.0.1" : addresses.getFirst();
    }

    private static RegistryException consulApiUnprotected(String address, int tokenCharsMin) {
        return RegistryException.invalid(
                "--consul-api " + address
                        + " needs a token: it is not a loopback address, so other hosts could use this agent's"
                        + " permissions",
                "Listen on 127.0.0.1, or pass --consul-token-file with a random token of " + tokenCharsMin
                        + " or more characters.");
    }
}
