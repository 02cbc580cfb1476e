package io.omnirelay.agent.consul;

import com.google.common.base.Ascii;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.agent.consul.http.ConsulResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this host's registrations in step with its old Consul agent. It first gives Consul the saved registrations,
 * which makes the way back possible. Then it copies Consul's results, so that an instance that Consul has taken out gets
 * no calls through the registry either. Thread-safe.
 */
final class ConsulMirror implements AutoCloseable {
    /** The endpoints of Consul's agent have no blocking queries. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final int TEXT_CHARS_MAX = 256;

    /** The checks in Consul's agent, by the id of their instance or by {@link Registration#HOST_ID}. */
    record Snapshot(long startedNanos, Map<String, List<Check>> checks) {
        /** Returns the checks of the instance and of the node, or null if Consul does not have the instance. */
        @Nullable
        List<Check> checksOf(String id) {
            List<Check> own = checks.get(id);
            return own == null || id.equals(Registration.HOST_ID)
                    ? own
                    : Stream.concat(own.stream(), checks.getOrDefault(Registration.HOST_ID, List.of()).stream())
                            .toList();
        }
    }

    private final OldConsul consul;
    private final Registrations registrations;
    private final RegistrationFiles files;
    private final Consumer<String> log;
    private final Thread thread = Thread.ofVirtual().name("consul-mirror").unstarted(this::run);

    /** The registrations whose state Consul may lack. Its answers must not replace that state. */
    private final Set<String> uncopiedIds = ConcurrentHashMap.newKeySet();

    /** The log must drop repeated lines, because each poll reports its failures. */
    ConsulMirror(OldConsul consul, Registrations registrations, RegistrationFiles files, Consumer<String> log) {
        this.consul = consul;
        this.registrations = registrations;
        this.files = files;
        this.log = log;
    }

    /** Returns after the first attempt, so that a restart does not publish an instance without Consul's results. */
    void start() {
        registrations
                .ownResults()
                .forEach(instance -> uncopiedIds.add(instance.service().id()));
        poll();
        thread.start();
    }

    /** Returns Consul's current state, or empty if it does not answer. */
    Optional<Snapshot> snapshot() {
        try {
            Set<String> skippedIds = Set.copyOf(uncopiedIds);
            Snapshot snapshot = read();
            snapshot.checks().keySet().removeAll(skippedIds);
            return Optional.of(snapshot);
        } catch (IOException | RuntimeException e) {
            log.accept("failed to read the checks of the old Consul agent, so the health of this host's"
                    + " services may be stale; will retry: " + e.getMessage());
            return Optional.empty();
        }
    }

    boolean hasCopiedNode() {
        return !uncopiedIds.contains(Registration.HOST_ID);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL);
                poll();
            }
        } catch (InterruptedException e) {
            // close() was called.
        }
    }

    private void poll() {
        try {
            if (!uncopiedIds.isEmpty()) {
                copyAll();
            }
        } catch (IOException | RuntimeException e) {
            log.accept("failed to copy the registrations to Consul, so Consul may lack some of this host's"
                    + " services; will retry: " + e.getMessage());
        }
        Optional<Snapshot> snapshot = snapshot();
        if (!thread.isInterrupted()) {
            snapshot.ifPresentOrElse(registrations::follow, registrations::markConsulStale);
        }
    }

    private Snapshot read() throws IOException {
        long startedNanos = System.nanoTime();
        Map<String, List<Check>> checks = new HashMap<>();
        checks.put(Registration.HOST_ID, new ArrayList<>());
        consul.fetch("/v1/agent/services").keySet().forEach(id -> checks.put(id, new ArrayList<>()));
        for (JsonElement json : consul.fetch("/v1/agent/checks").asMap().values()) {
            Check check = ConsulJson.readCheck(json);
            checks.computeIfAbsent(new Fields(json).text("ServiceID", Registration.HOST_ID), _ -> new ArrayList<>())
                    .add(new Check(
                            check.id(),
                            shorten(check.name()),
                            check.type(),
                            shorten(check.notes()),
                            check.status(),
                            shorten(check.output()),
                            check.ofNode()));
        }
        return new Snapshot(startedNanos, checks);
    }

    private static String shorten(String text) {
        return Ascii.truncate(text, TEXT_CHARS_MAX, "...");
    }

    private void copyAll() throws IOException {
        Snapshot known = read();
        List<CatalogInstance> instances = registrations.ownResults();
        uncopiedIds.retainAll(
                instances.stream().map(instance -> instance.service().id()).toList());
        // An agent that has never been used has nothing newer than Consul.
        boolean isAhead = files.isAheadOfConsul()
                && (instances.size() > 1 || !instances.getFirst().checks().isEmpty());
        for (CatalogInstance instance : instances) {
            String id = instance.service().id();
            try {
                // An instance that Consul once had was removed there, and must not return.
                boolean isNew = known.checksOf(id) == null
                        && registrations.lastInConsul(id).isEmpty();
                if (uncopiedIds.contains(id) && (isAhead || isNew)) {
                    copy(instance, known.checks().getOrDefault(id, List.of()));
                }
                uncopiedIds.remove(id);
            } catch (ApiException e) {
                log.accept(id + ": failed to copy to Consul, where this registration may be missing or"
                        + " outdated; will retry: " + e.getMessage());
            }
        }
        if (uncopiedIds.isEmpty()) {
            files.markCopiedToConsul();
        }
    }

    private void copy(CatalogInstance instance, List<Check> inConsul) throws IOException {
        String id = instance.service().id();
        ServiceDefinition definition = registrations.definition(id).orElse(null);
        if (definition == null) {
            return;
        }
        boolean isHost = id.equals(Registration.HOST_ID);
        Map<String, Check> states = new HashMap<>();
        instance.checks().stream()
                .filter(check -> check.ofNode() == isHost)
                .forEach(check -> states.put(check.id(), check));
        for (Check old : inConsul) {
            // Consul keeps the status of a check that it already has, and one from its files starts as critical.
            Check state = states.get(old.id());
            if (state != null
                    && old.status().equals(CatalogInstance.CRITICAL)
                    && !state.status().equals(CatalogInstance.CRITICAL)) {
                put("check/deregister/" + OldConsul.encode(old.id()), "");
            }
        }
        JsonObject json = definition.toJson();
        for (JsonElement element : json.getAsJsonArray("Checks")) {
            // Otherwise the check would be critical until Consul first runs it.
            JsonObject check = element.getAsJsonObject();
            Check state = states.get(check.get("CheckID").getAsString());
            check.keySet().removeIf("Status"::equalsIgnoreCase);
            check.addProperty("Status", state == null ? CatalogInstance.CRITICAL : state.status());
            if (isHost) {
                check.add("ID", check.remove("CheckID"));
                put("check/register", check.toString());
            }
        }
        if (!isHost) {
            put("service/register", json.toString());
        }
        Check maintenance = states.get(CheckDefinition.maintenanceId(id));
        put(
                (isHost ? "maintenance" : "service/maintenance/" + OldConsul.encode(id))
                        + (maintenance == null
                                ? "?enable=false"
                                : "?enable=true&reason=" + OldConsul.encode(maintenance.notes())),
                "");
        for (Check check : states.values()) {
            if (check.isTtl()) {
                put(
                        "check/update/" + OldConsul.encode(check.id()),
                        ConsulJson.object("Status", check.status(), "Output", check.output())
                                .toString());
            }
        }
        log.accept(id + ": copied to Consul");
    }

    private void put(String path, String body) throws IOException {
        ConsulResponse reply = consul.put("/v1/agent/" + path, body);
        if (reply.status() != 200) {
            throw new ApiException(reply.status(), reply.body());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
