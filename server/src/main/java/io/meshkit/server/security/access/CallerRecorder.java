package io.meshkit.server.security.access;

import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.access.Grants;
import io.meshkit.domain.access.SeenCallers;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.raft.Replica;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.v1.Command;
import io.meshkit.v1.RecordCallersRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the state machine who authenticates with a JWT or a certificate; see {@link SeenCallers}. A call never waits for
 * that. Only callers that have a binding are recorded, because anybody can get a JWT from some issuers. Thread-safe.
 */
public final class CallerRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(CallerRecorder.class);
    private static final String PRINCIPAL = "meshkit:callers";
    private static final long TIMEOUT_MS = 5_000;

    /** A principal is checked at most this often, even if it changes its credential or the last attempt has failed. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(SeenCallers.REFRESH_MS);

    private final Replica replica;
    private final DenialRecorder.CommandSubmitter submitter;
    private final NodeClock clock;
    private final Map<String, Check> lastChecks = new ConcurrentHashMap<>();
    private final BlockingQueue<Caller> waiting = new LinkedBlockingQueue<>(AccessState.CACHED_MAX);
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /** @param caller null if it could not be recorded */
    private record Check(@Nullable Caller caller, long atNanos) {}

    public CallerRecorder(Replica replica, DenialRecorder.CommandSubmitter submitter, NodeClock clock) {
        this.replica = replica;
        this.submitter = submitter;
        this.clock = clock;
    }

    public void onAuthorized(Grants grants) {
        Caller caller = grants.caller();
        String method = caller.credential().getMethod();
        if (grants.isEmpty() || !(method.equals(Caller.JWT_METHOD) || method.equals(Caller.MTLS_METHOD))) {
            return;
        }
        Check last = lastChecks.get(caller.principal());
        long nowNanos = clock.nanos();
        if (last != null && nowNanos - last.atNanos() < (caller.equals(last.caller()) ? REFRESH_NANOS : PAUSE_NANOS)) {
            return;
        }
        if (lastChecks.size() >= AccessState.CACHED_MAX) {
            lastChecks.clear();
        }
        lastChecks.put(caller.principal(), new Check(caller, nowNanos));
        if (!waiting.offer(caller)) {
            retryLater(caller);
        }
        if (!isRunning.getAndSet(true)) {
            Thread.ofVirtual().name("caller-recorder").start(this::recordWaiting);
        }
    }

    private void recordWaiting() {
        do {
            List<Caller> batch = new ArrayList<>();
            while (waiting.drainTo(batch, SeenCallers.PER_COMMAND_MAX) > 0) {
                if (!tryRecord(batch)) {
                    batch.forEach(this::retryLater);
                }
                batch.clear();
            }
            isRunning.set(false);
        } while (!waiting.isEmpty() && !isRunning.getAndSet(true));
    }

    private boolean tryRecord(List<Caller> callers) {
        try {
            if (replica.featureLevel() < FeatureLevel.ACCESS_GUARDS) {
                return false;
            }
            RecordCallersRequest.Builder request = RecordCallersRequest.newBuilder();
            for (Caller caller : callers) {
                if (replica.read(view -> SeenCallers.isDue(view, caller, clock.millis()))) {
                    request.addCallersBuilder().setPrincipal(caller.principal()).setCredential(caller.credential());
                }
            }
            Command command = Commands.wrapAsSystem(request.build(), PRINCIPAL);
            return request.getCallersCount() == 0
                    || !submitter
                            .submit(Commands.withRequestId(command, RequestIds.next("callers")), TIMEOUT_MS)
                            .hasRejection();
        } catch (RuntimeException e) {
            // The quorum is unavailable, or this node is stopping.
            LOG.debug("Failed to record callers; will retry at their next call: {}", e.toString());
            return false;
        }
    }

    private void retryLater(Caller caller) {
        lastChecks.put(caller.principal(), new Check(null, clock.nanos()));
    }
}
