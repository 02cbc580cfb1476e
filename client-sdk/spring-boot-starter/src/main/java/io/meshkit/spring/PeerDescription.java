package io.meshkit.spring;

import io.meshkit.api.internal.Quantities;
import io.meshkit.api.internal.RequestLimits;
import io.meshkit.spring.internal.discovery.PreferredAddress;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.meshkit.v1.RecordMeta;
import io.omnirelay.internal.config.InstanceIdentity;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Builds the peer record with which a Spring application registers itself. It uses the {@code meshkit.registration.*}
 * properties, and derives missing values from the application's name, the host and the web server's port.
 */
final class PeerDescription {
    static final String ID_SYNTAX =
            "1 to 128 letters, digits, dots, underscores or hyphens, starting with a letter or digit";

    /** The syntax of peer ids and config document names. */
    static final Pattern ID = RequestLimits.ID;

    private static final String INET_UTILS = "org.springframework.cloud.commons.util.InetUtils";
    private static final int ID_MAX = 128;
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.+]|[^:]+):\\d+");
    private static final Duration TTL_MIN = Duration.ofMillis(RequestLimits.LEASE_TTL_MS_MIN);
    private static final Duration TTL_MAX = Duration.ofMillis(RequestLimits.LEASE_TTL_MS_MAX);

    private final MeshKitProperties.Registration settings;
    private final Environment environment;
    private final List<PeerCustomizer> customizers;
    private final String role;

    /** Validates the settings, and throws {@link MeshKitSettingException} if the registry would reject them. */
    PeerDescription(
            MeshKitProperties.Registration settings, Environment environment, List<PeerCustomizer> customizers) {
        this.settings = settings;
        this.environment = environment;
        this.customizers = customizers;
        this.role = StringUtils.hasText(settings.role())
                ? settings.role()
                : environment.getProperty("spring.application.name", "");
        if (role.isBlank()) {
            throw new MeshKitSettingException(
                    "Registration is enabled, but the application has no role (service name) to register under.",
                    "Set meshkit.registration.role or spring.application.name, or set meshkit.registration.enabled to"
                            + " false.",
                    null);
        }
        String id = settings.id();
        if (id != null && !ID.matcher(id).matches()) {
            throw new MeshKitSettingException(
                    "meshkit.registration.id is " + id + ", which is not a valid peer id.",
                    "Use " + ID_SYNTAX + ".",
                    null);
        }
        if (settings.ttl().compareTo(TTL_MIN) < 0 || settings.ttl().compareTo(TTL_MAX) > 0) {
            throw new MeshKitSettingException(
                    "meshkit.registration.ttl is " + Quantities.format(settings.ttl()) + ", which is out of range.",
                    "Use a TTL from 1s to 1d. A number without a unit means milliseconds.",
                    null);
        }
    }

    /** Builds the record from the current state. The web server's port is known only once it listens. */
    Peer buildPeer() {
        Integer port = environment.getProperty("local.server.port", Integer.class);
        Peer.Builder peer = Peer.newBuilder()
                .setId(settings.id() == null ? defaultId(role, port) : settings.id())
                .setRole(role)
                .setClusterId(settings.cluster())
                .setRegion(settings.region())
                .setZone(settings.zone())
                .setMeshVersion(settings.version())
                .setMeta(RecordMeta.newBuilder().putAllLabels(settings.labels()));
        address(port)
                .ifPresent(address -> peer.addEndpoints(PeerEndpoint.newBuilder()
                        .setTransport(settings.transport().name().toLowerCase(Locale.ROOT))
                        .setAddress(address)));
        customizers.forEach(customizer -> customizer.customize(peer));
        return peer.build();
    }

    /**
     * Returns the identity for releases of config documents. It is needed before the web server starts, and must survive a
     * restart, so it is the peer id only if that is configured or has a configured port.
     */
    static InstanceIdentity instanceIdentity(Binder binder) {
        MeshKitProperties.Registration settings =
                binder.bindOrCreate("meshkit.registration", MeshKitProperties.Registration.class);
        String role = StringUtils.hasText(settings.role())
                ? settings.role()
                : binder.bind("spring.application.name", String.class).orElse("");
        int port = binder.bind("server.port", Integer.class).orElse(0);
        return InstanceIdentity.of(
                "",
                settings.labels(),
                () -> settings.id() != null
                        ? settings.id()
                        : port > 0 && !role.isEmpty() ? defaultId(role, port) : InstanceIdentity.processName());
    }

    /** Builds an id that is unique on this machine from the port, or else from the process id. */
    private static String defaultId(String role, @Nullable Integer port) {
        String suffix = port == null ? "p" + ProcessHandle.current().pid() : port.toString();
        String prefix =
                (role + "-" + hostName()).replaceAll("[^A-Za-z0-9._-]", "-").replaceFirst("^[._-]+", "");
        return prefix.substring(0, Math.min(prefix.length(), ID_MAX - suffix.length() - 1)) + "-" + suffix;
    }

    private Optional<String> address(@Nullable Integer port) {
        String configured = settings.address();
        if (StringUtils.hasText(configured) && WITH_PORT.matcher(configured).matches()) {
            return Optional.of(configured);
        }
        if (port == null) {
            if (configured != null && !configured.isBlank()) {
                throw new MeshKitSettingException(
                        "meshkit.registration.address is " + configured
                                + ", which has no port, and no web server is running to supply one.",
                        "Set it to host:port.",
                        null);
            }
            return Optional.empty();
        }
        return Optional.of(hostAndPort(StringUtils.hasText(configured) ? configured : localAddress(), port));
    }

    static String hostAndPort(String host, int port) {
        boolean isUnbracketedIpv6 = host.contains(":") && !host.startsWith("[");
        return (isUnbracketedIpv6 ? "[" + host + "]" : host) + ":" + port;
    }

    /**
     * Returns the web server's bind address if it is specific, or else the one that {@code spring.cloud.inetutils}
     * selects, or else the first external IPv4 address of this machine.
     */
    private String localAddress() {
        try {
            String bindAddress = environment.getProperty("server.address", "");
            if (!bindAddress.isEmpty() && !InetAddress.getByName(bindAddress).isAnyLocalAddress()) {
                return bindAddress;
            }
            Optional<String> preferredAddress = ClassUtils.isPresent(INET_UTILS, PeerDescription.class.getClassLoader())
                    ? PreferredAddress.find(environment)
                    : Optional.empty();
            if (preferredAddress.isPresent()) {
                return preferredAddress.get();
            }
            return NetworkInterface.networkInterfaces()
                    .filter(PeerDescription::isUp)
                    // Prefer low indexes, because the interfaces of containers and tunnels have higher ones.
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> address instanceof Inet4Address && !address.isLinkLocalAddress())
                    .findFirst()
                    .orElse(InetAddress.getLoopbackAddress())
                    .getHostAddress();
        } catch (PatternSyntaxException e) {
            throw new MeshKitSettingException(
                    "spring.cloud.inetutils has the invalid regular expression " + e.getPattern(),
                    "Correct the expression. For example, docker.* matches all names that begin with docker.",
                    e);
        } catch (SocketException | UnknownHostException e) {
            return InetAddress.getLoopbackAddress().getHostAddress();
        }
    }

    private static boolean isUp(NetworkInterface networkInterface) {
        try {
            return networkInterface.isUp() && !networkInterface.isLoopback() && !networkInterface.isPointToPoint();
        } catch (SocketException e) {
            return false;
        }
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }
}
