package io.omnirelay.cli.startup;

import com.google.api.AnnotationsProto;
import io.omnirelay.transport.client.http3.FirstConnection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Shortens the CLI's startup by loading the networking classes on a background thread while the main thread parses the
 * arguments. Each of these two tasks takes about a third of a short command's time. Call {@link #await} before using
 * those classes, because two threads that initialize interdependent classes can deadlock.
 */
public final class HeadStart {
    private final CompletableFuture<Void> preloading;

    private HeadStart(CompletableFuture<Void> preloading) {
        this.preloading = preloading;
    }

    public static HeadStart none() {
        return new HeadStart(CompletableFuture.completedFuture(null));
    }

    /**
     * Starts the preloading if the command is likely to call the registry.
     *
     * @param arguments the command line
     * @param setup setup that always runs before anything else, on whichever thread is used
     */
    public static HeadStart start(List<String> arguments, Runnable setup) {
        boolean callsRegistry =
                arguments.size() >= 2 && List.of("mesh", "quorum").contains(arguments.get(0));
        // One CPU cannot preload in parallel.
        if (!callsRegistry || Runtime.getRuntime().availableProcessors() < 2) {
            setup.run();
            return none();
        }
        CompletableFuture<Void> preloading = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        setup.run();
                        boolean unused = FirstConnection.prepare();
                    } finally {
                        preloading.complete(null);
                    }
                },
                "head-start");
        thread.setDaemon(true);
        thread.start();
        return new HeadStart(preloading);
    }

    /**
     * Waits for the preloading, and meanwhile loads the API's protobuf classes, which the other thread does not need.
     */
    public void await() {
        if (!preloading.isDone()) {
            var unused = AnnotationsProto.getDescriptor();
        }
        preloading.join();
    }
}
