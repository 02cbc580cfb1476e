package io.meshkit.server.observe.probes;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.options.Scope;
import io.meshkit.probes.ProbeScheduler;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.Revalidation;
import io.meshkit.v1.ProbeResult;
import io.omnirelay.mesh.control.v1.ProbeEventServiceGrpc;
import io.omnirelay.mesh.control.v1.WatchProbesRequest;
import io.omnirelay.transport.GrpcErrors;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the {@code WatchProbes} RPC, which streams the results of this node's probes (periodic self-checks). A slow
 * client receives only the newest result of each probe, and its authorization is rechecked before sending. Thread-safe.
 */
public final class ProbeStreams extends ProbeEventServiceGrpc.ProbeEventServiceImplBase implements AutoCloseable {
    private final ProbeScheduler scheduler;
    private final AccessState access;
    private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

    public ProbeStreams(ProbeScheduler scheduler, AccessState access) {
        this.scheduler = scheduler;
        this.access = access;
        scheduler.addListener(result -> subscribers.forEach(subscriber -> subscriber.offer(List.of(result))));
    }

    @Override
    public void watchProbes(WatchProbesRequest request, StreamObserver<ProbeResult> observer) {
        Subscriber subscriber = new Subscriber((ServerCallStreamObserver<ProbeResult>) observer);
        subscriber.call.setOnCancelHandler(() -> subscribers.remove(subscriber));
        subscriber.call.setOnCloseHandler(() -> subscribers.remove(subscriber));
        subscriber.call.setOnReadyHandler(() -> subscriber.offer(List.of()));
        subscribers.add(subscriber);
        subscriber.offer(scheduler.latest());
    }

    @Override
    public void close() {
        subscribers.forEach(subscriber -> subscriber.fail(RegistryException.of(
                ErrorCode.NO_LEADER, "this node is shutting down", "Watch its probes again after it has restarted.")));
    }

    private final class Subscriber {
        final ServerCallStreamObserver<ProbeResult> call;
        private final Principal principal = Principal.current();
        private final Revalidation revalidation = Revalidation.current();
        private final LinkedHashMap<String, ProbeResult> unsentResults = new LinkedHashMap<>();
        private final Map<String, Long> latestRunByProbe = new HashMap<>();

        Subscriber(ServerCallStreamObserver<ProbeResult> call) {
            this.call = call;
        }

        /**
         * Queues the results that are newer, by run count, than those already seen, and sends as many as the call
         * accepts.
         */
        synchronized void offer(List<ProbeResult> results) {
            for (ProbeResult result : results) {
                if (result.getRuns() > latestRunByProbe.getOrDefault(result.getProbe(), -1L)) {
                    latestRunByProbe.put(result.getProbe(), result.getRuns());
                    unsentResults.put(result.getProbe(), result);
                }
            }
            try {
                // check() throws if the credential is invalid, and returns true at first and whenever the caller's
                // rights have changed. The caller must then hold mesh.read without a restriction to particular records.
                if (revalidation.check()
                        && !new Principal(access.grants(principal.caller()))
                                .holds(Scope.SCOPE_READ, access.clock().millis())) {
                    throw RegistryException.of(
                            ErrorCode.FORBIDDEN,
                            principal.name() + " may not use WatchProbes",
                            "Use a credential that has mesh.read for all records.");
                }
                while (subscribers.contains(this) && call.isReady() && !unsentResults.isEmpty()) {
                    call.onNext(unsentResults.pollFirstEntry().getValue());
                }
            } catch (RuntimeException e) {
                fail(Waits.asRegistryException(e));
            }
        }

        synchronized void fail(RegistryException error) {
            if (subscribers.remove(this)) {
                call.onError(GrpcErrors.toGrpc(error));
            }
        }
    }
}
