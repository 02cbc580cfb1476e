package io.meshkit.client;

import io.meshkit.client.internal.calls.MethodTraits;
import io.meshkit.v1.PeerServiceGrpc;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shortens the start of a process's first client by loading protobuf's descriptors on a second thread while the client
 * loads Netty. Each takes a few tenths of a second in a new JVM, and the first call needs both.
 */
final class DescriptorPreload implements Runnable {
    private static final AtomicBoolean STARTED = new AtomicBoolean();
    private static final long WAIT_MS = 2_000;

    private DescriptorPreload() {}

    /** Runs the task, and then waits for the preload, so that the caller does not initialize the same classes concurrently. */
    static void runWithPreload(Runnable task) {
        if (!STARTED.compareAndSet(false, true)) {
            task.run();
            return;
        }
        Thread preload = Thread.ofPlatform().name("meshkit-preload").daemon().start(new DescriptorPreload());
        task.run();
        try {
            preload.join(WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        // Looking up any RPC loads the descriptors.
        var unused = MethodTraits.of(PeerServiceGrpc.getListPeersMethod());
    }
}
