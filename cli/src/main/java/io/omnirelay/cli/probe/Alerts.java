package io.omnirelay.cli.probe;

import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeResults;
import io.omnirelay.cli.mesh.tables.ProbeTexts;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.report.Receiver;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Sends notifications for the {@code omnirelay probe} agent when a probe (a periodic check) starts or stops failing.
 * Notifications are queued per receiver, such as a webhook, so that an unreachable receiver gets them later. Any thread
 * may add results, but only one thread may call {@link #send}.
 */
final class Alerts {
    private static final int UNSENT_MAX = 1_000;

    private final Map<Receiver, Deque<ProbeResult>> queues = new HashMap<>();
    private final Consumer<String> log;

    Alerts(Consumer<String> log) {
        this.log = log;
    }

    static String formatLine(ProbeResult result) {
        return Visible.escapeLine(result.getProbe() + " is " + ProbeTexts.state(result) + ": " + result.getMessage());
    }

    synchronized void setReceivers(List<Receiver> receivers) {
        queues.keySet().retainAll(receivers);
        receivers.forEach(receiver -> queues.putIfAbsent(receiver, new ArrayDeque<>()));
    }

    synchronized void add(ProbeResult stateChange) {
        for (Deque<ProbeResult> queue : queues.values()) {
            queue.add(stateChange);
            if (queue.size() > UNSENT_MAX) {
                queue.remove();
            }
        }
    }

    /** Sends each receiver one notification with everything that it has not received yet. */
    void send() throws InterruptedException {
        for (Map.Entry<Receiver, List<ProbeResult>> batch : pendingByReceiver().entrySet()) {
            List<ProbeResult> results = batch.getValue();
            long failingCount =
                    results.stream().filter(result -> !result.getOk()).count();
            String subject = "Probes of " + results.getFirst().getSource() + ": " + failingCount + " failing, "
                    + (results.size() - failingCount) + " healthy again";
            try {
                batch.getKey()
                        .send(new Receiver.Notice(
                                subject,
                                results.stream().map(Alerts::formatLine).toList(),
                                ProbeResults.newBuilder().addAllResults(results).build()));
                markSent(batch.getKey(), results);
            } catch (IOException e) {
                log.accept("Failed to notify " + batch.getKey() + ", so its probe alerts are delayed; will" + " retry: "
                        + e);
            }
        }
    }

    private synchronized Map<Receiver, List<ProbeResult>> pendingByReceiver() {
        return queues.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> List.copyOf(entry.getValue())));
    }

    private synchronized void markSent(Receiver receiver, List<ProbeResult> results) {
        queues.getOrDefault(receiver, new ArrayDeque<>()).removeAll(results);
    }
}
