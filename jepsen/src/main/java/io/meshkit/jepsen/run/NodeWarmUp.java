package io.meshkit.jepsen.run;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.meshkit.jepsen.client.NodeClient;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.PatchConfigRequest;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Warms up the nodes' JVMs before a fault test, because a JVM that is still compiling is several times slower. It reads
 * and writes one config document as fast as possible until the throughput stops rising. These operations are not
 * recorded or checked.
 *
 * @param seconds how long the warm-up took
 * @param rate the operations per second at its end
 */
record NodeWarmUp(double seconds, double rate) {
    static final int DEFAULT_SECONDS = 30;

    private static final String DOCUMENT = "warm-up";
    private static final long WINDOW_MS = 2_000;
    private static final int WINDOWS_MIN = 4;
    private static final long OPERATIONS_MIN = 4_000;
    /** The nodes are warm once a window's rate is below this multiple of the best earlier window's. */
    private static final double MIN_SPEEDUP = 1.1;

    static NodeWarmUp run(LoadRunner load, int threads, int secondsMax, PrintStream out) throws InterruptedException {
        AtomicLong operationCount = new AtomicLong();
        AtomicBoolean warm = new AtomicBoolean();
        List<Thread> workers = new ArrayList<>();
        long start = System.nanoTime();
        for (int i = 0; i < threads; i++) {
            NodeClient client = load.client(i);
            workers.add(Thread.ofPlatform().start(() -> {
                while (!warm.get()) {
                    sendOperation(client, operationCount.incrementAndGet());
                }
            }));
        }
        double rate = 0;
        try {
            rate = awaitStableRate(operationCount, secondsMax);
        } finally {
            warm.set(true);
            for (Thread worker : workers) {
                worker.join();
            }
        }
        NodeWarmUp result = new NodeWarmUp((System.nanoTime() - start) / 1e9, rate);
        out.printf(Locale.ROOT, "warm after %.1f s at %.0f operations/s; not part of the run%n", result.seconds, rate);
        return result;
    }

    /** Waits until the throughput stops rising, and returns the operations per second in the last window. */
    private static double awaitStableRate(AtomicLong operationCount, int secondsMax) throws InterruptedException {
        double bestRate = 0;
        double rate = 0;
        for (int window = 1; window <= Math.ceilDiv(secondsMax * 1_000L, WINDOW_MS); window++) {
            long countBefore = operationCount.get();
            long windowStartNanos = System.nanoTime();
            TimeUnit.MILLISECONDS.sleep(WINDOW_MS);
            rate = (operationCount.get() - countBefore) / ((System.nanoTime() - windowStartNanos) / 1e9);
            if (window >= WINDOWS_MIN && operationCount.get() >= OPERATIONS_MIN && rate < bestRate * MIN_SPEEDUP) {
                break;
            }
            bestRate = Math.max(bestRate, rate);
        }
        return rate;
    }

    private static void sendOperation(NodeClient client, long number) {
        try {
            // Alternate between writes and reads.
            if (number % 2 == 0) {
                client.call(
                        ConfigServiceGrpc.getPatchConfigMethod(),
                        PatchConfigRequest.newBuilder()
                                .setName(DOCUMENT)
                                .setPatch(Struct.newBuilder()
                                        .putFields(
                                                "n",
                                                Value.newBuilder()
                                                        .setNumberValue(number)
                                                        .build()))
                                .build());
            } else {
                client.call(
                        ConfigServiceGrpc.getGetConfigMethod(),
                        GetConfigRequest.newBuilder().setName(DOCUMENT).build());
            }
        } catch (RegistryException e) {
            // Failures do not matter during the warm-up.
        }
    }
}
