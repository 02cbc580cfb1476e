package io.omnirelay.agent.consul;

import io.meshkit.api.DownReasons;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import io.omnirelay.agent.consul.CatalogInstance.Node;
import io.omnirelay.agent.consul.CatalogInstance.Service;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One instance that an application has registered with this agent: its description, its running checks, and the
 * publisher of its peer. Not thread-safe; {@link Registrations} guards it.
 */
final class Registration implements AutoCloseable {
    /** The id of the registration that holds the checks of the node. It has no peer. */
    static final String HOST_ID = "_node";

    /** Bounds the record, because Consul can add any number of checks. The worst results are kept. */
    private static final int PUBLISHED_CHECKS_MAX = 32;

    /** An output that changes with every result must not cause a write to the registry each time. */
    private static final Duration OUTPUT_DELAY = Duration.ofSeconds(30);

    private final Node node;
    private final PeerPublisher publisher;
    /** Null in the host's own registration. */
    private final @Nullable Registration host;

    private final SortedMap<String, LocalCheck> checks = new TreeMap<>();
    private Service service;
    private ConsulChecks inConsul = new ConsulChecks();
    private long writtenNanos = System.nanoTime();
    private CatalogInstance published;
    private Instant publishedAt = Instant.EPOCH;

    /** True from the deregistration until the registry has recorded it. */
    private boolean removed;

    Registration(Node node, Service service, PeerPublisher publisher, @Nullable Registration host) {
        this.host = host;
        this.published = new CatalogInstance(node, service, List.of());
        this.node = node;
        this.service = service;
        this.publisher = publisher;
    }

    String id() {
        return service.id();
    }

    /** Returns the instance with the agent's own results, including those of the node's checks. */
    CatalogInstance instance() {
        Stream<Check> own = checks.values().stream().map(LocalCheck::state);
        Stream<Check> all = host == null
                ? own.map(check -> new Check(
                        check.id(), check.name(), check.type(), check.notes(), check.status(), check.output(), true))
                : Stream.concat(own, host.instance().checks().stream());
        return new CatalogInstance(node, service, all.toList());
    }

    /** Returns the instance as its callers should see it. */
    CatalogInstance effective() {
        return inConsul.applyTo(instance());
    }

    /** Notes a client's write, which an earlier snapshot of Consul must not undo. */
    void markWritten() {
        writtenNanos = System.nanoTime();
    }

    boolean wasWrittenAfter(ConsulMirror.Snapshot snapshot) {
        return writtenNanos - snapshot.startedNanos() > 0;
    }

    /** Takes over Consul's results. Maintenance and the reports to TTL checks become our own, and so outlast Consul. */
    void follow(ConsulMirror.Snapshot snapshot) {
        List<Check> consuls = snapshot.checksOf(id());
        inConsul.update(consuls);
        if (consuls == null) {
            return;
        }
        String maintenanceId = CheckDefinition.maintenanceId(id());
        setMaintenance(consuls.stream()
                .filter(check -> check.id().equals(maintenanceId))
                .map(Check::notes)
                .findFirst()
                .orElse(null));
        for (Check check : consuls) {
            LocalCheck own = checks.get(check.id());
            // An expired check stays so, which shows the readiness check that its reports bypass this agent.
            if (own != null
                    && own.state().isTtl()
                    && !own.state().hasExpired()
                    && !own.state().status().equals(check.status())) {
                own.report(check.status(), check.output(), Instant.now());
            }
        }
    }

    ConsulChecks inConsul() {
        return inConsul;
    }

    /** Starts maintenance, or ends it if the reason is null. */
    void setMaintenance(@Nullable String reason) {
        String checkId = CheckDefinition.maintenanceId(id());
        if (reason == null) {
            removeCheck(checkId);
        } else if (!checks.containsKey(checkId)) {
            CheckDefinition check = CheckDefinition.maintenance(id(), reason);
            putCheck(new LocalCheck(check, check.initial(), Instant.now()));
        }
    }

    ServiceDefinition definition() {
        return new ServiceDefinition(
                service, checks.values().stream().map(LocalCheck::definition).toList());
    }

    SortedMap<String, LocalCheck> checks() {
        return Collections.unmodifiableSortedMap(checks);
    }

    void describe(Service description) {
        service = description;
        removed = false;
    }

    void putCheck(LocalCheck check) {
        removeCheck(check.definition().id());
        checks.put(check.definition().id(), check);
    }

    void removeCheck(String id) {
        LocalCheck check = checks.remove(id);
        if (check != null) {
            check.close();
        }
    }

    void remove() {
        List.copyOf(checks.keySet()).forEach(this::removeCheck);
        inConsul = new ConsulChecks();
        removed = true;
    }

    boolean isRemoved() {
        return removed;
    }

    boolean canBeForgotten() {
        return removed && publisher.isSettled();
    }

    /** Returns true if the instance has changed enough to be published again. */
    boolean isDue(Instant now) {
        CatalogInstance next = effective();
        return !removed
                && (next.origin() != published.origin()
                        || !next.gaps().equals(published.gaps())
                        || next.checks().size() != published.checks().size()
                        || next.checks().stream().anyMatch(check -> isDue(check, now)));
    }

    /** Returns true if the check has a new status, its first output, or another output that has waited long enough. */
    private boolean isDue(Check state, Instant now) {
        return !published.checks().contains(state)
                && (now.isAfter(publishedAt.plus(OUTPUT_DELAY))
                        || published.checks().stream()
                                .noneMatch(old -> !old.output().isEmpty()
                                        && old.equals(state.with(state.status(), old.output()))));
    }

    /** Sends the current state to the registry. An agent that stops publishes its instances as deregistered. */
    CompletableFuture<Peer> publish(boolean isStopping) {
        published = effective();
        publishedAt = Instant.now();
        if (host == null) {
            return CompletableFuture.completedFuture(Peer.getDefaultInstance());
        }
        List<String> worstFirst = List.of(CatalogInstance.CRITICAL, CatalogInstance.WARNING, CatalogInstance.PASSING);
        CatalogInstance instance = published.withChecks(published.checks().stream()
                .sorted(Comparator.comparingInt(check -> worstFirst.indexOf(check.status())))
                .limit(PUBLISHED_CHECKS_MAX)
                .map(Registration::forOneInstance)
                .sorted(Comparator.comparing(Check::id)));
        PeerDown down = removed || isStopping
                ? DownReasons.STOPPED
                : instance.firstCritical().map(Registration::reason).orElse(null);
        return publisher.publish(new PeerPublisher.Desired(
                PeerRecords.toPeer(instance, definition().transport()), down));
    }

    /** Any team can name any node in its peers, so readers accept no check that applies to a whole node. */
    private static Check forOneInstance(Check check) {
        String prefix = check.isMaintenance() ? CheckDefinition.maintenanceId("") : HOST_ID + ":";
        String id = CheckDefinition.isReserved(check.id()) ? prefix + check.id() : check.id();
        return new Check(id, check.name(), check.type(), check.notes(), check.status(), check.output(), false);
    }

    private static PeerDown reason(Check check) {
        return check.isMaintenance()
                ? DownReasons.of(DownReason.DOWN_REASON_NOT_READY, "maintenance: " + check.notes())
                : DownReasons.of(
                        DownReason.DOWN_REASON_CHECK_FAILED,
                        check.id() + ": " + (check.output().isEmpty() ? "no result yet" : check.output()));
    }

    @Override
    public void close() {
        checks.values().forEach(LocalCheck::close);
        publisher.close();
    }
}
