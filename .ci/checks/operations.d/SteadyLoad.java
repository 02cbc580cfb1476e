import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListConfigRequest;
import io.meshkit.v1.MutationOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes and reads at a steady rate through one client, while .ci/checks/operations operates the quorum. Each line of standard input
 * ends a phase, whose figures are printed: calls, failed ones, and the longest time in which none was answered. At the end every
 * write that was acknowledged must be there. Arguments: client.yaml, calls per second.
 */
public final class SteadyLoad {
    private static final int DOCUMENTS = 50;

    /** What happened since the last line. */
    private static final class Phase {
        private long calls;
        private long failed;
        private long lastNanos = System.nanoTime();
        private long longestNanos;
        private String firstFailure = "";

        synchronized void answered(Throwable failure) {
            calls++;
            if (failure != null) {
                failed++;
                firstFailure = firstFailure.isEmpty() ? String.valueOf(failure) : firstFailure;
                return;
            }
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
        }

        synchronized String figures() {
            return String.format(
                    "%d\t%d\t%.2f\t%s",
                    calls,
                    failed,
                    Math.max(longestNanos, System.nanoTime() - lastNanos) / 1e9,
                    firstFailure.replaceAll("\\s+", " "));
        }
    }

    private static volatile Phase phase = new Phase();

    private SteadyLoad() {}

    public static void main(String[] args) throws Exception {
        long periodMicros = 2_000_000 / Long.parseLong(args[1]);
        AtomicLong counter = new AtomicLong();
        ConcurrentHashMap<String, Long> acknowledged = new ConcurrentHashMap<>();
        ScheduledExecutorService clock = Executors.newScheduledThreadPool(2);
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(Path.of(args[0])));
                BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            clock.scheduleAtFixedRate(
                    () -> {
                        long number = counter.incrementAndGet();
                        // Each call in flight uses its own document, so that the last one acknowledged is the last one
                        // written.
                        String name = "steady-" + number % DOCUMENTS;
                        Struct patch = Struct.newBuilder()
                                .putFields("n" + number, Value.newBuilder().setNumberValue(number).build())
                                .putFields(
                                        "n" + (number - 4L * DOCUMENTS),
                                        Value.newBuilder().setNullValueValue(0).build())
                                .build();
                        client.config().patchAsync(name, patch, MutationOptions.getDefaultInstance()).whenComplete((done, failure) -> {
                            phase.answered(failure);
                            if (failure == null) {
                                acknowledged.merge(name, number, Math::max);
                            }
                        });
                    },
                    0,
                    periodMicros,
                    TimeUnit.MICROSECONDS);
            clock.scheduleAtFixedRate(
                    () -> client.config().getAsync("steady-1").whenComplete((document, failure) -> phase.answered(failure)),
                    1_000_000,
                    periodMicros,
                    TimeUnit.MICROSECONDS);
            while (lines.readLine() != null) {
                Phase ended = phase;
                phase = new Phase();
                System.out.println(ended.figures());
            }
            clock.shutdown();
            clock.awaitTermination(10, TimeUnit.SECONDS);
            Thread.sleep(12_000);
            System.out.println(lost(client, acknowledged) + " acknowledged writes lost");
        }
    }

    /** Checks that each document contains the newest number that was acknowledged for it. */
    private static long lost(MeshKitClient client, ConcurrentHashMap<String, Long> acknowledged) {
        long[] lost = {0};
        client.config().list(ListConfigRequest.getDefaultInstance()).forEach(document -> {
            Long number = acknowledged.remove(document.getName());
            if (number != null && !document.getDocument().containsFields("n" + number)) {
                lost[0]++;
            }
        });
        return lost[0] + acknowledged.size();
    }
}
