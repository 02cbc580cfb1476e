package io.omnirelay.agent.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import io.omnirelay.agent.consul.http.PassedRequests;
import io.omnirelay.agent.consul.http.Request;
import io.omnirelay.agent.consul.http.Upstream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The Consul agent that still runs on this host during a migration. It receives a copy of every write, so that hosts
 * that have not moved find this host's services. Its catalog is read so that this host finds theirs. Two blocking
 * queries signal when that catalog changes. Thread-safe.
 */
final class OldConsul implements AutoCloseable {

    private static final int WATCH_SECONDS = 10;
    /** Allows for the jitter that Consul adds to the wait. */
    private static final Duration WATCH_TIMEOUT = Upstream.CALL_TIMEOUT.plusSeconds(WATCH_SECONDS + 1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** Limits the load that a catalog with constant changes causes. */
    private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

    private final Upstream upstream;
    private final PassedRequests passed = new PassedRequests();
    private final String host;
    private final String token;
    private final Changes changes;
    private final Consumer<String> log;
    private final List<Thread> threads = new ArrayList<>();

    /** Consul limits the connections of a client, by default to 200. */
    private final Semaphore reads = new Semaphore(8);

    private volatile long lastChange;
    private volatile boolean reachable = true;
    private volatile long lastContactNanos = System.nanoTime();

    OldConsul(URI address, String token, Changes changes, Consumer<String> log) {
        this.upstream = new Upstream(address);
        this.host = address.getHost();
        this.token = token;
        this.changes = changes;
        this.log = log;
    }

    void start() {
        for (String path : List.of("/v1/catalog/services", "/v1/health/state/any")) {
            threads.add(Thread.startVirtualThread(() -> watch(path)));
        }
    }

    /** Returns a number that increases whenever Consul's catalog may have changed. */
    long lastChange() {
        return lastChange;
    }

    Duration staleness() {
        return reachable ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lastContactNanos);
    }

    /** Returns the instances of a service, or empty if Consul does not answer. */
    Optional<List<CatalogInstance>> instances(String name) throws InterruptedException {
        return list("/v1/health/service/" + encode(name) + "?stale", ConsulJson::readInstance);
    }

    /** Returns the tags of each service, or empty if Consul does not answer. */
    Optional<Map<String, List<String>>> services() throws InterruptedException {
        return read("/v1/catalog/services?stale", json -> {
            Map<String, List<String>> tags = new HashMap<>();
            json.getAsJsonObject()
                    .asMap()
                    .forEach((name, value) -> tags.put(
                            name, value instanceof JsonArray array ? Fields.texts(name, array.asList()) : List.of()));
            return tags;
        });
    }

    /** Returns the object at a path, or an empty one if Consul does not answer. */
    JsonObject object(String path) throws InterruptedException {
        return read(path, JsonElement::getAsJsonObject).orElseGet(JsonObject::new);
    }

    /** Returns the elements of the array at a path, or empty if Consul does not answer. */
    <T> Optional<List<T>> list(String target, Function<JsonElement, T> parser) throws InterruptedException {
        return read(
                target,
                json -> json.getAsJsonArray().asList().stream().map(parser).toList());
    }

    /** Reads an object from Consul's agent, which answers even while its servers are down. */
    JsonObject fetch(String path) throws IOException {
        return Fields.parse(get(path, Upstream.CALL_TIMEOUT).body()).getAsJsonObject();
    }

    /** Sends a write to Consul, and returns its response or the reason why there is none. */
    ConsulResponse write(String target, String body) {
        try {
            return put(target, body);
        } catch (IOException e) {
            return upstream.failure(e);
        }
    }

    ConsulResponse put(String target, String body) throws IOException {
        ConsulResponse reply = call("PUT", target, body, Upstream.CALL_TIMEOUT);
        changed();
        return reply;
    }

    /** Lets Consul answer a request that this agent cannot, and notes that for the readiness check. */
    ConsulResponse passOn(Request request, String reason) throws InterruptedException {
        try (PassedRequests.Call call = passed.begin(PassedRequests.kindOf(request), reason)) {
            ConsulResponse reply = upstream.pass(request);
            if (reply.status() == 400) {
                call.discard();
            }
            if (!request.method().equals("GET") && request.path().matches("/v1/(agent|catalog)/.*")) {
                changed();
            }
            return reply;
        }
    }

    /** Returns Consul's answer to a read for which this agent has a less detailed one. It uses the client's token. */
    Optional<ConsulResponse> tryAnswer(Request request) throws InterruptedException {
        return reachable
                ? Optional.of(upstream.pass(request, Upstream.CALL_TIMEOUT))
                        .filter(reply -> reply.status() != 403 && reply.status() != 500)
                : Optional.empty();
    }

    String host() {
        return host;
    }

    PassedRequests passed() {
        return passed;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private <T> Optional<T> read(String target, Function<JsonElement, T> parser) throws InterruptedException {
        reads.acquire();
        try {
            // A refusal may be about one name, so it does not count as an outage. The watches notice those.
            Optional<ConsulResponse> reply =
                    reachable ? Optional.of(call("GET", target, "", Upstream.CALL_TIMEOUT)) : Optional.empty();
            return reply.filter(each -> each.status() == 200).map(each -> parser.apply(Fields.parse(each.body())));
        } catch (IOException | ApiException | IllegalStateException e) {
            setReachable(false, target + ": " + e.getMessage());
            return Optional.empty();
        } finally {
            reads.release();
        }
    }

    private void watch(String path) {
        String index = "0";
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    String target =
                            path + "?stale&wait=" + WATCH_SECONDS + "s&index=" + (reachable ? encode(index) : "0");
                    index = get(target, WATCH_TIMEOUT).headers().getOrDefault("X-Consul-Index", "0");
                    setReachable(true, "");
                    changed();
                    Thread.sleep(WATCH_PAUSE);
                } catch (IOException e) {
                    setReachable(false, String.valueOf(e.getMessage()));
                    Thread.sleep(RETRY_INTERVAL);
                }
            }
        } catch (InterruptedException e) {
            // close() was called.
        }
    }

    private ConsulResponse get(String target, Duration timeout) throws IOException {
        ConsulResponse reply = call("GET", target, "", timeout);
        if (reply.status() != 200) {
            throw new IOException("status " + reply.status() + ": " + reply.body());
        }
        return reply;
    }

    private ConsulResponse call(String method, String target, String body, Duration timeout) throws IOException {
        return upstream.call(
                method,
                target,
                token.isEmpty() ? Map.of() : Map.of("X-Consul-Token", token),
                ByteString.copyFromUtf8(body),
                timeout);
    }

    private synchronized void setReachable(boolean isReachable, String cause) {
        if (reachable != isReachable && !Thread.currentThread().isInterrupted()) {
            lastContactNanos = System.nanoTime();
            reachable = isReachable;
            changed();
            log.accept(
                    isReachable
                            ? "the old Consul agent is reachable again"
                            : "failed to read the old Consul agent, so answers may be stale; will retry: " + cause);
        }
    }

    private void changed() {
        changes.signal(change -> lastChange = change);
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
