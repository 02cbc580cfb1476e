package io.omnirelay.cli.mesh.certificates;

import com.google.protobuf.util.Timestamps;
import io.meshkit.client.JoinedIdentity;
import io.meshkit.client.Renewer;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh bootstrap renew}: replaces the workload certificate and key in a directory that {@code mesh
 * bootstrap join} created. The current certificate authenticates the request.
 */
@Command(
        name = "renew",
        description = {
            "Renews the certificate in a directory that join created, with a new key.",
            "No token is needed: the current certificate authenticates the request, so it must still be valid. It stays"
                    + " valid until it expires."
        },
        footer = {
            "",
            "workload.key and workload.pem are replaced atomically; the previous files are kept until the next",
            "renewal. From a timer, run omnirelay mesh bootstrap renew DIR --if-due at random times a few hours apart.",
            "Java programs can renew automatically with CertificateKeeper."
        })
@IgnoredOptions({"--context", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
@SuppressWarnings("NullAway.Init") // The parent and the parameters are set by picocli.
public final class RenewCommand implements Callable<Integer> {
    /** The fraction of a certificate's lifetime after which renewal is due. It leaves time for retries. */
    private static final double RENEWAL_FRACTION = 0.6;

    @ParentCommand
    BootstrapCommand bootstrap;

    @Parameters(paramLabel = "DIR", description = "The directory that join --out created.")
    Path directory;

    @Option(
            names = "--lifetime",
            paramLabel = "TIME",
            description = "Lifetime of the new certificate, from 1m up to the join token's limit. Default: same as the"
                    + " current certificate.")
    @Nullable
    String lifetime;

    @Option(
            names = "--if-due",
            description = "Renew only if 60%% of the lifetime has passed; otherwise do nothing and exit with 0.")
    boolean ifDue;

    @Override
    public Integer call() throws IOException {
        Duration requestedLifetime = lifetime == null ? null : OptionValues.duration("--lifetime", lifetime);
        Renewer renewer = new Renewer(directory);
        Streams streams = bootstrap.mesh.streams();
        Format format = bootstrap.mesh.global().format();
        // The time at which this fraction of the current certificate's lifetime has passed.
        Instant renewalTime = renewer.after(RENEWAL_FRACTION);
        if (ifDue && Instant.now().isBefore(renewalTime)) {
            if (format == Format.TABLE) {
                streams.out().println("not due before " + renewalTime);
            }
            return 0;
        }
        // identity.answer() is the registry's response, which contains the new certificate.
        JoinedIdentity identity = renewer.renew(requestedLifetime);
        switch (format) {
            case JSON -> streams.out().println(Json.indented(identity.answer()));
            case YAML -> streams.out().print(Json.yamlWithDefaults(identity.answer()));
            case TABLE -> printSummary(identity, streams);
        }
        return 0;
    }

    private static void printSummary(JoinedIdentity identity, Streams streams) {
        var certificate = identity.answer().getCertificate();
        streams.out().println("renewed " + certificate.getSpiffeId());
        streams.out()
                .println("certificate " + certificate.getSerial() + " until "
                        + Timestamps.toString(certificate.getExpiresAt()) + "; renew from "
                        + Timestamps.toString(identity.answer().getRenewAt()) + " on");
    }
}
