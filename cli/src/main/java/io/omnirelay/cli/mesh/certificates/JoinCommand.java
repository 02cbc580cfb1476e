package io.omnirelay.cli.mesh.certificates;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.Endpoint;
import io.meshkit.client.JoinTicket;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Joiner;
import io.omnirelay.cli.common.ContextDirectory;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh bootstrap join}: exchanges a join token (a bootstrap secret from an administrator) for a
 * workload's client certificate, and writes the key, the certificates and a client.yaml to a directory.
 */
@Command(
        name = "join",
        description = {
            "Exchanges a join token for a certificate. The private key is generated locally and never leaves"
                    + " this machine.",
            "The token is sent only to servers of the quorum that issued it."
        },
        footer = {
            "",
            "The token is read from --token-file, from the environment variable OMNIRELAY_JOIN_TOKEN, or from --token.",
            "Writes workload.key, workload.pem, ca.pem, workload-ca.pem and client.yaml to DIR, with mode 0600."
                    + " To test them:",
            "  omnirelay mesh whoami --context DIR/client.yaml"
        })
@IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
@SuppressWarnings("NullAway.Init") // The parent and the required options are set by picocli.
public final class JoinCommand implements Callable<Integer> {
    @ParentCommand
    BootstrapCommand bootstrap;

    @Mixin
    JoinFlags flags;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            required = true,
            description = "Output directory; must be new or empty.")
    Path outputDirectory;

    @Option(
            names = "--spiffe-id",
            paramLabel = "ID",
            description = "SPIFFE id to request, in full or as a path, for example workload/gateway/gw-1. Default: the"
                    + " token's SPIFFE id.")
    String spiffeId = "";

    @Option(
            names = "--lifetime",
            paramLabel = "TIME",
            description = "Lifetime of the certificate, 1m or more. Default: the maximum allowed.")
    @Nullable
    String lifetime;

    @Option(
            names = "--fact",
            paramLabel = "NAME=VALUE",
            description = "A fact to attest about this workload. Repeatable.")
    @Nullable
    Map<String, String> facts;

    @Override
    public Integer call() throws IOException {
        List<Endpoint> endpoints = flags.endpoints();
        Duration requestedLifetime = lifetime == null ? null : OptionValues.duration("--lifetime", lifetime);
        requireEmptyOutputDirectory();
        requireWritableOutputDirectory();
        Streams streams = bootstrap.mesh.streams();
        JoinTicket ticket = flags.readJoinToken(streams);
        // A Wish describes the certificate to request; identity.answer() is the registry's response.
        JoinedIdentity identity = new Joiner(endpoints)
                .join(ticket, new Joiner.Wish(spiffeId, requestedLifetime, facts == null ? Map.of() : facts));
        identity.writeTo(outputDirectory);
        Format format = bootstrap.mesh.global().format();
        switch (format) {
            case JSON -> streams.out().println(Json.indented(identity.answer()));
            case YAML -> streams.out().print(Json.yamlWithDefaults(identity.answer()));
            case TABLE -> printSummary(identity, streams);
        }
        return 0;
    }

    private void printSummary(JoinedIdentity identity, Streams streams) {
        var certificate = identity.answer().getCertificate();
        streams.out().println("joined as " + certificate.getSpiffeId());
        streams.out()
                .println("certificate " + certificate.getSerial() + " until "
                        + Timestamps.toString(certificate.getExpiresAt()) + "; renew from "
                        + Timestamps.toString(identity.answer().getRenewAt()) + " on");
        streams.out()
                .println("files in " + outputDirectory + "; try: omnirelay mesh whoami --context " + outputDirectory
                        + "/client.yaml");
    }

    private void requireWritableOutputDirectory() {
        try {
            ContextDirectory.checkWritable(outputDirectory);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "cannot write to " + outputDirectory + ": " + FileErrors.reason(e),
                    "Specify a writable directory with --out. The token was not used.",
                    e);
        }
    }

    private void requireEmptyOutputDirectory() throws IOException {
        if (!Files.exists(outputDirectory)) {
            return;
        }
        boolean isOccupied = !Files.isDirectory(outputDirectory);
        if (!isOccupied) {
            try (var files = Files.list(outputDirectory)) {
                isOccupied = files.findAny().isPresent();
            }
        }
        if (isOccupied) {
            throw RegistryException.precondition(
                    outputDirectory + " is not empty",
                    "Specify an empty or new directory with --out. The token was not used.");
        }
    }
}
