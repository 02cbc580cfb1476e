package io.meshkit.client.internal.watches;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.TaskStatus;
import io.meshkit.client.Watch;
import io.meshkit.client.WatchListener;
import io.meshkit.client.WatchSettings;
import io.meshkit.client.internal.calls.CallContext;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.client.internal.supervision.Supervisor;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Starts the watches of one client, and holds what they share. Thread-safe. */
public final class Watches {
    /** Leaves room for calls on a node with default settings, even if all of the client's watches use that node. */
    public static final int WATCHES_MAX = 6_000;

    private final CallContext context;
    private final Supervisor supervisor;
    private final OpeningWatches opening = new OpeningWatches();
    private final Set<WatchTask> runningWatches = new HashSet<>();
    private boolean closed;

    public Watches(CallContext context, Supervisor supervisor) {
        this.context = context;
        this.supervisor = supervisor;
    }

    /**
     * Starts a watch with the RPC that accepts this type of request.
     *
     * @throws IllegalArgumentException if there is no such RPC
     * @throws IllegalStateException if the client is closed
     * @throws RegistryException LIMIT_EXCEEDED if the client has too many watches
     */
    public Watch start(Message request, WatchSettings settings, WatchListener listener) {
        Objects.requireNonNull(listener, "listener");
        WatchSpec spec = WatchSpec.of(request, settings);
        ManagedListener managed = listener instanceof ManagedListener own ? own : null;
        Supervision owner = managed == null ? null : managed.owner();
        Supervision supervision = owner == null ? supervisor.start(TaskStatus.Kind.WATCH, describe(request)) : owner;
        WatchTask task = new WatchTask(this, spec, listener, supervision);
        try {
            add(task, managed != null && managed.isExemptFromLimit());
        } catch (RuntimeException e) {
            supervision.close();
            throw e;
        }
        task.start();
        return task;
    }

    private synchronized void add(WatchTask task, boolean isExempt) {
        if (closed) {
            throw new IllegalStateException("the client is closed");
        }
        if (runningWatches.size() >= WATCHES_MAX && !isExempt) {
            throw RegistryException.of(
                    ErrorCode.LIMIT_EXCEEDED,
                    "this client already has " + WATCHES_MAX + " watches, which is its limit",
                    "Close the watches, informers and caches that are no longer used, or share them."
                            + " MeshKitClient.backgroundTasks() lists them.");
        }
        runningWatches.add(task);
    }

    /** Names a watch by its RPC and its filter, as in {@code WatchPeers(role=orders)}. */
    public static String describe(Message request) {
        return request.getAllFields().entrySet().stream()
                .filter(field -> !(field.getValue() instanceof Message))
                .map(field -> field.getKey().getJsonName() + "=" + field.getValue())
                .collect(Collectors.joining(
                        ", ", request.getDescriptorForType().getName().replace("Request", "") + "(", ")"));
    }

    /** Continues a watch whose {@link ManagedListener} was not ready. */
    public static void resume(Watch watch) {
        if (watch instanceof WatchTask task) {
            task.wake();
        }
    }

    /** Returns the bytes that have arrived for a watch, including those of an incomplete message. */
    public static long bytesReceived(Watch watch) {
        return watch instanceof WatchTask task ? task.bytesReceived() : 0;
    }

    /** Ends the backoff of a watch that was refused. */
    public static void retryNow(Watch watch) {
        if (watch instanceof WatchTask task) {
            task.retryNow();
        }
    }

    CallContext context() {
        return context;
    }

    OpeningWatches opening() {
        return opening;
    }

    synchronized void remove(WatchTask task) {
        runningWatches.remove(task);
    }

    public void close() {
        List<WatchTask> remainingWatches;
        synchronized (this) {
            closed = true;
            remainingWatches = List.copyOf(runningWatches);
        }
        remainingWatches.forEach(WatchTask::close);
    }
}
