package io.omnirelay.agent.supervise;

import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.omnirelay.cli.input.YamlText;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh agent}: runs a {@link ServiceMonitor} for each service listed in a YAML file, which keeps the
 * service registered while its health checks pass. The agent reloads the file when it changes or on SIGHUP, and keeps
 * the current services if the new content is invalid.
 */
public final class ServiceAgent implements AutoCloseable {
    private static final long RELOAD_MS = 1_000;
    private static final long POLL_MS = 50;

    private final MeshKitClient client;
    private final @Nullable Path file;
    private final Consumer<String> log;
    private final BlockingQueue<String> signals = new LinkedBlockingQueue<>();
    private final Map<String, ServiceMonitor> monitors = new HashMap<>();

    /** The monitors of services that were removed from the file, kept until they have deregistered. */
    private final List<ServiceMonitor> stoppingMonitors = new ArrayList<>();

    private List<LocalService> services = List.of();
    private String lastReadText = "";
    private String lastLoadedText = "";
    private String lastProblem = "";

    /** Without a file, the agent has no services and only waits for its stop signal. */
    public ServiceAgent(MeshKitClient client, @Nullable Path file, Consumer<String> log) {
        this.client = client;
        this.file = file == null ? null : file.toAbsolutePath();
        this.log = log;
    }

    /** Queues a signal that this process has received. May be called from any thread. */
    public void signal(String name) {
        signals.add(name);
    }

    /**
     * Runs until SIGTERM or SIGINT, and leaves the services registered.
     *
     * @throws RegistryException if the file is invalid at the start, or the registry rejects a service
     */
    public void run() throws InterruptedException {
        if (file != null) {
            lastReadText = read(file);
            load(file, lastReadText);
        }
        while (true) {
            String signal = signals.poll(RELOAD_MS, TimeUnit.MILLISECONDS);
            if (signal != null && Signals.isStopSignal(signal)) {
                return;
            }
            if (file != null) {
                reload(file, "HUP".equals(signal));
            }
        }
    }

    /** Deregisters all services, and waits for the drain time and another drain, or for a second stop signal. */
    public void deregisterAll(Duration drainTime, CompletableFuture<Void> otherDrain) throws InterruptedException {
        log.accept("stopping; draining the services");
        stoppingMonitors.addAll(monitors.values());
        monitors.clear();
        CompletableFuture<Void> drainFuture = CompletableFuture.allOf(stoppingMonitors.stream()
                .map(monitor -> monitor.stop(drainTime))
                .toArray(CompletableFuture<?>[]::new));
        while (!drainFuture.isDone() || !otherDrain.isDone()) {
            String signal = signals.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (signal != null && Signals.isStopSignal(signal)) {
                return;
            }
        }
    }

    private void reload(Path file, boolean isForced) {
        try {
            String text = read(file);
            // A half-written file may be valid but incomplete, so wait until two reads return the same text.
            boolean isStable = text.equals(lastReadText);
            lastReadText = text;
            if (isForced || (isStable && !text.equals(lastLoadedText))) {
                lastProblem = "";
                load(file, text);
            }
        } catch (RegistryException e) {
            String problem = e.detail().getMessage();
            if (!problem.equals(lastProblem)) {
                log.accept("failed to reload the services file, so the services are unchanged: " + problem);
            }
            lastProblem = problem;
        }
    }

    private static String read(Path file) {
        return YamlText.read(file.toString(), InputStream.nullInputStream());
    }

    private void load(Path file, String text) {
        lastLoadedText = text;
        List<LocalService> newServices = ServicesFile.parse(file.toString(), text);
        // Checks with dry runs that the registry would accept the new and changed services, and throws otherwise.
        LocalService.verify(
                newServices.stream()
                        .filter(service -> !services.contains(service))
                        .toList(),
                client,
                log);
        log.accept("monitoring " + newServices.size() + (newServices.size() == 1 ? " service" : " services") + " of "
                + file);
        Map<String, ServiceMonitor> oldMonitors = new HashMap<>(monitors);
        monitors.clear();
        for (LocalService service : newServices) {
            ServiceMonitor monitor = oldMonitors.remove(service.id());
            if (monitor == null) {
                monitor = ServiceMonitor.start(client, service, log);
            } else {
                monitor.update(service);
            }
            monitors.put(service.id(), monitor);
        }
        stoppingMonitors.addAll(oldMonitors.values());
        // stop() may be called repeatedly; its future is done once the service has been deregistered.
        stoppingMonitors.removeIf(monitor -> monitor.stop(Duration.ZERO).isDone());
        services = newServices;
    }

    @Override
    public void close() {
        monitors.values().forEach(ServiceMonitor::close);
        stoppingMonitors.forEach(ServiceMonitor::close);
    }
}
