package io.omnirelay.cli.ops.regions;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.Failover;
import io.meshkit.v1.FailoverStep;
import io.meshkit.v1.GetReplicationStatusResponse;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.PromoteRegionRequest;
import io.meshkit.v1.Replication;
import io.meshkit.v1.ReplicationMutationResponse;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.cli.common.Poller;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts a failover to another region, or attaches to a running one, and waits for its outcome. The servers carry out
 * the failover on their own, so a lost response does not mean that it failed. This class therefore polls the old
 * primary and the target region, and resends the request with the same id while neither reports the failover. Not
 * thread-safe.
 */
public final class FailoverRun {
    /** The extra time to wait beyond the allowed write pause, enough for an election in each region. */
    public static final Duration GRACE = Duration.ofMinutes(1);

    private final Function<String, Session> sessionFactory;
    private final Consumer<String> stepListener;
    private final Session session;
    private final Duration timeout;
    private final Poller poller;
    private final PromoteRegionRequest request;
    private final ReplicationMutationResponse.Builder latestResponse = ReplicationMutationResponse.newBuilder();
    private MutationOptions options = MutationOptions.getDefaultInstance();
    private String failoverId = "";

    /**
     * @param sessionFactory opens a session with the region of a given name
     * @param session the session with the primary, or with the target of a forced failover
     * @param grace how long to wait beyond the write pause that the request allows
     * @param stepListener receives a message for each completed step
     */
    public FailoverRun(
            Function<String, Session> sessionFactory,
            Session session,
            PromoteRegionRequest request,
            Duration grace,
            Streams streams,
            Consumer<String> stepListener) {
        this.sessionFactory = sessionFactory;
        this.stepListener = stepListener;
        this.session = session;
        this.request = request;
        this.timeout = grace.plusSeconds(request.getPauseMax().getSeconds());
        // The poller's timeout error would suggest that the failover was rejected, so await() must time out first.
        this.poller = new Poller(streams, timeout.multipliedBy(10));
    }

    /**
     * Starts the failover and waits for it.
     *
     * @return the response, with the final replication state
     * @throws RegistryException PRECONDITION_FAILED if it is rejected or aborted, DEADLINE_EXCEEDED if its outcome is
     *     unknown
     */
    public ReplicationMutationResponse begin(MutationOptions requestOptions) {
        failoverId =
                requestOptions.getRequestId().isEmpty() ? UUID.randomUUID().toString() : requestOptions.getRequestId();
        options = requestOptions.toBuilder().setRequestId(failoverId).build();
        try {
            send();
        } catch (RegistryException e) {
            if (e.detail().getApplied() != ErrorDetail.Applied.APPLIED_UNKNOWN) {
                throw e;
            }
            stepListener.accept("No answer received; checking the state of the failover.");
        }
        return await();
    }

    /** Waits for a failover that is already running, with the same result as {@link #begin}. */
    public ReplicationMutationResponse attach(Replication replication) {
        failoverId = replication.getFailover().getId();
        updateProgress(replication);
        return await();
    }

    private void send() {
        ReplicationMutationResponse response =
                session.call(ReplicationServiceGrpc.getPromoteRegionMethod(), request, options);
        latestResponse.setResult(response.getResult()).clearChecks().addAllChecks(response.getChecksList());
        if (response.getReplication().hasFailover()) {
            failoverId = response.getReplication().getFailover().getId();
            updateProgress(response.getReplication());
        }
    }

    private Failover failover() {
        return latestResponse.getReplication().getFailover();
    }

    private boolean hasEnded() {
        return latestResponse.hasReplication() && !ReplicationStatuses.isInProgress(failover());
    }

    private ReplicationMutationResponse await() {
        long startNanos = System.nanoTime();
        // Polls until the lambda returns empty. An UnmetCondition holds the progress text and the timeout text.
        poller.await(() -> {
            if (hasEnded() || System.nanoTime() - startNanos > timeout.toNanos()) {
                return Optional.empty();
            }
            poll();
            String text = "waiting for " + request.getRegion() + " to take over";
            return hasEnded() ? Optional.empty() : Optional.of(new Poller.UnmetCondition(text, text));
        });
        if (!hasEnded()) {
            throw RegistryException.of(
                    ErrorCode.DEADLINE_EXCEEDED,
                    "the outcome of the failover to " + request.getRegion() + " is not known yet",
                    "The failover continues without this command. To see its outcome, run: omnirelay mesh replication"
                            + " status\nTo wait again, run omnirelay mesh clusters promote "
                            + request.getRegion()
                            + " --reason TEXT --ticket TICKET, with the same options as before. Do not repeat failback,"
                            + " which would reverse a completed failover.");
        }
        if (failover().getStep() == FailoverStep.FAILOVER_STEP_ABORTED) {
            throw RegistryException.precondition(
                    "the failover was aborted: " + failover().getTo() + " did not catch up in time; "
                            + failover().getFrom() + " stays the primary",
                    "Nothing was lost. See `omnirelay mesh replication status`, or allow more time with --pause-max.");
        }
        return latestResponse.build();
    }

    private void poll() {
        GetReplicationStatusResponse status = status();
        // Checks the state of the region that responded, and then the target's state as that region reports it.
        updateProgress(status.getOwn().getReplication());
        updateProgress(ReplicationStatuses.statusOf(status, request.getRegion())
                .getState()
                .getReplication());
        if (!latestResponse.hasReplication()) {
            send();
        }
    }

    private GetReplicationStatusResponse status() {
        try {
            return ReplicationStatuses.status(session);
        } catch (RegistryException e) {
            if (!e.code().retryable()) {
                throw e;
            }
            try {
                return ReplicationStatuses.status(sessionFactory.apply(request.getRegion()));
            } catch (RegistryException targetError) {
                // A token may be valid in one region only, so the target's error says nothing about the failover.
                e.addSuppressed(targetError);
                throw e;
            }
        }
    }

    /** Adopts a reported state if it shows a later step of this failover, and announces the completed steps. */
    private void updateProgress(Replication reportedState) {
        Failover reportedFailover = reportedState.getFailover();
        if (hasEnded()) {
            return;
        }
        if (!reportedFailover.getId().equals(failoverId)) {
            if (latestResponse.hasReplication()
                    && ReplicationStatuses.currentEpoch(reportedState).getEpoch()
                            > ReplicationStatuses.currentEpoch(latestResponse.getReplication())
                                    .getEpoch()) {
                throw RegistryException.precondition(
                        "another failover has happened since this one started; "
                                + ReplicationStatuses.currentEpoch(reportedState)
                                        .getRegion() + " is the primary in epoch "
                                + ReplicationStatuses.currentEpoch(reportedState)
                                        .getEpoch(),
                        "To see both failovers, run: omnirelay mesh audit list --kind replication");
            }
            return;
        }
        if (reportedFailover.getStepValue() <= failover().getStepValue()) {
            return;
        }
        if (!reportedFailover.getForced() && !latestResponse.hasReplication()) {
            stepListener.accept("Writes have stopped in " + reportedFailover.getFrom() + ".");
        }
        if (!reportedFailover.getForced() && isHandedOver(reportedFailover) && !isHandedOver(failover())) {
            stepListener.accept(reportedFailover.getTo() + " has the last change; " + reportedFailover.getFrom()
                    + " has handed over.");
        }
        latestResponse.setReplication(reportedState);
    }

    private static boolean isHandedOver(Failover failover) {
        return failover.getStep() == FailoverStep.FAILOVER_STEP_HANDED_OVER
                || failover.getStep() == FailoverStep.FAILOVER_STEP_DONE;
    }
}
