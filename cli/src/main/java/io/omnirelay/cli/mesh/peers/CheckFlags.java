package io.omnirelay.cli.mesh.peers;

import io.meshkit.v1.ProbeSpec;
import io.omnirelay.agent.supervise.HealthChecks;
import io.omnirelay.cli.common.Texts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code mesh run} that define the health checks of a service. They are converted to {@link ProbeSpec}s,
 * in which only HTTP and gRPC checks have a "url" parameter.
 */
final class CheckFlags {
    @Option(
            names = "--check",
            paramLabel = "CHECK",
            description =
                    "A health check: " + HealthChecks.FORMS + ". Repeatable. Default: a TCP check of each endpoint.")
    @Nullable
    List<String> checks;

    @Option(names = "--check-interval", paramLabel = "TIME", description = "Time between checks. Default: 2s.")
    @Nullable
    String interval;

    @Option(names = "--check-timeout", paramLabel = "TIME", description = "A slower check has failed. Default: 2s.")
    @Nullable
    String timeout;

    @Option(
            names = "--check-failures",
            paramLabel = "N",
            description = "How many consecutive failures take the peer out of discovery. Default: 1.")
    @Nullable
    Integer failureThreshold;

    @Option(
            names = "--check-ca",
            paramLabel = "FILE",
            description = "The CA certificates for https and grpcs checks. Default: those of the host and of Java.")
    @Nullable
    String ca;

    @Option(
            names = "--check-header",
            paramLabel = "HEADER",
            description = "A request header for HTTP and gRPC checks, such as 'Host: shop.example'. Repeatable.")
    @Nullable
    List<String> headers;

    /**
     * Parses the {@code --check} values.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    List<ProbeSpec> checks() {
        List<ProbeSpec> specs =
                Texts.orEmpty(checks).stream().map(this::parseCheck).toList();
        if (headers != null && specs.stream().noneMatch(check -> check.containsParams("url"))) {
            throw new IllegalArgumentException("--check-header needs an HTTP or gRPC check; add one with --check");
        }
        return specs;
    }

    /** Returns a spec with only the interval, timeout and failure threshold, which all checks share. */
    ProbeSpec timing() {
        ProbeSpec.Builder timing = ProbeSpec.newBuilder();
        if (interval != null) {
            timing.setInterval(Texts.duration("--check-interval", interval));
        }
        if (timeout != null) {
            timing.setTimeout(Texts.duration("--check-timeout", timeout));
        }
        if (failureThreshold != null) {
            timing.setFailures(failureThreshold);
        }
        return timing.build();
    }

    private ProbeSpec parseCheck(String text) {
        ProbeSpec check = HealthChecks.parse(text);
        if (!check.containsParams("url")) {
            return check;
        }
        return HealthChecks.withHeaders(
                ca == null ? check : check.toBuilder().putParams("ca", ca).build(), Texts.orEmpty(headers));
    }
}
