package io.meshkit.server.runtime.config;

import io.meshkit.domain.budget.Budget;
import io.meshkit.domain.usage.StorageLimits;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The typed, immutable configuration of a registry node, with one nested record for each section. {@link Settings}
 * documents the meaning, unit, default and bounds of each value.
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
        long tlsReloadIntervalMs,
        long reloadIntervalMs,
        Path accessFile,
        Limits limits,
        Http3Options http3,
        Policy transportPolicy,
        Raft raft,
        Leases leases,
        Storage storage,
        Scrubbing scrubbing,
        Watch watch,
        Journal journal,
        Log log,
        @Nullable Traces traces,
        Admission admission,
        Denials denials,
        @Nullable Jwt jwt,
        Bootstrap bootstrap,
        @Nullable Tls replication,
        Xds xds,
        @Nullable Dns dns,
        Probes probes,
        boolean chaosEnabled) {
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

    public record Limits(
            int requestBytesMax,
            long requestTimeoutMs,
            long leaderWaitMs,
            long slowRequestMs,
            long checkpointBytesPerSecond,
            long shutdownTimeoutMs,
            int connectionsMax,
            int streamsPerConnectionMax,
            int requestsInFlightMax,
            int sessionCallsMax,
            int sessionFrameCallsMax,
            long idleTimeoutMs,
            long peersMax,
            int handshakesPerAddress,
            long principalRecordBytesMax,
            long principalJournalBytesPerHour) {
        /** The largest journal entry must fit. */
        static final long JOURNAL_BYTES_PER_HOUR_MIN = 2 * Budget.CHANGED_BYTES_MAX;

        /** Returns what each principal may store in a registry with this journal. */
        public StorageLimits forPrincipals(Journal journal) {
            long share = journal.bytesMax() == 0
                    ? StorageLimits.BYTES_MAX
                    : Math.clamp(journal.bytesMax() / 4, JOURNAL_BYTES_PER_HOUR_MIN, StorageLimits.BYTES_MAX);
            return new StorageLimits(
                    principalRecordBytesMax, principalJournalBytesPerHour == 0 ? share : principalJournalBytesPerHour);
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

    /** Lease expiry settings. The "guard" delays expiry around an outage of the registry. */
    public record Leases(
            long suspectGraceMs,
            long checkpointIntervalMs,
            int guardPercent,
            int guardCountMin,
            long guardWindowMs,
            long guardHoldMaxMs,
            String removeLeftPeers,
            long removeLeftPeersAfterMs) {}

    public record Storage(
            RocksDbOptions options, long recentRowsBytesMax, long freeBytesMin, long freeCheckIntervalMs) {}

    /** How often and how fast the data files' checksums and the members' state hashes are verified. */
    public record Scrubbing(long intervalMs, long bytesPerSecond, long hashCheckIntervalMs) {}

    public record Watch(
            int watchersMax, int bufferRevisionsMax, long bufferBytesMax, int catchUpsMax, long bookmarkIntervalMs) {}

    /** Retention limits of the journal, the history of changes that serves watches and audit queries. */
    public record Journal(long revisionsMax, long bytesMax, long ageMaxMs, long checkIntervalMs) {}

    public record Admission(
            long identityOpsPerSecond,
            long identityBurstOps,
            int identityCallsMax,
            int callsMax,
            int reservedPercent,
            int listsMax,
            long memoryBytesMax,
            long responseBytesMax,
            long unsentBytesMax,
            long registrationLingerMs) {}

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
            Path serverTrust,
            int memberRenewPercent,
            long joinsPerSecond) {}

    /** How denied calls are buffered before they are written to the audit history. */
    public record Denials(long flushIntervalMs, int rowsPerFlushMax, int rowsHeldMax) {}

    /**
     * The issuer whose JWTs are accepted, and the source of its keys: either a file or a URL.
     *
     * @param ca the CAs that verify the URL's server, or null for the system's
     */
    public record Jwt(
            JwtRules rules,
            @Nullable Path keysFile,
            @Nullable URI keysUrl,
            @Nullable Path ca,
            long refreshIntervalMs,
            long staleMaxMs) {}

    public record Traces(URI endpoint, long sampledPerMillion) {}

    public record Probes(
            long intervalMs,
            long canaryIntervalMs,
            @Nullable Path file) {}

    public record Xds(long streamsMax, long staleMsMax) {}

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
                clusterId(values.text("cluster.id"), problems),
                values.text("cluster.name"),
                values.text("node.id"),
                values.path("node.data-dir"),
                InitialState.valueOf(values.text("node.initial-state").toUpperCase(Locale.ROOT)),
                newUntil(values.text("node.new-until"), problems),
                new Listen(
                        values.text("listen.host"),
                        values.port("listen.https-port"),
                        values.port("listen.grpc-port"),
                        values.port("listen.raft-port"),
                        values.port("listen.node-port")),
                corsOrigins(values.text("listen.cors-origins"), problems),
                IntStream.range(0, values.count("members"))
                        .mapToObj(index -> member(values, "members[" + index + "]."))
                        .toList(),
                tls(values, "tls.client."),
                clientTlsRules(values),
                tls(values, "tls.raft."),
                values.number("tls.reload-interval-ms"),
                values.number("node.reload-interval-ms"),
                values.path("access.file"),
                LimitsSettings.readLimits(values),
                LimitsSettings.readHttp3Options(values, problems),
                PolicySettings.readPolicy(values),
                RaftSettings.read(values, problems),
                LeasesSettings.of(values),
                StorageSettings.readStorage(values, problems),
                StorageSettings.readScrubbing(values),
                JournalSettings.readWatch(values),
                JournalSettings.readJournal(values),
                LogSettings.of(values),
                TracingSettings.read(values, problems),
                AdmissionSettings.of(values),
                DenialSettings.of(values),
                AuthenticationSettings.parse(values, problems),
                BootstrapSettings.read(values, problems),
                ReplicationSettings.of(values, problems),
                DiscoverySettings.xds(values),
                DiscoverySettings.dns(values, problems),
                ProbeSettings.read(values),
                values.isEnabled("chaos.enabled"));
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

    private static Member member(ResolvedSettings values, String key) {
        return new Member(
                values.text(key + "node"),
                values.text(key + "host"),
                values.port(key + "https-port"),
                values.port(key + "grpc-port"),
                values.port(key + "raft-port"),
                values.port(key + "node-port"));
    }

    private static Tls tls(ResolvedSettings values, String key) {
        return new Tls(values.path(key + "certificate"), values.path(key + "key"), values.path(key + "ca"));
    }

    private static ClientTlsRules clientTlsRules(ResolvedSettings values) {
        return new ClientTlsRules(
                ClientCertificates.ofLabel(values.text("tls.client.mtls-https")),
                ClientCertificates.ofLabel(values.text("tls.client.mtls-http3")),
                ClientCertificates.ofLabel(values.text("tls.client.mtls-grpc")),
                IntStream.range(0, values.count("tls.client.named"))
                        .mapToObj(index -> "tls.client.named[" + index + "].")
                        .map(key -> new NamedCertificate(values.path(key + "certificate"), values.path(key + "key")))
                        .toList());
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
