package io.meshkit.spring.internal.discovery;

import io.meshkit.client.ResolvedService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.util.function.SingletonSupplier;

/**
 * Merges the instances of a service in MeshKit with those from the application's other discovery clients, such as
 * Eureka or Consul, so that services can migrate one at a time. The other clients are polled in the background.
 *
 * <p>If either side is down, its last known instances stay in use. For the first two seconds, a lookup waits for both
 * sides. After that, it waits for a side that has never responded only if the other side has no instances. Thread-safe.
 */
public final class MergedDiscovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MergedDiscovery.class);
    private static final long FIRST_WAIT_MS = 2_000;
    /** Spring Cloud LoadBalancer's own limit for a discovery client. */
    private static final long OTHER_CLIENTS_WAIT_MS = 30_000;

    private static final long FORGET_AFTER_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Marks MeshKit's own discovery clients, which are backed by this class. */
    public interface Client {
        /** Puts them first, because Spring Cloud's composite clients use the first non-empty result. */
        int ORDER = -1;
    }

    /**
     * The result of a lookup.
     *
     * @param service null if MeshKit has not responded yet
     * @param others the instances that only another discovery client knows
     */
    public record Instances(@Nullable ResolvedService service, List<ServiceInstance> others) {}

    private final Function<String, CompletableFuture<ResolvedService>> lookup;
    private final Supplier<CompletableFuture<List<String>>> names;
    private final OtherClients clients;
    private final Duration refreshInterval;
    /** How long an instance that has deregistered from MeshKit is ignored in the other registry's list. */
    private final Duration deregisteredTimeout;

    private final Map<String, PolledService> services = new ConcurrentHashMap<>();
    private final Supplier<CompletableFuture<Boolean>> namesWaitTimer =
            SingletonSupplier.of(() -> timer(FIRST_WAIT_MS));
    private final ExecutorService threads = Executors.newCachedThreadPool(MergedDiscovery::newDaemonThread);

    public MergedDiscovery(
            Function<String, CompletableFuture<ResolvedService>> lookup,
            Supplier<CompletableFuture<List<String>>> names,
            OtherClients clients,
            Duration refreshInterval,
            Duration deregisteredTimeout) {
        this.lookup = lookup;
        this.names = names;
        this.clients = clients;
        this.refreshInterval = refreshInterval;
        this.deregisteredTimeout = deregisteredTimeout;
    }

    private static Thread newDaemonThread(Runnable task) {
        Thread thread = new Thread(task, "meshkit-other-discovery");
        thread.setDaemon(true);
        thread.setContextClassLoader(MergedDiscovery.class.getClassLoader());
        return thread;
    }

    private static CompletableFuture<Boolean> timer(long delayMs) {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, delayMs, TimeUnit.MILLISECONDS);
    }

    /** Returns a future that completes when the result succeeds or fails, or when the timer fires. */
    private static CompletableFuture<Object> awaitEither(CompletableFuture<?> result, CompletableFuture<?> timer) {
        return CompletableFuture.anyOf(timer, result).handle((value, failure) -> true);
    }

    private static <T> @Nullable T valueNow(CompletableFuture<T> result) {
        return result.isDone() && !result.isCompletedExceptionally() ? result.join() : null;
    }

    /** Looks up a service. Fails only if MeshKit has never responded for it and no other client has an instance. */
    public CompletableFuture<Instances> instances(String serviceId) {
        // Call this only to look up the other clients on the caller's thread: during startup, a background thread could
        // not create their beans.
        var unused = clients.hasRegistry();
        return services.computeIfAbsent(serviceId, PolledService::new).instances();
    }

    /**
     * Lists MeshKit's services. If another registry is in use, a failure yields an empty list, so that the other
     * registry's services are still listed.
     */
    public CompletableFuture<List<String>> names() {
        CompletableFuture<List<String>> meshKitResult = names.get();
        return clients.hasRegistry()
                ? awaitEither(meshKitResult, namesWaitTimer.get())
                        .thenApply(_ -> Objects.requireNonNullElse(valueNow(meshKitResult), List.<String>of()))
                : meshKitResult;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private final class PolledService {
        private final String serviceId;
        private final CompletableFuture<Boolean> initialWaitTimer = timer(FIRST_WAIT_MS);
        /** Completes when the first poll of the other clients has ended, or on timeout. */
        private final CompletableFuture<Boolean> firstPoll = timer(OTHER_CLIENTS_WAIT_MS);

        private final AtomicBoolean started = new AtomicBoolean();
        private volatile OtherInstances others = OtherInstances.NONE;
        private volatile long usedAtNanos;
        private volatile boolean existsInMeshKit;
        private volatile boolean failing;

        PolledService(String serviceId) {
            this.serviceId = serviceId;
        }

        CompletableFuture<Instances> instances() {
            usedAtNanos = System.nanoTime();
            CompletableFuture<ResolvedService> meshKitResult = lookup.apply(serviceId);
            if (!started.getAndSet(true)) {
                submitPoll();
            }
            return CompletableFuture.allOf(
                            awaitEither(meshKitResult, initialWaitTimer), awaitEither(firstPoll, initialWaitTimer))
                    .thenCompose(_ -> {
                        ResolvedService service = valueNow(meshKitResult);
                        existsInMeshKit = service != null && service.exists();
                        boolean hasMeshKitEndpoints =
                                service != null && !service.endpoints().isEmpty();
                        return hasMeshKitEndpoints || !others.instances().isEmpty()
                                ? merge(meshKitResult)
                                : firstPoll.thenCompose(polled -> merge(meshKitResult));
                    });
        }

        private CompletableFuture<Instances> merge(CompletableFuture<ResolvedService> meshKitResult) {
            OtherInstances otherSnapshot = others;
            return valueNow(meshKitResult) == null && !otherSnapshot.instances().isEmpty()
                    ? CompletableFuture.completedFuture(new Instances(null, otherSnapshot.instances()))
                    : meshKitResult.thenApply(service ->
                            new Instances(service, otherSnapshot.instancesMissingFrom(service, deregisteredTimeout)));
        }

        private void submitPoll() {
            try {
                threads.execute(this::poll);
            } catch (RejectedExecutionException closing) {
                firstPoll.complete(true);
            }
        }

        private void poll() {
            try {
                OtherInstances polledInstances = new OtherInstances(clients.instances(serviceId), others.ipAddresses());
                if (failing) {
                    LOG.warn(
                            "Service {} can be read from the other discovery client again; no action is needed",
                            serviceId);
                }
                failing = false;
                if (polledInstances.instances().isEmpty() || !firstPoll.isDone()) {
                    // Publish the result before its host names are resolved, so that a slow DNS server does not leave
                    // the first calls without instances.
                    others = polledInstances;
                }
                if (!polledInstances.instances().isEmpty()) {
                    CompletableFuture<ResolvedService> meshKitResult = lookup.apply(serviceId);
                    awaitEither(meshKitResult, initialWaitTimer).join();
                    // Resolve host names to IP addresses, to recognize instances that are in both registries.
                    others = polledInstances.withHostsResolved(valueNow(meshKitResult));
                }
            } catch (RuntimeException | LinkageError e) {
                if (!failing && !threads.isShutdown()) {
                    LOG.warn(
                            "Failed to read service {} from another discovery client; will keep the {} known"
                                    + " instances, which may be stale, and retry: {}",
                            serviceId,
                            others.instances().size(),
                            e.toString());
                }
                failing = true;
            } finally {
                firstPoll.complete(true);
                var unused = timer(refreshInterval.toMillis()).thenRun(this::pollAgainOrForget);
            }
        }

        /** Polls again, or drops a service that no registry has and that is unused, which bounds the map's size. */
        private void pollAgainOrForget() {
            if (existsInMeshKit
                    || !others.instances().isEmpty()
                    || System.nanoTime() - usedAtNanos < FORGET_AFTER_NANOS) {
                submitPoll();
            } else {
                services.remove(serviceId);
            }
        }
    }
}
