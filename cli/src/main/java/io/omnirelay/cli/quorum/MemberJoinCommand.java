package io.omnirelay.cli.quorum;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Joiner;
import io.omnirelay.cli.common.Hosts;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.mesh.certificates.JoinFlags;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.files.MemberFiles;
import io.omnirelay.cli.quorum.files.NodeSpec;
import io.omnirelay.cli.quorum.files.QuorumFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay quorum join}: prepares a new member on its own host. It exchanges a one-time join token for a member
 * certificate, and writes the node's configuration. Starting the node and adding it to the Raft configuration are
 * separate steps, which it prints.
 */
@Command(
        name = "join",
        description = {
            "Creates the files of a new member on its host, using a token from: mesh bootstrap issue-token --member"
                    + " NODE.",
            "Its private key is generated here and stays here. The token is sent only to a server of the quorum that"
                    + " issued it."
        },
        footer = {
            "",
            "The token is read from --token-file, from the environment variable OMNIRELAY_JOIN_TOKEN, or from --token.",
            "It does not add the member: start the node, and have an administrator add it. The command prints both"
                    + " steps.",
            "If it is interrupted, run the same command again to resume; the token is used only once."
        })
@IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
@SuppressWarnings("NullAway.Init") // The parent, the parameter and the mixin are set by picocli.
final class MemberJoinCommand implements Callable<Integer> {
    private static final @Nullable Duration LONGEST_ALLOWED_LIFETIME = null;
    private static final Map<String, String> NO_CLAIMS = Map.of();
    private static final int BASE_PORT_MAX = 65_535 - NodeSpec.PORTS_PER_NODE + 1;
    private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

    @ParentCommand
    QuorumCommand quorum;

    @Parameters(
            paramLabel = "NODE",
            description = "The new member's id, which must be the one that the token was issued for.")
    String node;

    @Mixin
    JoinFlags flags;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description = "The host on which it listens and is reached: one of those in the token. Default: the first.")
    @Nullable
    String host;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Its HTTPS port; +1 gRPC, +2 Raft, +3 node to node. Default: ${DEFAULT-VALUE}.")
    int basePort = 9440;

    @Override
    public Integer call() throws IOException {
        validateOptions();
        MemberFiles files = new MemberFiles(quorum.newLayout(), node);
        Streams streams = quorum.streams();
        // If an earlier run already obtained the certificate, only complete its files.
        if (files.finishIfComplete()) {
            if (quorum.global().format() == Format.TABLE) {
                streams.out()
                        .println(node + " already has its files in "
                                + quorum.newLayout().directory());
                printNextSteps(streams, files.readNodeSpec());
            }
            return 0;
        }
        QuorumFiles.checkUsable(quorum.newLayout());
        Joiner joiner = new Joiner(flags.endpoints());
        JoinTicket ticket = flags.readJoinToken(streams);
        JoinedIdentity identity = join(joiner, ticket, files);
        NodeSpec spec = new NodeSpec(node, host(identity), basePort);
        files.write(identity, spec);
        // answer() is the registry's response to the join request.
        switch (quorum.global().format()) {
            case JSON -> streams.out().println(Json.indented(identity.answer()));
            case YAML -> streams.out().print(Json.yamlWithDefaults(identity.answer()));
            case TABLE -> {
                streams.out()
                        .println(node + " has a certificate of the quorum until "
                                + Timestamps.toString(
                                        identity.answer().getCertificate().getExpiresAt())
                                + "; files in " + quorum.newLayout().directory());
                printNextSteps(streams, spec);
            }
        }
        return 0;
    }

    private JoinedIdentity join(Joiner joiner, JoinTicket ticket, MemberFiles files) throws IOException {
        try {
            // The attempt is saved on disk, so that a rerun can resume it.
            return joiner.join(
                    ticket,
                    new Joiner.Wish("node/" + node, LONGEST_ALLOWED_LIFETIME, NO_CLAIMS),
                    files.loadOrCreateAttempt(ticket));
        } catch (RegistryException e) {
            // Discard the saved attempt, unless a retry could still succeed.
            if (!Joiner.mayBeOtherElsewhere(e)) {
                files.discardAttempt();
            }
            throw e;
        }
    }

    private String host(JoinedIdentity identity) {
        List<String> hosts =
                Hosts.canonical(identity.answer().getCertificate().getMember().getHostsList());
        String selectedHost = host == null ? hosts.get(0) : Hosts.canonical(host);
        if (!hosts.contains(selectedHost) && !LOOPBACK.contains(selectedHost)) {
            throw RegistryException.invalid(
                    "--host: '" + selectedHost + "' is not in the certificate of " + node,
                    "Repeat the command with one of " + String.join(", ", hosts)
                            + ". You do not need a new join token.");
        }
        return selectedHost;
    }

    private void printNextSteps(Streams streams, NodeSpec spec) {
        Layout layout = quorum.newLayout();
        streams.out().println("start it here:               omnirelay server run --config " + layout.config(node));
        streams.out()
                .println("then, as an administrator:   omnirelay quorum members add " + node + " --host " + spec.host()
                        + " --base-port " + spec.httpsPort());
    }

    private void validateOptions() {
        if (host != null) {
            Hosts.rejectWildcard(host);
        }
        if (!node.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
            throw RegistryException.invalid(
                    "NODE: '" + node + "' is not a valid node id",
                    "Specify 1 to 63 letters, digits, dots, underscores or dashes, starting with a letter or digit.");
        }
        if (basePort < 1 || basePort > BASE_PORT_MAX) {
            throw QuorumErrors.basePortOutOfRange(basePort, BASE_PORT_MAX);
        }
    }
}
