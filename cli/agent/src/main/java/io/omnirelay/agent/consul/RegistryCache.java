package io.omnirelay.agent.consul;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.CallSettings;
import io.meshkit.client.MeshKitClient;
import io.meshkit.options.Scope;
import io.meshkit.v1.DiscoveryServiceGrpc;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ResolveServiceRequest;
import io.meshkit.v1.ResolveServiceResponse;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.agent.consul.http.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The agent's copy of the peers that its credential may discover, which watches keep current. It asks the registry for
 * the credential's rights, and makes only the calls that they allow, because every denied call is recorded in the
 * audit history. The copy stays as it is while the registry is unreachable. Thread-safe.
 */
final class RegistryCache implements AutoCloseable {
    /** Stands for every role. */
    static final String ALL = "";

    private static final List<String> RPCS = List.of("ListPeers", "ResolveService", "WatchPeers");
    private static final int ROLE_SLOTS = 16_381;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration FIRST_CONTACT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CONTACT_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration REFUSED_INTERVAL = Duration.ofSeconds(30);

    /** Allows for one missed renewal, and for clocks that differ a little. */
    private static final Duration ABANDONED_AFTER =
            PeerPublisher.RENEWAL_INTERVAL.multipliedBy(2).plusSeconds(10);

    private final MeshKitClient client;
    private final CallSettings settings;
    private final Changes changes;
    private final Consumer<String> log;
    private final PeerCache cache;
    /** The watches that have been complete once, by their filter. */
    private final Map<String, PeerFeed> feeds = new ConcurrentHashMap<>();
    /** Indexed by the hash of the role, so that roles that are gone leave nothing behind. */
    private final AtomicLongArray lastChangeByRole = new AtomicLongArray(ROLE_SLOTS);

    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final Thread thread = Thread.ofVirtual().name("consul-registry").unstarted(this::run);

    /** Keeps a client that asks for many names from using up the agent's share of the registry. */
    private final Semaphore resolutions = new Semaphore(4, true);

    /** The last change that affects every service, such as one of the rights. */
    private volatile long lastGeneralChange;

    private volatile Runnable afterContact = () -> {};
    private volatile @Nullable String refusal;
    private volatile boolean loaded;
    private volatile boolean reachable;
    private volatile long lastContactNanos = System.nanoTime();

    RegistryCache(MeshKitClient client, Changes changes, Consumer<String> log) {
        this.client = client;
        this.settings = client.settings().withDeadline(CALL_TIMEOUT);
        this.changes = changes;
        this.log = log;
        this.cache = new PeerCache(Runtime.getRuntime().maxMemory() / 3, log);
    }

    /** Starts the thread, which also runs the task every few seconds while the registry is reachable. */
    void start(Runnable upkeep) {
        afterContact = upkeep;
        thread.start();
    }

    /** Returns true if the copy has been complete once. Right after the start, it waits a moment for that. */
    boolean awaitLoaded() throws InterruptedException {
        return firstAttempt.await(CONTACT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS) && loaded;
    }

    boolean isAccepted() {
        return refusal == null;
    }

    /** Fails if the registry has refused the credential. Unlike an outage, that does not end by itself. */
    void requireAccepted() {
        String reason = refusal;
        if (reason != null) {
            throw new ApiException(
                    403,
                    "The registry rejected this agent's credential: " + reason
                            + ". Have an administrator run 'omnirelay mesh access grant NAME --as service --role"
                            + " SERVICES --context-out DIR', and restart the agent with --context DIR.");
        }
    }

    /** Returns the peers that may be instances on the host, the oldest first. */
    Stream<Peer> peersOfHost(String node) {
        return cache.withPrefix(node + ".").stream()
                .sorted(Comparator.comparingLong(peer -> peer.getMeta().getCreateRevision()));
    }

    boolean isReachable() {
        return reachable;
    }

    /** Returns for how long the copy may have missed changes. */
    Duration staleness() {
        return reachable ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - lastContactNanos);
    }

    boolean mayDiscover(String role) {
        return feeds.containsKey(filter(role));
    }

    /** Returns true if the cache has no room for some peers of the role. */
    boolean isIncomplete(String role) {
        return cache.isIncomplete(role);
    }

    Set<String> roles() {
        return feeds.keySet().stream()
                .flatMap(filter -> cache.roles(filter).stream())
                .filter(role -> !role.isEmpty())
                .collect(Collectors.toSet());
    }

    Stream<Peer> peers(String role) {
        return mayDiscover(role) ? cache.peers(filter(role), role) : Stream.empty();
    }

    /** Returns a number that increases whenever the peers of the role may have changed. */
    long lastChange(String role) {
        return Math.max(lastGeneralChange, lastChangeByRole.get(slot(role)));
    }

    /** Asks the registry which of the service's peers take calls. Returns null if it cannot say at present. */
    @Nullable
    ResolveServiceResponse resolve(String name) throws InterruptedException {
        if (!mayDiscover(name)) {
            return ResolveServiceResponse.getDefaultInstance();
        }
        // The response would list all the peers for which there is no room.
        if (isIncomplete(name)) {
            return null;
        }
        resolutions.acquire();
        try {
            ResolveServiceRequest request =
                    ResolveServiceRequest.newBuilder().setName(name).build();
            return reachable ? client.call(DiscoveryServiceGrpc.getResolveServiceMethod(), request, settings) : null;
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.INVALID_REQUEST) {
                return ResolveServiceResponse.getDefaultInstance();
            }
            if (e.code() == ErrorCode.LIMIT_EXCEEDED || e.code() == ErrorCode.OVERLOADED) {
                // The registry has answered, so the other services are not stale.
                log.accept("failed to resolve service " + name + ", so its routing may be stale: "
                        + e.detail().getMessage());
            } else if (e.code() != ErrorCode.FORBIDDEN) {
                lostContact(e);
            }
            return null;
        } finally {
            resolutions.release();
        }
    }

    /** Waits until the copy has this version of the peer, so that an application can read what it has just written. */
    void awaitVisible(Peer peer, Duration timeout) throws InterruptedException {

        long endNanos = System.nanoTime() + timeout.toNanos();
        while (mayDiscover(peer.getRole()) && !peer.getId().isEmpty() && endNanos - System.nanoTime() > 0) {
            long seen = lastChange(peer.getRole());
            if (cache.has(filter(peer.getRole()), peer)) {
                changed(Set.of(peer.getRole()));
                return;
            }
            changes.await(() -> lastChange(peer.getRole()) != seen, endNanos - System.nanoTime());
        }
    }

    /** Returns the filter of the watch that would deliver the role's peers. */
    private String filter(String role) {
        return feeds.containsKey(ALL) ? ALL : role;
    }

    private static int slot(String role) {
        return Math.floorMod(role.toLowerCase(Locale.ROOT).hashCode(), ROLE_SLOTS);
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                Duration pause = CONTACT_INTERVAL;
                try {
                    contact();
                    afterContact.run();
                } catch (RegistryException e) {
                    lostContact(e);
                    pause = e.code().retryable() ? RETRY_INTERVAL : REFUSED_INTERVAL;
                }
                firstAttempt.countDown();
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            // close() was called.
        } finally {
            feeds.values().forEach(PeerFeed::close);
        }
    }

    /** Adapts the watches to the current rights, and checks that a majority of the quorum answers. */
    private void contact() throws InterruptedException {
        // The first connection of a busy host can take several seconds.
        CallSettings patient = settings.withDeadline(loaded ? CONTACT_INTERVAL : FIRST_CONTACT_TIMEOUT);
        WhoAmIResponse caller =
                client.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance(), patient);
        if (caller.getScopesCount() + caller.getRightsCount() == 0) {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "the credential has no permissions", "");
        }
        Set<String> roles = discoverableRoles(caller);
        if (!roles.isEmpty()) {
            ListPeersRequest.Builder request =
                    ListPeersRequest.newBuilder().setRole(roles.iterator().next());
            request.getPageBuilder().setSize(1);
            var unused = client.call(PeerServiceGrpc.getListPeersMethod(), request.build(), patient);
        }
        boolean hasNewRights = !loaded || !roles.equals(feeds.keySet());
        for (String role : roles) {
            PeerFeed old = feeds.get(role);
            if (old == null || old.hasEnded() || cache.hasRoomAgain(role)) {
                watch(role, old);
                changedEverything();
            }
        }
        for (String role : Set.copyOf(feeds.keySet())) {
            if (!roles.contains(role)) {
                Objects.requireNonNull(feeds.remove(role)).discard();
            }
        }
        if (hasNewRights) {
            log.accept("the credential may discover "
                    + (roles.isEmpty()
                            ? "no service; an administrator can allow it with omnirelay mesh"
                                    + " access grant NAME --as service --role ROLE --calls SERVICES --context-out DIR"
                            : roles.contains(ALL) ? "every service" : String.join(", ", roles)));
        } else if (!reachable) {
            log.accept("the registry is reachable again");
        }
        // After an outage, the other agents get until the next contact to renew their instances.
        if (reachable || !loaded) {
            removeAbandoned();
        }
        refusal = null;
        lastContactNanos = System.nanoTime();
        if (hasNewRights || !reachable) {
            loaded = true;
            reachable = true;
            changedEverything();
        }
    }

    private void removeAbandoned() {
        Set<String> roles = new HashSet<>();
        cache.removeAbandoned(Instant.now().minus(ABANDONED_AFTER), roles);
        if (!roles.isEmpty()) {
            changed(roles);
        }
    }

    private void watch(String role, @Nullable PeerFeed old) throws InterruptedException {
        if (old != null) {
            old.close();
        }
        PeerFeed feed = new PeerFeed(role, cache, this::changed);
        try {
            feed.start(client, SYNC_TIMEOUT);
        } catch (InterruptedException | RuntimeException e) {
            // The peers of an earlier watch are still served, as a stale answer.
            if (old == null) {
                feed.discard();
            } else {
                feed.close();
            }
            throw e;
        }
        feeds.put(role, feed);
    }

    /** Returns the roles for which the caller has all the rights of discovery, or only {@link #ALL}. */
    private static Set<String> discoverableRoles(WhoAmIResponse caller) {
        if (caller.getScopesList().stream().anyMatch(scope -> !scope.equals("mesh.observe"))) {
            return Set.of(ALL);
        }
        Set<String> roles = caller.getRightsList().stream()
                .filter(right -> right.getScopeValue() >= Scope.SCOPE_READ_VALUE)
                .filter(right ->
                        right.getVerbsCount() == 0 || right.getVerbsList().containsAll(RPCS))
                .filter(right -> right.getLabelSelector().isEmpty()
                        && right.getNamespacesCount() + right.getClustersCount() == 0
                        && right.getConfigsCount() + right.getLocksCount() == 0)
                .flatMap(right -> right.getPeerRolesCount() == 0 ? Stream.of(ALL) : right.getPeerRolesList().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        return roles.contains(ALL) ? Set.of(ALL) : roles;
    }

    private void lostContact(RegistryException cause) {
        if (cause.code() == ErrorCode.UNAUTHENTICATED || cause.code() == ErrorCode.FORBIDDEN) {
            refusal = cause.detail().getMessage();
        }
        if ((reachable || firstAttempt.getCount() > 0) && !thread.isInterrupted()) {
            log.accept("failed to read the registry, so answers may be stale; will retry: "
                    + cause.detail().getMessage());
            reachable = false;
            changedEverything();
        }
    }

    private void changed(Set<String> roles) {
        changes.signal(change -> {
            roles.forEach(role -> lastChangeByRole.set(slot(role), change));
            lastChangeByRole.set(slot(ALL), change);
        });
    }

    private void changedEverything() {
        changes.signal(change -> lastGeneralChange = change);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
