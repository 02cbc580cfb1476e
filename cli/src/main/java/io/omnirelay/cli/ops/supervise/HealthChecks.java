package io.omnirelay.cli.ops.supervise;

import com.google.protobuf.util.Durations;
import io.meshkit.api.RegistryException;
import io.meshkit.probes.ProbeKinds;
import io.meshkit.v1.ProbeSpec;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;

/** The kinds of health checks, their short form and their defaults. */
public final class HealthChecks {
    public static final String FORMS =
            "http[s]://HOST:PORT/PATH, tcp://HOST:PORT, grpc[s]://HOST:PORT[/SERVICE] or command:SHELL-COMMAND";

    private static final String COMMAND = "command:";

    /** One failure and no jitter, so that the interval bounds how long a failing service stays in discovery. */
    private static final ProbeSpec DEFAULTS = ProbeSpec.newBuilder()
            .setInterval(Durations.fromSeconds(2))
            .setTimeout(Durations.fromSeconds(2))
            .setJitterPercent(0)
            .setFailures(1)
            .build();

    private HealthChecks() {}

    /**
     * @param text in one of the {@link #FORMS}
     * @throws IllegalArgumentException with a message for the user
     */
    public static ProbeSpec parse(String text) {
        ProbeSpec.Builder check = ProbeSpec.newBuilder();
        if (text.startsWith(COMMAND)) {
            return check.setKind("command")
                    .putParams("command", text.substring(COMMAND.length()))
                    .build();
        }
        URI url = url(text);
        switch (url.getScheme()) {
            case "http", "https" -> check.setKind("http").putParams("url", text);
            case "grpc", "grpcs" -> check.setKind("grpc").putParams("url", text);
            case "tcp" -> check.setKind("tcp").putParams("address", url.getAuthority());
            default -> throw notACheck(text);
        }
        return check.build();
    }

    /** A URL with a scheme, a host, and a valid port or none. */
    static URI url(String text) {
        try {
            URI url = new URI(text);
            if (url.getScheme() == null || url.getHost() == null || url.getPort() == 0 || url.getPort() > 65_535) {
                throw notACheck(text);
            }
            return url;
        } catch (URISyntaxException e) {
            throw notACheck(text);
        }
    }

    private static IllegalArgumentException notACheck(String text) {
        return new IllegalArgumentException("cannot check '" + text + "'; a check is " + FORMS);
    }

    /** Gives the checks their defaults and distinct names, and validates them. */
    static List<ProbeSpec> complete(List<ProbeSpec> checks, ProbeSpec timing) {
        List<ProbeSpec> complete = new ArrayList<>();
        for (ProbeSpec check : checks) {
            ProbeSpec.Builder spec = DEFAULTS.toBuilder();
            for (ProbeSpec layer : List.of(timing, check)) {
                // Not mergeFrom, which would mix the seconds of one duration with the nanoseconds of another.
                layer.getAllFields().forEach(spec::setField);
            }
            if (check.getName().isEmpty() && checks.size() > 1) {
                spec.setName(check.getKind() + "-" + (complete.size() + 1));
            }
            complete.add(spec.build());
        }
        try {
            plan(complete);
        } catch (RegistryException e) {
            throw new IllegalArgumentException(e.detail().getMessage().replaceFirst("^probe", "check"), e);
        }
        return List.copyOf(complete);
    }

    static List<ProbeKinds.Planned> plan(List<ProbeSpec> checks) {
        return new ProbeKinds()
                .with("http", HttpCheck::new)
                .with("grpc", GrpcCheck::new)
                .with("command", CommandCheck::new)
                .plan(checks);
    }
}
