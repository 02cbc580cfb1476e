package io.omnirelay.agent.supervise;

import io.meshkit.client.MeshKitClient;
import io.omnirelay.agent.process.Launch;
import io.omnirelay.agent.process.ProcessTree;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code mesh run}: runs a command and keeps it registered as a peer (a service instance) while its health
 * checks pass. On SIGTERM or SIGINT, it first removes the service from discovery, then waits for clients to notice, and
 * only then signals the command. Each further signal skips one wait.
 */
public final class ServiceRun implements WrappedRun {
    /** An event that is not a signal. It only wakes the waiting thread, so that it rechecks the state. */
    private static final String WAKE = "";

    private static final long POLL_MS = 50;

    /**
     * How long to wait for the deregistration. It is short, because a service manager restarts a crashed command only
     * after this process has exited.
     */
    private static final long DEREGISTER_TIMEOUT_SECONDS = 5;

    private final MeshKitClient client;
    private final LocalService service;
    private final StopPolicy stopPolicy;
    private final Consumer<String> log;
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private boolean interrupted;

    /**
     * How to stop the command.
     *
     * @param drain the wait between deregistering and signalling the command
     * @param signal the signal to send, or null to pass on the one that this process received
     * @param timeout the wait between that signal and SIGKILL
     */
    public record StopPolicy(Duration drain, @Nullable String signal, Duration timeout) {}

    public ServiceRun(MeshKitClient client, LocalService service, StopPolicy stopPolicy, Consumer<String> log) {
        this.client = client;
        this.service = service;
        this.stopPolicy = stopPolicy;
        this.log = log;
    }

    @Override
    public void signal(String name) {
        events.add(name);
    }

    @Override
    public int run(List<String> command) throws InterruptedException {
        ProcessTree.requireProgram(command);
        // Check with a dry run that the registry would accept the registration.
        LocalService.verify(List.of(service), client, log);
        for (String pendingSignal = events.poll(); pendingSignal != null; pendingSignal = events.poll()) {
            if (Signals.isStopSignal(pendingSignal)) {
                interrupted = pendingSignal.equals("INT");
                return Signals.exitCode(pendingSignal);
            }
        }
        Map<String, String> variables = Map.of("OMNIRELAY_PEER_ID", service.id());
        try (ProcessTree tree =
                        ProcessTree.start(new Launch(command, variables, Launch.Mode.SERVICE, stopPolicy.timeout()));
                ServiceMonitor monitor = ServiceMonitor.start(client, service, log)) {
            tree.onExit(() -> events.add(WAKE));
            // This future never completes, so only a stop signal or the command's exit ends the wait.
            String stopSignal = awaitStopRequest(tree, new CompletableFuture<>());
            if (stopSignal != null) {
                log.accept("received SIG" + stopSignal + "; draining before the command is stopped");
                // Deregisters the service; the future completes when the drain time has passed.
                CompletableFuture<Void> drainFuture = monitor.stop(stopPolicy.drain());
                var unused = drainFuture.thenRun(() -> events.add(WAKE));
                awaitStopRequest(tree, drainFuture);
            }
            CompletableFuture<Void> deregistration =
                    stopSignal == null ? monitor.exited(tree.exitCode()) : monitor.stop(Duration.ZERO);
            String signal = stopPolicy.signal();
            int exitCode = stop(tree, signal != null ? signal : stopSignal != null ? stopSignal : "TERM");
            deregistration
                    .completeOnTimeout(null, DEREGISTER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            log.accept("the command exited with code " + exitCode);
            interrupted = tree.wasInterrupted();
            return exitCode;
        }
    }

    @Override
    public boolean wasInterrupted() {
        return interrupted;
    }

    /**
     * Waits for SIGTERM or SIGINT, and forwards other signals.
     *
     * @return the signal, or null if the command exited or the future completed first
     */
    private @Nullable String awaitStopRequest(ProcessTree tree, CompletableFuture<Void> completion)
            throws InterruptedException {
        while (!tree.hasExited() && !completion.isDone()) {
            String event = events.take();
            if (Signals.isStopSignal(event)) {
                return event;
            }
            if (!event.equals(WAKE)) {
                tree.signalRoot(event);
            }
        }
        return null;
    }

    /** Signals the command's remaining processes, kills them after the timeout, and returns the exit code. */
    private int stop(ProcessTree tree, String signal) throws InterruptedException {
        if (tree.isRunning()) {
            tree.signalAll(signal);
        }
        long deadlineNanos = System.nanoTime() + stopPolicy.timeout().toNanos();
        while (tree.isRunning()) {
            String event = events.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (System.nanoTime() - deadlineNanos >= 0 || (event != null && Signals.isStopSignal(event))) {
                log.accept("the command has not stopped after SIG" + signal + "; killing it");
                break;
            }
            if (event != null && !event.equals(WAKE)) {
                tree.signalRoot(event);
            }
        }
        return tree.killAndAwait(log);
    }
}
