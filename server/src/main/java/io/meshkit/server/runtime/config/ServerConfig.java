package io.meshkit.server.runtime.config;

import com.nimbusds.oauth2.sdk.auth.Secret;
import io.meshkit.raft.RaftLimits;
import io.meshkit.raft.RaftTimeouts;
import io.meshkit.raft.SnapshotPolicy;
import io.meshkit.storage.rocksdb.RocksDbOptions;
import io.omnirelay.transport.ClientCertificates;
import io.omnirelay.transport.http3.Http3Options;
import io.omnirelay.transport.policy.PolicyDocument;
import io.omnirelay.transport.tls.TlsFiles;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The typed, immutable configuration of a registry node, in which {@link #get} returns any setting. The
 * components are the values that are made from several settings, or checked against each other.
 *
 * <p>Invariant: {@code node} is one of {@code members}, and {@code listen} has that member's ports.
 */
public record ServerConfig(
        UUID clusterId,
        String clusterName,
        String node,
        Path dataDirectory,
        InitialState initialState,
        Instant newUntil,
        Listen listen,
        List<String> corsOrigins,
        List<Member> members,
        Tls clientTls,
        ClientTlsRules clientTlsRules,
        Tls raftTls,

        Path accessFile,

        Http3Options http3,
        Policy transportPolicy,
        Raft raft,

        RocksDbOptions storage,

        Log log,
        @Nullable Traces traces,

        List<Jwt> jwtIssuers,
        Bootstrap bootstrap,
        @Nullable Tls replication,

        @Nullable Dns dns,
        Probes probes,
        ResolvedSettings values) {
    private static final Pattern ORIGIN = Pattern.compile("\\*|[A-Za-z][A-Za-z0-9+.-]*://[^/?#@,\\s]+");
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

    /** What an empty data directory means. */
    public enum InitialState {
        /** The first start of a member of a new quorum. */
        NEW,
        /** The member has run before, so its data was lost. */
        EXISTING,
        /** The first start of a node that is to join an existing quorum. */
        JOIN
    }

    /** Where this process listens. */
    public record Listen(String host, int httpsPort, int grpcPort, int raftPort, int nodePort) {}

    /** A Raft member and its addresses. */
    public record Member(String node, String host, int httpsPort, int grpcPort, int raftPort, int nodePort) {
        public String address(int port) {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** The PEM files of a TLS identity: its certificate chain, its private key and the CAs that it trusts. */
    public record Tls(Path certificate, Path key, Path ca) {}

    /** The PEM files of a certificate that is selected by SNI. */
    public record NamedCertificate(Path certificate, Path key) {}

    /** Whether each client port asks for client certificates, and the additional server certificates for SNI. */
    public record ClientTlsRules(
            ClientCertificates https, ClientCertificates http3, ClientCertificates grpc, List<NamedCertificate> named) {
        public ClientTlsRules {
            named = List.copyOf(named);
        }
    }

    /**
     * The transport policy from this node's configuration.
     *
     * @param live whether the policy document stored in the registry applies too
     */
    public record Policy(boolean live, PolicyDocument document) {}

    /**
     * Raft settings.
     *
     * @param earlyElection whether to start an election at once when a majority confirms that the leader is gone
     * @param links whether to replicate over direct connections instead of gRPC
     */
    public record Raft(
            boolean earlyElection, boolean links, RaftTimeouts timeouts, RaftLimits limits, SnapshotPolicy snapshots) {}

    /**
     * How this node issues certificates to workloads and members.
     *
     * @param issuerCertificate the workload CA, whose key is {@code issuerKey}; null if none is configured
     * @param issuedOnly whether a certificate of that CA is accepted only if the registry issued it
     * @param serverTrust the CAs of the server certificates
     */
    public record Bootstrap(
            @Nullable Path issuerCertificate,
            @Nullable Path issuerKey,
            boolean issuedOnly,
            @Nullable Path memberIssuerCertificate,
            @Nullable Path memberIssuerKey,
            boolean sharesKeys,
            Path serverTrust) {}

    /**
     * An issuer whose JWTs are accepted, and the source of its keys: a file, a URL or else discovery.
     *
     * @param key where its settings are, such as {@code authentication.issuers[0]}
     * @param ca the CAs that verify the issuer's servers, or null for the system's
     */
    public record Jwt(
            String key,
            JwtRules rules,
            @Nullable Path keysFile,
            @Nullable URI keysUrl,
            @Nullable Path ca,
            @Nullable Secret clientSecret) {}

    public record Traces(URI endpoint, long sampledPerMillion) {}

    public record Probes(
            long intervalMs,
            long canaryIntervalMs,
            @Nullable Path file) {}

    public record Dns(String host, int port, String domain, long ttlSeconds, int udpBytesMax, long staleMsMax) {}

    public record Log(String level, Path directory, long fileBytesMax, int filesMax) {}

    public ServerConfig {
        corsOrigins = List.copyOf(corsOrigins);
        members = List.copyOf(members);
    }

    /**
     * Loads and validates the configuration.
     *
     * @throws ConfigException listing all problems
     */
    public static ServerConfig load(Path file, Map<String, String> environment, List<String> flags)
            throws ConfigException {
        return of(ConfigLoader.load(file, environment, flags));
    }

    /**
     * Converts the settings to typed values.
     *
     * @throws ConfigException if the values contradict each other
     */
    public static ServerConfig of(ResolvedSettings values) throws ConfigException {
        List<String> problems = new ArrayList<>();
        ServerConfig config = new ServerConfig(
                clusterId(values.get(NodeSettings.CLUSTER_ID), problems),
                values.get(NodeSettings.CLUSTER_NAME),
                values.get(NodeSettings.NODE_ID),
                values.get(NodeSettings.NODE_DATA_DIR),
                InitialState.valueOf(values.get(NodeSettings.NODE_INITIAL_STATE).toUpperCase(Locale.ROOT)),
                newUntil(values.get(NodeSettings.NODE_NEW_UNTIL), problems),
                new Listen(
                        values.get(NodeSettings.LISTEN_HOST),
                        values.get(NodeSettings.LISTEN_HTTPS_PORT),
                        values.get(NodeSettings.LISTEN_GRPC_PORT),
                        values.get(NodeSettings.LISTEN_RAFT_PORT),
                        values.get(NodeSettings.LISTEN_NODE_PORT)),
                corsOrigins(values.get(NodeSettings.LISTEN_CORS_ORIGINS), problems),
                values.list(NodeSettings.MEMBERS_NODE, index -> member(values, index)),
                new Tls(
                        values.get(NodeSettings.TLS_CLIENT_CERTIFICATE),
                        values.get(NodeSettings.TLS_CLIENT_KEY),
                        values.get(NodeSettings.TLS_CLIENT_CA)),
                clientTlsRules(values),
                new Tls(
                        values.get(NodeSettings.TLS_RAFT_CERTIFICATE),
                        values.get(NodeSettings.TLS_RAFT_KEY),
                        values.get(NodeSettings.TLS_RAFT_CA)),
                values.get(NodeSettings.ACCESS_FILE),
                LimitsSettings.readHttp3Options(values, problems),
                PolicySettings.readPolicy(values),
                RaftSettings.read(values, problems),
                StorageSettings.options(values, problems),
                LogSettings.of(values),
                TracingSettings.read(values, problems),
                AuthenticationSettings.parse(values, problems),
                BootstrapSettings.read(values, problems),
                ReplicationSettings.of(values, problems),
                DiscoverySettings.dns(values, problems),
                ProbeSettings.read(values),
                values);
        config.check(problems);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return config;
    }

    private static UUID clusterId(String text, List<String> problems) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            problems.add(
                    "cluster.id: '" + text + "' is not a UUID; use the quorum's id, or run uuidgen for a new quorum");
            return new UUID(0, 0);
        }
    }

    private static List<String> corsOrigins(String text, List<String> problems) {
        List<String> origins = Stream.of(text.split(","))
                .map(String::strip)
                .filter(origin -> !origin.isEmpty())
                .toList();
        origins.stream()
                .filter(origin -> !ORIGIN.matcher(origin).matches())
                .forEach(origin -> problems.add("listen.cors-origins: '" + origin
                        + "' is not an origin: give only scheme, host and port, without a trailing"
                        + " slash, as in https://console.example.org:8443, or *"));
        return origins;
    }

    private static Member member(ResolvedSettings values, int index) {
        return new Member(
                values.get(NodeSettings.MEMBERS_NODE, index),
                values.get(NodeSettings.MEMBERS_HOST, index),
                values.get(NodeSettings.MEMBERS_HTTPS_PORT, index),
                values.get(NodeSettings.MEMBERS_GRPC_PORT, index),
                values.get(NodeSettings.MEMBERS_RAFT_PORT, index),
                values.get(NodeSettings.MEMBERS_NODE_PORT, index));
    }

    private static ClientTlsRules clientTlsRules(ResolvedSettings values) {
        return new ClientTlsRules(
                ClientCertificates.ofLabel(values.get(NodeSettings.TLS_CLIENT_MTLS_HTTPS)),
                ClientCertificates.ofLabel(values.get(NodeSettings.TLS_CLIENT_MTLS_HTTP3)),
                ClientCertificates.ofLabel(values.get(NodeSettings.TLS_CLIENT_MTLS_GRPC)),
                values.list(
                        NodeSettings.TLS_CLIENT_NAMED_KEY,
                        index -> new NamedCertificate(
                                values.get(NodeSettings.TLS_CLIENT_NAMED_CERTIFICATE, index),
                                values.get(NodeSettings.TLS_CLIENT_NAMED_KEY, index))));
    }

    private void check(List<String> problems) {
        if (initialState == InitialState.JOIN && members.size() < 2) {
            problems.add("members: must list a member of the quorum other than " + node
                    + ", because node.initial-state is join");
        }
        Set<String> names = new HashSet<>();
        for (Member member : members) {
            if (!NODE_ID.matcher(member.node()).matches()) {
                problems.add("members: '" + member.node()
                        + "' is not a valid node id: use 1 to 63 letters, digits, dots, underscores or hyphens,"
                        + " starting with a letter or digit");
            }
            if (!names.add(member.node())) {
                problems.add("members: " + member.node() + " is listed twice; remove one");
            }
        }
        if (names.contains(node)) {
            checkPorts(problems);
        } else {
            problems.add("node.id: " + node + " is not in members " + names + "; add it there, or correct node.id");
        }
    }

    private void checkPorts(List<String> problems) {
        Member self = self();
        if (self.httpsPort() != listen.httpsPort()
                || self.grpcPort() != listen.grpcPort()
                || self.raftPort() != listen.raftPort()
                || self.nodePort() != listen.nodePort()) {
            problems.add("listen: the ports differ from those of " + node
                    + " in members; use the same ports in both places");
        }
        Set<Integer> ports =
                Set.copyOf(List.of(listen.httpsPort(), listen.grpcPort(), listen.raftPort(), listen.nodePort()));
        if (ports.size() < 4) {
            problems.add("listen: https-port, grpc-port, raft-port and node-port must differ");
        }
    }

    public <T> T get(Setting<T> setting) {
        return values.get(setting);
    }

    /** Returns this node's entry in the member list. */
    public Member self() {
        return member(node);
    }

    /**
     * Returns the member with this id.
     *
     * @throws IllegalArgumentException if there is none
     */
    public Member member(String nodeId) {
        return members.stream()
                .filter(member -> member.node().equals(nodeId))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown member: " + nodeId));
    }

    /** Returns the TLS files of the client ports. */
    public TlsFiles clientTlsFiles() {
        return new TlsFiles(
                clientTls.certificate(),
                clientTls.key(),
                clientTls.ca(),
                clientTlsRules.named().stream()
                        .map(named -> new TlsFiles.Named(named.certificate(), named.key()))
                        .toList());
    }

    /** Returns the SPIFFE id that a member's Raft certificate must contain. */
    public String spiffeId(String nodeId) {
        return memberSpiffeIdPrefix() + nodeId;
    }

    public String memberSpiffeIdPrefix() {
        return "spiffe://" + clusterId + "/node/";
    }

    private static Instant newUntil(String text, List<String> problems) {
        try {
            return text.isEmpty() ? Instant.MAX : Instant.parse(text);
        } catch (DateTimeParseException e) {
            problems.add("node.new-until: must be a time such as 2027-01-31T12:00:00Z");
            return Instant.MAX;
        }
    }
}
