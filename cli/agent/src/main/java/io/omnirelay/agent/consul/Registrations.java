package io.omnirelay.agent.consul;

import com.google.gson.JsonObject;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.Peer;
import io.meshkit.v1.ProbeResult;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import io.omnirelay.agent.consul.http.ApiException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances that applications have registered with this agent. It applies their requests and the results of their
 * checks, saves each change, and publishes it to the registry. A method that changes an instance returns the future of
 * that publication. Thread-safe.
 */
final class Registrations implements AutoCloseable {
    private static final int SERVICES_MAX = 512;
    private static final int CHECKS_MAX = 16;
    private static final int DEFINITION_CHARS_MAX = 64 * 1024;
    private static final long TICK_MS = 200;

    private final MeshKitClient client;
    private final Node node;
    private final RegistrationFiles files;
    private final Consumer<String> log;
    private final SortedMap<String, Registration> byId = new TreeMap<>();

    /** Applies the results of probes, which arrive while their scheduler holds a lock, and looks for expired TTLs. */
    private final ScheduledExecutorService events = new ScheduledThreadPoolExecutor(
            1, Thread.ofVirtual().name("consul-checks").factory(), new ThreadPoolExecutor.DiscardPolicy());

    private final Registration host;
    private boolean started;
    private boolean stopping;

    Registrations(MeshKitClient client, Node node, RegistrationFiles files, Consumer<String> log) {
        this.client = client;
        this.node = node;
        this.files = files;
        this.log = log;
        Service description = ConsulJson.readService(new Fields(new JsonObject()), Registration.HOST_ID);
        host = new Registration(node, description, new PeerPublisher(client, log), null);
        byId.put(host.id(), host);
    }

    /** Resumes the saved registrations. Their checks keep their statuses, so that a restart causes no gap. */
    synchronized void load(boolean isAttached) throws IOException {
        for (RegistrationFiles.Saved saved : files.load(log)) {
            Registration registration = describe(saved.service());
            for (LocalCheck check : saved.checks()) {
                check.expire(Instant.now());
                startCheck(registration, check);
            }
            if (isAttached) {
                saved.inConsul().ifPresent(registration.inConsul()::restore);
            }
            if (saved.isRemoved()) {
                registration.remove();
            }
        }
    }

    /** Starts publishing. During a migration, Consul's results should have been read by now. */
    synchronized void start() {
        started = true;
        for (Registration registration : byId.values()) {
            logFailure(registration, () -> commit(registration));
        }
        var unused = events.scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns the instances as their callers see them. */
    synchronized List<CatalogInstance> instances() {
        return active().filter(each -> each != host)
                .map(Registration::effective)
                .toList();
    }

    /** Returns the agent's own results. The first element is the host, with the checks of the node. */
    synchronized List<CatalogInstance> ownResults() {
        return active().sorted(Comparator.comparing(each -> each != host))
                .map(Registration::instance)
                .toList();
    }

    synchronized void follow(ConsulMirror.Snapshot snapshot) {
        active().filter(each -> !each.wasWrittenAfter(snapshot)).forEach(each -> each.follow(snapshot));
    }

    /** Returns Consul's last results, or empty if it has never had the instance. */
    synchronized Optional<List<Check>> lastInConsul(String serviceId) {
        return find(serviceId).flatMap(each -> each.inConsul().last());
    }

    synchronized void markConsulStale() {
        active().forEach(each -> each.inConsul().markStale());
    }

    synchronized Optional<ServiceDefinition> definition(String serviceId) {
        return find(serviceId).map(Registration::definition);
    }

    /**
     * Returns what the instance's definition would be after a registration. As in Consul, it keeps the checks that the
     * request does not mention, unless they are to be replaced.
     *
     * @throws ApiException if the result would exceed a limit, or depend on another node
     */
    synchronized ServiceDefinition combine(ServiceDefinition request, boolean replacesChecks) {
        String id = request.service().id();
        Map<String, CheckDefinition> checks = new TreeMap<>();
        if (!replacesChecks) {
            definition(id).ifPresent(old -> old.checks().forEach(check -> checks.put(check.id(), check)));
        }
        for (CheckDefinition check : request.checks()) {
            CheckDefinition.Alias alias = check.alias();
            if (alias != null && !alias.node().isEmpty() && !alias.node().equalsIgnoreCase(node.name())) {
                throw ApiException.unsupported(
                        "The field AliasNode must be empty or this agent's node, " + node.name() + ".");
            }
            checks.put(check.id(), check);
        }
        ServiceDefinition combined = new ServiceDefinition(request.service(), List.copyOf(checks.values()));
        if (checks.size() > CHECKS_MAX) {
            throw ApiException.invalid("A service can have at most " + CHECKS_MAX + " checks.");
        }
        if (PeerRecords.ascii(combined.toJson().toString()).length() > DEFINITION_CHARS_MAX) {
            throw ApiException.invalid("A service's definition, with its checks, can have at most 64 KiB of JSON.");
        }
        if (byId.size() > SERVICES_MAX && !byId.containsKey(id)) {
            throw new ApiException(
                    429,
                    "This agent has reached its limit of " + SERVICES_MAX + " services. Deregister unused services.");
        }
        return combined;
    }

    /** Registers an instance. During a migration, the snapshot is Consul's state after the same request. */
    synchronized CompletableFuture<Peer> register(
            ServiceDefinition request, boolean replacesChecks, Optional<ConsulMirror.Snapshot> snapshot) {
        ServiceDefinition combined = combine(request, replacesChecks);
        Map<String, LocalCheck> old = find(request.service().id())
                .<Map<String, LocalCheck>>map(Registration::checks)
                .orElse(Map.of());
        Map<String, LocalCheck> next = new TreeMap<>();
        for (CheckDefinition check : combined.checks()) {
            LocalCheck last = old.get(check.id());
            next.put(
                    check.id(),
                    last != null && !request.checks().contains(check)
                            ? last
                            : new LocalCheck(check, last == null ? check.initial() : last.state(), Instant.now()));
        }
        // Save first, so that a full disk leaves the registration as it was.
        save(combined, next.values(), false);
        Registration registration = describe(combined.service());
        next.keySet().forEach(checkId -> takeOver(checkId, registration));
        List.copyOf(registration.checks().keySet()).stream()
                .filter(id -> !next.containsKey(id))
                .forEach(registration::removeCheck);
        next.values().stream()
                .filter(check -> !registration.checks().containsValue(check))
                .forEach(check -> startCheck(registration, check));
        log.accept(
                registration == host
                        ? "registered a check of the node"
                        : registration.id() + ": registered as "
                                + request.service().name());
        registration.markWritten();
        if (snapshot.isEmpty()) {
            return publish(registration);
        }
        follow(snapshot.get());
        registration.follow(snapshot.get());
        return commit(registration);
    }

    /** As in Consul, a check id belongs to the instance that has registered it last. */
    private void takeOver(String checkId, Registration next) {
        ownerOf(checkId).filter(owner -> owner != next).ifPresent(owner -> {
            log.accept(owner.id() + ": check " + checkId + " was removed, because " + next.id()
                    + " registered a check with the same id; use a unique id for each check");
            owner.removeCheck(checkId);
            logFailure(owner, () -> commit(owner));
        });
    }

    synchronized Optional<CompletableFuture<Peer>> deregister(String serviceId) {
        return find(serviceId).filter(each -> each != host).map(registration -> {
            registration.remove();
            log.accept(serviceId + ": deregistered");
            return commit(registration);
        });
    }

    /** Starts maintenance, or ends it if the reason is null. Returns empty if there is no such instance. */
    synchronized Optional<CompletableFuture<Peer>> setMaintenance(String serviceId, @Nullable String reason) {
        return find(serviceId).map(registration -> {
            registration.markWritten();
            registration.setMaintenance(reason);
            return commit(registration);
        });
    }

    synchronized Optional<CompletableFuture<Peer>> removeCheck(String checkId) {
        return ownerOf(checkId).map(registration -> {
            registration.removeCheck(checkId);
            return commit(registration);
        });
    }

    /** Applies an application's report to a TTL check. Returns empty if there is no such check. */
    synchronized Optional<CompletableFuture<Peer>> report(String checkId, String status, String output) {
        return ownerOf(checkId).map(registration -> {
            LocalCheck check = Objects.requireNonNull(registration.checks().get(checkId));
            if (check.definition().ttl().isZero()) {
                throw ApiException.invalid(
                        "The check " + checkId + " is not a TTL check. Only TTL checks accept status updates.");
            }
            registration.markWritten();
            check.report(status, output, Instant.now());
            if (registration.isDue(Instant.now())) {
                return commit(registration);
            }
            save(registration.definition(), registration.checks().values(), false);
            return CompletableFuture.completedFuture(Peer.getDefaultInstance());
        });
    }

    /** Takes all instances out of discovery. They stay saved, and return when the agent starts again. */
    synchronized CompletableFuture<Void> withdrawAll() {
        stopping = true;
        return CompletableFuture.allOf(
                byId.values().stream().map(each -> each.publish(true)).toArray(CompletableFuture<?>[]::new));
    }

    private Stream<Registration> active() {
        return byId.values().stream().filter(registration -> !registration.isRemoved());
    }

    private Optional<Registration> find(String serviceId) {
        return Optional.ofNullable(byId.get(serviceId)).filter(registration -> !registration.isRemoved());
    }

    private Optional<Registration> ownerOf(String checkId) {
        return active().filter(each -> each.checks().containsKey(checkId)).findFirst();
    }

    private Registration describe(Service service) {
        Registration registration = byId.computeIfAbsent(
                service.id(),
                id -> new Registration(
                        node, service, new PeerPublisher(client, line -> log.accept(id + ": " + line)), host));
        registration.describe(service);
        return registration;
    }

    private void startCheck(Registration registration, LocalCheck check) {
        registration.putCheck(check);
        check.start(result -> events.execute(() -> record(check, result)));
    }

    private synchronized void record(LocalCheck check, ProbeResult result) {
        check.record(result, Instant.now());
        ownerOf(check.definition().id()).ifPresent(registration -> update(registration, Instant.now()));
    }

    private synchronized void tick() {
        Instant now = Instant.now();
        List.copyOf(byId.values()).forEach(registration -> update(registration, now));
    }

    /** Applies what time and probes have changed. */
    private void update(Registration registration, Instant now) {
        if (!started) {
            return;
        }
        String id = registration.id();
        Collection<LocalCheck> checks = registration.checks().values();
        for (LocalCheck check : checks) {
            check.expire(now);
            updateAlias(check, now);
        }
        if (registration.canBeForgotten()) {
            byId.remove(id);
            registration.close();
            try {
                files.delete(id);
            } catch (IOException e) {
                log.accept(id + ": failed to delete the saved registration of this deregistered service: "
                        + FileErrors.describe(e) + "; check that the --consul-data directory is writable");
            }
        } else if (registration != host
                && checks.stream().anyMatch(check -> check.isCriticalForTooLong(now))
                && registration.effective().firstCritical().isPresent()) {
            log.accept(id + ": deregistering, because a check has been critical for longer than"
                    + " DeregisterCriticalServiceAfter");
            logFailure(registration, () -> deregister(id));
        } else if (registration.isDue(now)) {
            log.accept(id + ": "
                    + registration
                            .effective()
                            .firstCritical()
                            .map(check -> "check " + check.id() + " is critical: " + check.output())
                            .orElse("no check is critical"));
            logFailure(registration, () -> commit(registration));
        }
    }

    private void updateAlias(LocalCheck check, Instant now) {
        CheckDefinition.Alias alias = check.definition().alias();
        if (alias != null) {
            String id = alias.serviceId().isEmpty() ? host.id() : alias.serviceId();
            Optional<String> status = find(id).map(target -> target.instance().status());
            check.report(status.orElse(CatalogInstance.CRITICAL), id + " is " + status.orElse("not registered"), now);
        }
    }

    /** Makes a change for which no client waits. */
    private void logFailure(Registration registration, Supplier<?> change) {
        try {
            var unused = change.get();
        } catch (ApiException e) {
            log.accept(registration.id() + ": failed to update this registration from the results of its checks: "
                    + e.getMessage());
        }
    }

    /** The checks of the node are published as part of every instance. */
    private CompletableFuture<Peer> publish(Registration registration) {
        return (registration == host ? active() : Stream.of(registration))
                .map(each -> each.publish(stopping))
                .reduce((first, second) -> first.thenCombine(
                        second,
                        BinaryOperator.maxBy(Comparator.comparingLong(
                                (Peer peer) -> peer.getMeta().getModRevision()))))
                .orElseThrow();
    }

    /** Publishes before it saves, so that a full disk cannot keep a failing instance in discovery. */
    private CompletableFuture<Peer> commit(Registration registration) {
        CompletableFuture<Peer> published = publish(registration);
        save(registration.definition(), registration.checks().values(), registration.isRemoved());
        return published;
    }

    private void save(ServiceDefinition definition, Collection<LocalCheck> checks, boolean isRemoved) {
        try {
            Optional<List<Check>> inConsul = lastInConsul(definition.service().id());
            files.save(definition, checks, inConsul, isRemoved);
        } catch (IOException e) {
            throw new ApiException(
                    500,
                    "The agent cannot save the registration: " + FileErrors.describe(e)
                            + ". Check that its --consul-data directory is writable and has free space.");
        }
    }

    @Override
    public synchronized void close() {
        events.shutdownNow();
        byId.values().forEach(Registration::close);
        byId.clear();
    }
}
