package io.meshkit.server.observe;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.CertificateInUse;
import io.omnirelay.transport.Route;
import io.omnirelay.transport.Route.Request;
import io.omnirelay.transport.Route.Response;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import io.omnirelay.transport.tls.CertificateState;
import io.omnirelay.transport.tls.TlsWatcher;
import io.omnirelay.transport.tls.WatchedTls;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The HTTP route with which operators inspect this node's TLS certificates. {@code GET /omnirelay/control/tls} lists
 * them (scope {@code mesh.observe}), and {@code POST} reloads their files immediately (scope {@code mesh.admin}). It
 * never returns a key. Static helpers supply the same data for the node's status and metrics. Thread-safe.
 */
public record TlsControl(TlsWatcher watcher, InstantSource clock) {
    private static final String PATH = "/omnirelay/control/tls";

    public Route route() {
        return new Route(PATH, Set.of("GET", "POST"), this::handle);
    }

    /** Returns the certificates of all TLS endpoints, for this node's status response. */
    public static List<CertificateInUse> certificatesInUse(List<WatchedTls.Status> statuses) {
        return statuses.stream()
                .flatMap(files -> files.certificates().stream()
                        .map(item -> CertificateInUse.newBuilder()
                                .setEndpoint(files.name())
                                .setUse(item.use())
                                .setSubject(item.subject())
                                .setBeginsAt(Timestamps.fromMillis(
                                        item.lifetimeStart().toEpochMilli()))
                                .setEndsAt(Timestamps.fromMillis(item.notAfter().toEpochMilli()))
                                .build()))
                .toList();
    }

    /** Registers the reload and expiry metrics of one TLS endpoint's certificate files. */
    public static void registerMetrics(MetricRegistry registry, WatchedTls watchedTls, InstantSource clock) {
        String endpoint = "endpoint=\"" + watchedTls.status().name() + "\"";
        registerReloadCounter(registry, endpoint + ",result=\"ok\"", watchedTls, WatchedTls.Status::reloads);
        registerReloadCounter(registry, endpoint + ",result=\"failed\"", watchedTls, WatchedTls.Status::failures);
        Gauge<Number> expiry =
                () -> watchedTls.status().remaining(clock.instant()).toSeconds();
        registry.register("omnirelay_tls_certificate_expiry_seconds{" + endpoint + "}", expiry);
        Gauge<Number> validity = () -> watchedTls.status().validity().toSeconds();
        registry.register("omnirelay_tls_certificate_validity_seconds{" + endpoint + "}", validity);
        Gauge<Number> problem = () -> watchedTls.status().problem() == null ? 0 : 1;
        registry.register("omnirelay_tls_problem{" + endpoint + "}", problem);
    }

    private static void registerReloadCounter(
            MetricRegistry registry, String labels, WatchedTls watchedTls, ToLongFunction<WatchedTls.Status> value) {
        registry.register("omnirelay_tls_reloads_total{" + labels + "}", new Counter() {
            @Override
            public long getCount() {
                return value.applyAsLong(watchedTls.status());
            }
        });
    }

    private Response handle(Request request) {
        boolean reload = request.method().equals("POST");

        List<WatchedTls.Status> statuses = reload ? watcher.reload() : watcher.status();
        if (reload) {
            for (WatchedTls.Status item : statuses) {
                if (item.problem() != null) {
                    throw RegistryException.precondition(
                            "the certificates for " + item.name() + " were not reloaded, and those loaded at "
                                    + item.usedSince() + " stay in use: " + item.problem(),
                            "Fix the files and retry. GET " + PATH + " shows the certificates in use.");
                }
            }
        }
        return Response.json(200, toJson(statuses));
    }

    private String toJson(List<WatchedTls.Status> statuses) {
        List<Mapping> endpoints = statuses.stream().map(this::endpointJson).toList();
        return JsonWriter.compact(Mapping.of("endpoints", endpoints)) + "\n";
    }

    private Mapping endpointJson(WatchedTls.Status status) {
        List<Mapping> certificates =
                status.certificates().stream().map(TlsControl::certificateJson).toList();
        return Mapping.of("name", status.name())
                .with("usedSince", status.usedSince())
                .with("reloads", status.reloads())
                .with("failures", status.failures())
                .with("daysToExpiry", status.remaining(clock.instant()).toDays())
                .with("problem", status.problem())
                .with("certificates", certificates);
    }

    private static Mapping certificateJson(CertificateState certificate) {
        return Mapping.of("use", certificate.use())
                .with("subject", certificate.subject())
                .with("names", certificate.names())
                .with("serial", certificate.serial())
                .with("notBefore", certificate.notBefore())
                .with("notAfter", certificate.notAfter())
                .with("sha256", certificate.sha256());
    }
}
