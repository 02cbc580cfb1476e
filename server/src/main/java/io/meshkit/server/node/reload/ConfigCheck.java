package io.meshkit.server.node.reload;

import io.meshkit.raft.ratis.ChangedAddresses;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.runtime.config.ConfigException;
import io.meshkit.server.runtime.config.ConfigLoader;
import io.meshkit.server.runtime.config.ConfigSources;
import io.meshkit.server.runtime.config.ResolvedSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.v1.CheckSettingsResponse;
import java.io.IOException;
import java.io.PrintStream;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements the server's {@code --check} flag and the RPC {@code CheckSettings}. It reports the problems that start-up
 * would find in the settings, the files that they name, the TLS handshakes and the ports, without starting a node.
 */
public record ConfigCheck(List<String> warnings, List<String> notices) {
    private static final int ANY_FREE_PORT = 0;

    /**
     * Checks the configuration, and prints its warnings and notices if it is usable.
     *
     * @throws ConfigException with all problems that would prevent a node from starting
     */
    public static void run(ConfigSources sources, Instant now, PrintStream out) throws ConfigException {
        ConfigCheck check = of(ValidatedConfig.from(sources, now), now);
        // Released versions of omnirelay doctor parse this output, so its wording must not change.
        out.println("The configuration can be used.");
        check.warnings().forEach(warning -> out.println("  warning: " + warning));
        check.notices().forEach(notice -> out.println("  note: " + notice));
    }

    /** Returns what {@code --print-config} and {@code --check} would print. */
    static CheckSettingsResponse report(ConfigSources sources, Instant now) {
        CheckSettingsResponse.Builder response = CheckSettingsResponse.newBuilder();
        try {
            ResolvedSettings settings = loadSettings(sources);
            response.putAllSettings(settings.shownValues());
            ConfigCheck check = of(ValidatedConfig.of(settings, now), now);
            response.addAllWarnings(check.warnings()).addAllNotes(check.notices());
        } catch (ConfigException e) {
            response.addAllProblems(e.problems());
        }
        return response.build();
    }

    /** Loads the settings and validates them against each other, but not against the files or the transport policy. */
    public static ResolvedSettings loadSettings(ConfigSources sources) throws ConfigException {
        ResolvedSettings settings = ConfigLoader.load(sources);
        ServerConfig unused = ServerConfig.of(settings);
        return settings;
    }

    private static ConfigCheck of(ValidatedConfig validatedConfig, Instant now) throws ConfigException {
        ServerConfig config = validatedConfig.config();
        FileChecks files = FileChecks.of(config, now);
        List<String> problems = new ArrayList<>(files.problems());
        List<String> notices = new ArrayList<>(files.notices());
        HandshakeChecks handshakes = HandshakeChecks.of(config, now, files.unusableTlsSettings());
        problems.addAll(handshakes.problems());
        notices.addAll(handshakes.notices());
        checkPorts(config, problems, notices);
        List<String> changedAddresses = changedAddresses(config, notices);
        if (!problems.isEmpty()) {
            // List changed addresses first, because they may cause the other problems, such as a certificate that lacks
            // the new host.
            problems.addAll(0, changedAddresses);
            throw new ConfigException(problems);
        }
        List<String> warnings = new ArrayList<>(validatedConfig.values().warnings());
        warnings.addAll(changedAddresses);
        return new ConfigCheck(warnings, notices);
    }

    /** Returns warnings for members whose configured address differs from the one stored in the data directory. */
    private static List<String> changedAddresses(ServerConfig config, List<String> notices) {
        try {
            return ChangedAddresses.findInDirectory(
                    config.dataDirectory(),
                    config.clusterId(),
                    config.members().stream().map(QuorumMembers::toMember).toList());
        } catch (IOException e) {
            notices.add("members: not compared with the stored members, which cannot be read: " + e);
            return List.of();
        }
    }

    /** Checks the listen host and ports. A port in use is only a notice, because the node itself may be running. */
    private static void checkPorts(ServerConfig config, List<String> problems, List<String> notices) {
        ServerConfig.Listen listen = config.listen();
        if (!isFree(listen.host(), ANY_FREE_PORT)) {
            problems.add("listen.host: " + listen.host() + " is not an address of this machine;"
                    + " use one of its addresses, or 0.0.0.0 for all");
            return;
        }
        checkPort("listen.https-port", listen.host(), listen.httpsPort(), notices);
        checkPort("listen.grpc-port", listen.host(), listen.grpcPort(), notices);
        checkPort("listen.raft-port", listen.host(), listen.raftPort(), notices);
        checkPort("listen.node-port", listen.host(), listen.nodePort(), notices);
        if (config.http3().enabled() && !isFreeForUdp(listen.host(), listen.httpsPort())) {
            notices.add("listen.https-port: UDP port " + listen.httpsPort()
                    + " is in use. Unless this node itself is using it, the node will start without HTTP/3");
        }
    }

    private static void checkPort(String setting, String host, int port, List<String> notices) {
        if (!isFree(host, port)) {
            notices.add(setting + ": " + port
                    + " is in use. Unless this node itself is using it, stop the other process or choose another port");
        }
    }

    private static boolean isFree(String host, int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(host, port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isFreeForUdp(String host, int port) {
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(host, port))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
