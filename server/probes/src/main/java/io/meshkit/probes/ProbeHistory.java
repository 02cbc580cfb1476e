package io.meshkit.probes;

import com.google.protobuf.util.Durations;
import io.meshkit.v1.ProbeResult;
import io.meshkit.v1.ProbeSpec;
import io.meshkit.v1.ProbeState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the last 100 results of one health probe, and derives its state from them. As in Kubernetes, the probe becomes
 * failing after a configured number of consecutive failures, and healthy again after a number of consecutive successes.
 * A run that exceeds the latency limit counts as a failure. Not thread-safe.
 */
final class ProbeHistory {
    private static final int RESULTS_MAX = 100;
    private static final int MESSAGE_LENGTH_MAX = 500;

    private final Deque<ProbeResult> results = new ArrayDeque<>();
    /** The number of consecutive runs, including the last, that all succeeded or all failed. */
    private long streak;

    /** Records a run, and returns its result together with the probe's new state. */
    ProbeResult add(ProbeSpec spec, ProbeResult.Builder run, Probe.Outcome outcome) {
        ProbeResult last = last().orElse(ProbeResult.getDefaultInstance());
        boolean tooSlow =
                outcome.ok() && spec.hasLatencyMax() && Durations.compare(run.getLatency(), spec.getLatencyMax()) > 0;
        boolean ok = outcome.ok() && !tooSlow;
        String message = tooSlow
                ? "took " + Durations.toMillis(run.getLatency()) + " ms, more than "
                        + Durations.toMillis(spec.getLatencyMax()) + " ms (latencyMax)"
                : outcome.message();
        streak = ok == last.getOk() ? streak + 1 : 1;
        boolean wasFailing = last.getState() == ProbeState.PROBE_STATE_FAILING;
        // True if this run makes the probe enter or leave the failing state.
        boolean failingFlipped = wasFailing ? ok && streak >= spec.getSuccesses() : !ok && streak >= spec.getFailures();
        ProbeState stateIfNotFailing = ok ? ProbeState.PROBE_STATE_HEALTHY : last.getState();
        results.add(run.setOk(ok)
                .setMessage(message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)))
                .setState(wasFailing != failingFlipped ? ProbeState.PROBE_STATE_FAILING : stateIfNotFailing)
                .setChanged(failingFlipped)
                .setRuns(last.getRuns() + 1)
                .setFailedRuns(last.getFailedRuns() + (ok ? 0 : 1))
                .build());
        if (results.size() > RESULTS_MAX) {
            results.remove();
        }
        return results.getLast();
    }

    Optional<ProbeResult> last() {
        return Optional.ofNullable(results.peekLast());
    }

    List<ProbeResult> results() {
        return List.copyOf(results);
    }
}
