package io.omnirelay.cli.mesh.certificates;

import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.client.JoinTicket;
import io.omnirelay.cli.common.ServerOption;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that the join commands share: the nodes to contact, and the source of the join token, which is the secret
 * that a new workload or member exchanges for a certificate.
 */
@SuppressWarnings("NullAway.Init") // The required option is set by picocli.
public final class JoinFlags {
    private static final String TOKEN_VARIABLE = "OMNIRELAY_JOIN_TOKEN";

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            split = ",",
            required = true,
            description = "A node of the quorum and its HTTPS port. Repeatable; the nodes are tried in turn.")
    List<String> servers;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File that contains the token; - for standard input.")
    @Nullable
    String tokenFile;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The token itself. Other users of this machine can see it while the command runs.")
    @Nullable
    String token;

    /**
     * Parses the {@code --server} values.
     *
     * @throws RegistryException INVALID_REQUEST if one is not a host and port
     */
    public List<Endpoint> endpoints() {
        return ServerOption.endpoints(servers);
    }

    /**
     * Reads and parses the join token.
     *
     * @throws RegistryException INVALID_REQUEST if it is missing or malformed; the message never contains it
     */
    public JoinTicket readJoinToken(Streams streams) {
        return JoinTicket.parse(readTokenText(streams));
    }

    private String readTokenText(Streams streams) {
        if (token != null && tokenFile != null) {
            throw OptionValues.conflict("--token-file", "--token");
        }
        if (token != null) {
            streams.err()
                    .println("warning: others on this machine can see the token in --token; use --token-file or "
                            + TOKEN_VARIABLE);
            return token;
        }
        if (tokenFile == null) {
            String environmentToken = streams.environment().get(TOKEN_VARIABLE);
            if (environmentToken == null || environmentToken.isBlank()) {
                throw RegistryException.invalid(
                        "no join token was given",
                        "Specify a file with --token-file (- for standard input), or set " + TOKEN_VARIABLE + ".");
            }
            return environmentToken;
        }
        try {
            if (!tokenFile.equals("-")) {
                return TextFiles.read(Path.of(tokenFile));
            }
            String line = new BufferedReader(TextFiles.reader(streams.in())).readLine();
            return line == null ? "" : line;
        } catch (IOException e) {
            throw RegistryException.invalid(
                    "--token-file: " + tokenFile + " cannot be read: " + FileErrors.reason(e),
                    "Specify a readable file, or - for standard input.");
        }
    }
}
