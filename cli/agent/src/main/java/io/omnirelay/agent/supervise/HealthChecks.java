package io.omnirelay.agent.supervise;

import com.google.protobuf.util.Durations;
import io.meshkit.probes.ProbeKinds;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Parses, validates and completes with defaults the health checks of {@code mesh run} and {@code mesh agent}. A check
 * is of kind http, tcp, udp, grpc, h2ping or command.
 */
public final class HealthChecks {
    public static final String FORMS =
            "http[s]://HOST:PORT/PATH, tcp://HOST:PORT, grpc[s]://HOST:PORT[/SERVICE] or command:SHELL-COMMAND";

    private static final String COMMAND_PREFIX = "command:";

    /**
     * The defaults. One failure suffices and there is no jitter, so that the interval bounds how long a failing service
     * stays in discovery.
     */
    private static final ProbeSpec DEFAULTS = ProbeSpec.newBuilder()
            .setInterval(Durations.fromSeconds(2))
            .setTimeout(Durations.fromSeconds(2))
            .setJitterPercent(0)
            .setFailures(1)
            .build();

    private HealthChecks() {}

    /**
     * Parses a check.
     *
     * @param text a check in one of the {@link #FORMS}
     * @throws IllegalArgumentException with a message for the user
     */
    public static ProbeSpec parse(String text) {
        ProbeSpec.Builder check = ProbeSpec.newBuilder();
        if (text.startsWith(COMMAND_PREFIX)) {
            return check.setKind("command")
                    .putParams("command", text.substring(COMMAND_PREFIX.length()))
                    .build();
        }
        CheckUrl url = CheckUrl.parse(text);
        switch (url.scheme()) {
            case "http", "https" -> check.setKind("http").putParams("url", text);
            case "grpc", "grpcs" -> check.setKind("grpc").putParams("url", text);
            case "tcp" -> check.setKind("tcp").putParams("address", url.authority());
            default -> throw CheckUrl.invalidCheckError(text);
        }
        return check.build();
    }

    /**
     * Adds request headers to a check.
     *
     * @param headers lines of the form {@code Name: value}
     * @throws IllegalArgumentException with a message for the user
     */
    public static ProbeSpec withHeaders(ProbeSpec check, List<String> headers) {
        return headers.isEmpty()
                ? check
                : check.toBuilder()
                        .putParams(CheckHeaders.PARAM, CheckHeaders.toParamValue(headers))
                        .build();
    }

    /** Gives the checks their defaults and distinct names, and validates them. */
    public static List<ProbeSpec> withDefaults(List<ProbeSpec> checks, ProbeSpec timingDefaults) {
        List<ProbeSpec> completedChecks = new ArrayList<>();
        for (ProbeSpec check : checks) {
            ProbeSpec.Builder spec = DEFAULTS.toBuilder();
            for (ProbeSpec layer : List.of(timingDefaults, check)) {
                // Not mergeFrom, which would mix the seconds of one duration with the nanoseconds of another.
                layer.getAllFields().forEach(spec::setField);
            }
            if (check.getName().isEmpty() && checks.size() > 1) {
                spec.setName(check.getKind() + "-" + (completedChecks.size() + 1));
            }
            completedChecks.add(spec.build());
        }
        // Creates the probes only to validate the checks.
        createProbes(completedChecks);
        return List.copyOf(completedChecks);
    }

    /** Runs one check now and at its interval, until the scheduler is closed. The listener must not block. */
    public static ProbeScheduler start(ProbeSpec check, Consumer<ProbeResult> listener) {
        ProbeScheduler scheduler = ProbeScheduler.start("agent");
        scheduler.addListener(listener);
        scheduler.configure(createProbes(List.of(check)));
        scheduler.latest().forEach(result -> scheduler.run(result.getProbe()));
        return scheduler;
    }

    /** Creates the runnable probe for each check, ready to be scheduled. */
    static List<ProbeKinds.ConfiguredProbe> createProbes(List<ProbeSpec> checks) {
        return new ProbeKinds()
                .withKind("http", HttpCheck::new)
                .withKind("tcp", TcpCheck::new)
                .withKind("grpc", GrpcCheck::new)
                .withKind("udp", UdpCheck::new)
                .withKind("h2ping", Http2PingCheck::new)
                .withKind("command", CommandCheck::new)
                .create(checks, "checks", HealthChecks::invalidCheck);
    }

    private static IllegalArgumentException invalidCheck(String name, IllegalArgumentException problem) {
        return new IllegalArgumentException("check '" + name + "': " + problem.getMessage(), problem);
    }
}
