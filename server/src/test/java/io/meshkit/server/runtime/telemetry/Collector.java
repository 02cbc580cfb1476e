package io.meshkit.server.runtime.telemetry;

import com.sun.net.httpserver.HttpServer;
import io.meshkit.testing.Await;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.TracesData;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Receives OTLP over HTTP on loopback, and reads it by OpenTelemetry's own protos. */
final class Collector implements AutoCloseable {
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private volatile int status = 200;

    /** @param node empty: not from a node */
    record Received(String node, Span span) {
        String trace() {
            return HexFormat.of().formatHex(span.getTraceId().toByteArray());
        }

        AnyValue attribute(String key) {
            return value(span.getAttributesList(), key);
        }
    }

    Collector() throws IOException {
        server.createContext("/v1/traces", exchange -> {
            try (exchange) {
                for (var resource :
                        TracesData.parseFrom(exchange.getRequestBody()).getResourceSpansList()) {
                    String node = value(resource.getResource().getAttributesList(), "service.instance.id")
                            .getStringValue();
                    resource.getScopeSpansList()
                            .forEach(scope ->
                                    scope.getSpansList().forEach(span -> received.add(new Received(node, span))));
                }
                exchange.sendResponseHeaders(status, -1);
            }
        });
        server.start();
    }

    private static AnyValue value(List<KeyValue> attributes, String key) {
        return attributes.stream()
                .filter(each -> each.getKey().equals(key))
                .map(KeyValue::getValue)
                .findFirst()
                .orElse(AnyValue.getDefaultInstance());
    }

    void answerWith(int next) {
        status = next;
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<Received> all() {
        return List.copyOf(received);
    }

    Received await(Predicate<Received> wanted) throws InterruptedException {
        Await.every(20).until(() -> received, all -> all.stream().anyMatch(wanted));
        return received.stream().filter(wanted).findFirst().orElseThrow();
    }

    Received await(String trace, String name) throws InterruptedException {
        return await(each -> each.trace().equals(trace) && each.span().getName().endsWith(name));
    }

    /** Node and short name of the span and of all above it, the root first. */
    List<String> path(Received last) throws InterruptedException {
        Span span = last.span();
        List<String> path = span.getParentSpanId().isEmpty()
                ? new ArrayList<>()
                : path(await(each -> each.span().getSpanId().equals(span.getParentSpanId())));
        path.add((last.node() + " " + span.getName().replaceFirst(".*/", "")).strip());
        return path;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
