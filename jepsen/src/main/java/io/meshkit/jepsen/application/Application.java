package io.meshkit.jepsen.application;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.Watch;
import io.meshkit.jepsen.generator.RatePacer;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.WatchConfigRequest;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A test application that uses the SDK while the fault tests restart or replace registry nodes. It increments counters
 * in config documents, watches them, and holds a peer registration and an elected leadership. It prints every failure
 * that a user would notice, and finishes when its standard input is closed.
 *
 * <p>The arguments are the directory of the {@code client.yaml}, a unique name, and the writes per second.
 */
public final class Application {
    /** One writer thread per document: enough for the rate even if responses take a tenth of a second. */
    private static final int DOCUMENTS = 30;

    private static final String COUNTER_FIELD = "n";
    private static final long DELIVERY_TIMEOUT_MS = 60_000;

    /** So long that only the end of the standard input stops the writers. */
    private static final long MAX_RUN_NANOS = TimeUnit.DAYS.toNanos(30);

    /** On a slow machine the writers fall behind during faults. They may take this long to make the writes that are due. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final MeshKitClient client;
    private final ApplicationReporter reporter;
    private final CounterVerifier counters;
    private final ApplicationLeases heldLeases;
    private final String name;

    private Application(MeshKitClient client, ApplicationReporter reporter, CounterVerifier counters, String name) {
        this.client = client;
        this.reporter = reporter;
        this.counters = counters;
        this.heldLeases = new ApplicationLeases(client, reporter, name);
        this.name = name;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ApplicationReporter reporter =
                new ApplicationReporter(new PrintStream(System.out, true, StandardCharsets.UTF_8));
        String name = "application." + arguments[1];
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(arguments[0])))) {
            CounterVerifier counters = new CounterVerifier(reporter);
            CounterWatchListener listener = new CounterWatchListener(counters, reporter);
            Watch watch = client.watch(
                    WatchConfigRequest.newBuilder().setSearch(name + ".").build(), listener);
            listener.awaitSynced();
            new Application(client, reporter, counters, name).run(Double.parseDouble(arguments[2]));
            counters.awaitDelivered(DELIVERY_TIMEOUT_MS);
            watch.close();
        }
        reporter.reportCounts();
    }

    private void run(double rate) throws IOException, InterruptedException {
        // One at a time, because thirty calls at once can time out in a cold JVM, before any fault.
        for (int i = 0; i < DOCUMENTS; i++) {
            write(i, 1);
        }
        reporter.reportReady();
        RatePacer pacer = new RatePacer(rate, MAX_RUN_NANOS, CATCH_UP_NANOS, System::nanoTime);
        List<Thread> writers = new ArrayList<>();
        for (int i = 0; i < DOCUMENTS; i++) {
            int index = i;
            writers.add(Thread.ofPlatform().start(() -> {
                for (long number = 2; pacer.await(); number++) {
                    write(index, number);
                }
            }));
        }
        while (System.in.read() >= 0) {
            // Waits for the end of the input; its content does not matter.
        }
        pacer.finish();
        for (Thread writer : writers) {
            writer.join();
        }
        for (int i = 0; i < DOCUMENTS; i++) {
            verifyFinalValue(name + "." + i);
        }
        heldLeases.verifyAndRelease();
    }

    /** Writes the number to a document. The writes to every second document carry the leadership's fencing token. */
    private void write(int index, long number) {
        String document = name + "." + index;
        long start = System.nanoTime();
        try {
            Struct patch = Struct.newBuilder()
                    .putFields(
                            COUNTER_FIELD,
                            Value.newBuilder().setNumberValue(number).build())
                    .build();
            client.config()
                    .patch(
                            document,
                            patch,
                            index % 2 == 0 ? heldLeases.fencedOptions() : MutationOptions.getDefaultInstance());
            counters.recordAcknowledged(document, number);
            reporter.recordWrite(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        } catch (RuntimeException e) {
            counters.recordIndeterminate(document, number);
            reporter.reportProblem("writing " + document + " " + number + " failed after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) + " ms: " + e);
        }
    }

    private void verifyFinalValue(String document) {
        try {
            counters.checkFinalValue(document, counterValue(client.config().get(document)));
        } catch (RegistryException e) {
            reporter.reportProblem("reading " + document + " failed: " + e);
        }
    }

    /** Returns the counter's value in a document. */
    static long counterValue(ConfigDocument document) {
        return (long) document.getDocument().getFieldsOrThrow(COUNTER_FIELD).getNumberValue();
    }
}
