package io.meshkit.server.observe;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.grpc.Status;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Protocol;
import io.omnirelay.transport.Refusal;
import io.omnirelay.transport.TransportEvents;
import java.net.SocketAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the transport layer's events into Prometheus counters: connections opened, closed and refused, and requests by
 * method, status, transport and encoding.
 */
public final class TransportMetrics implements TransportEvents {
    private static final Logger LOG = LoggerFactory.getLogger(TransportMetrics.class);

    private final MetricRegistry registry;
    private final TransportEvents connectionListener;
    private final AtomicLong lastLoggedSecond = new AtomicLong(-1);
    private final ConcurrentHashMap<RequestKey, Counters> countersByKey = new ConcurrentHashMap<>();

    private record RequestKey(String method, NegotiatedTransport transport, int grpcStatus) {}

    private record Counters(Counter requests, Counter requestBytes, Counter responseBytes) {}

    /** @param connectionListener is also notified of handshakes, and of connections that open and close */
    public TransportMetrics(MetricRegistry registry, TransportEvents connectionListener) {
        this.registry = registry;
        this.connectionListener = connectionListener;
    }

    @Override
    public void handshakeStarted() {
        connectionListener.handshakeStarted();
    }

    @Override
    public void handshakeEnded() {
        connectionListener.handshakeEnded();
    }

    @Override
    public void connectionOpened(Protocol protocol, SocketAddress remote) {
        connectionListener.connectionOpened(protocol, remote);
        registry.counter("omnirelay_connections_opened_total{protocol=\"" + protocol.label() + "\"}")
                .inc();
    }

    @Override
    public void connectionClosed(Protocol protocol, SocketAddress remote) {
        connectionListener.connectionClosed(protocol, remote);
        registry.counter("omnirelay_connections_closed_total{protocol=\"" + protocol.label() + "\"}")
                .inc();
    }

    @Override
    public void connectionRefused(SocketAddress remote, Refusal reason, String detail) {
        registry.counter("omnirelay_connections_refused_total{reason=\"" + reason.label() + "\"}")
                .inc();
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (lastLoggedSecond.getAndSet(second) != second) {
            // Log at most one refusal per second, so that a flood cannot fill the disk. The counter includes all.
            LOG.warn("Refused a connection from {} ({}): {}. {}", remote, reason.label(), detail, advice(reason));
        }
    }

    private static String advice(Refusal reason) {
        return switch (reason) {
            case TOO_MANY -> "Check for a client that leaks connections, or raise that limit";
            case TIMEOUT -> "If this repeats, check the network and the CPU load of both hosts";
            case NOT_TLS -> "Configure the client to use TLS (https://)";
            case TLS_VERSION -> "Configure the client to use TLS 1.3";
            case NO_CERTIFICATE -> "Configure the client to present a certificate";
            case EXPIRED_CERTIFICATE -> "Renew the client's certificate, or correct this node's clock if it is wrong";
            case UNKNOWN_CA, BAD_CERTIFICATE -> "Give the client a valid certificate from a CA in tls.client.ca";
            case DISTRUSTED -> "Check the client's CA file, and the host names and expiry of this node's certificate";
            case HANDSHAKE -> "If this repeats, check the client's log";
        };
    }

    @Override
    public void requestFinished(RequestSummary summary) {
        Counters requestCounters = countersByKey.computeIfAbsent(
                new RequestKey(summary.method(), summary.transport(), summary.grpcStatus()), this::registerCounters);
        requestCounters.requests().inc();
        requestCounters.requestBytes().inc(summary.requestBytes());
        requestCounters.responseBytes().inc(summary.responseBytes());
    }

    private Counters registerCounters(RequestKey key) {
        // The transport guarantees a bounded set of methods, but a quote in a name would break the format.
        String method = "method=\"" + key.method().replaceAll("[^A-Za-z0-9._/:-]", "_") + "\"";
        String labels = method + ",code=\""
                + Status.fromCodeValue(key.grpcStatus()).getCode() + "\",transport=\""
                + key.transport().transportName() + "\",encoding=\""
                + key.transport().encoding().label() + "\"";
        return new Counters(
                registry.counter("omnirelay_requests_total{" + labels + "}"),
                registry.counter("omnirelay_request_bytes_total{" + method + "}"),
                registry.counter("omnirelay_response_bytes_total{" + method + "}"));
    }
}
