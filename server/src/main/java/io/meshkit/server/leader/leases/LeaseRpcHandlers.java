package io.meshkit.server.leader.leases;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.LeaseRows;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.internal.v1.LeaseNodeServiceGrpc;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.api.Rpc;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.GetLeaseSummaryRequest;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.KeepAliveResponse;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.ListLeasesResponse;
import io.meshkit.v1.ReleaseExpiryGuardRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the client RPCs of the lease service on any node. It authorizes each call, and then serves it locally if this
 * node is the Raft leader, or forwards it otherwise. Keep-alives are batched. Calls are retried after a leader change,
 * which is safe because extending a lease is idempotent. Thread-safe; handlers block.
 */
public final class LeaseRpcHandlers {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseRpcHandlers.class);
    private static final long BACKGROUND_TIMEOUT_MS = 5_000;
    private static final RpcRule KEEP_ALIVE_RULE =
            Rpc.of(LeaseServiceGrpc.getKeepAliveMethod()).access();
    private static final RpcRule LIST_RULE =
            Rpc.of(LeaseServiceGrpc.getListLeasesMethod()).access();

    private final NodeId self;
    private final LeaderLeaseHandler leaderHandler;
    private final MemberCalls calls;
    private final LeaderRetry retry;
    private final LeaseAuthorizer authorizer;
    private final KeepAliveBatches batches;

    public LeaseRpcHandlers(
            Replica replica,
            LeaderLeaseHandler leaderHandler,
            MemberCalls calls,
            LeaderRetry retry,
            LeaseAuthorizer authorizer) {
        this.self = replica.self();
        this.leaderHandler = leaderHandler;
        this.calls = calls;
        this.retry = retry;
        this.authorizer = authorizer;
        this.batches = new KeepAliveBatches(
                (leader, request, timeoutMs) -> leader.equals(self)
                        ? CompletableFuture.completedFuture(leaderHandler.keepAlive(request, Deadline.inMs(timeoutMs)))
                        : calls.call(leader, LeaseNodeServiceGrpc.getKeepAliveMethod(), request, timeoutMs),
                ids -> needingLoggedRenewal(ids, replica));
    }

    /**
     * Returns the leases that the Raft log records as overdue, so that renewing them needs a log entry. This node's
     * state may be stale.
     */
    private static Set<Long> needingLoggedRenewal(Set<Long> ids, Replica replica) {
        try (StoreSnapshot view = replica.snapshot()) {
            return ids.stream()
                    .map(id -> LeaseRows.get(view, id))
                    .filter(row -> row != null && HeldLease.isSilent(row))
                    .map(LeaseRow::getId)
                    .collect(Collectors.toSet());
        }
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(KeepAliveRequest.class, this::keepAlive);
        rpcs.on(ListLeasesRequest.class, this::list);
        rpcs.on(GetLeaseSummaryRequest.class, (_, _, deadline) -> summary(deadline));
        rpcs.on(ReleaseExpiryGuardRequest.class, this::releaseExpiryGuard);
    }

    /** Renews the leases as if the principal had sent a keep-alive. Returns at once, and reports no failure. */
    public void keepAliveInBackground(List<Long> ids, Principal principal) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder().addAllIds(ids).build();
        Thread.startVirtualThread(() -> {
            try {
                keepAlive(request, principal, Deadline.inMs(BACKGROUND_TIMEOUT_MS));
            } catch (RuntimeException e) {
                LOG.debug("Could not renew the leases {}", ids, e);
            }
        });
    }

    private Message keepAlive(KeepAliveRequest request, Principal principal, Deadline deadline) {
        checkIds(request.getIdsList());
        // Ids without a lease cannot be authorized. They are reported as ended, because such a lease could be granted
        // to someone else during this call.
        Set<Long> uncheckedIds = authorizer.authorize(principal, KEEP_ALIVE_RULE, request.getIdsList(), deadline);
        KeepAliveResponse response = retryEarlyTimeouts(
                deadline,
                () -> retry.run(
                        deadline,
                        attempt -> attempt.await(
                                batches.keepAlive(attempt.leader(), request, Math.max(1, deadline.remainingMs())))));
        return uncheckedIds.isEmpty()
                ? response
                : KeepAliveResponse.newBuilder()
                        .addAllLeases(LeaseAuthorizer.hideUnchecked(response.getLeasesList(), uncheckedIds))
                        .build();
    }

    private Message list(ListLeasesRequest request, Principal principal, Deadline deadline) {
        checkIds(request.getIdsList());
        Set<Long> uncheckedIds = authorizer.authorize(principal, LIST_RULE, request.getIdsList(), deadline);
        ListLeasesResponse response = retryEarlyTimeouts(
                deadline,
                () -> callLeader(
                        deadline,
                        () -> leaderHandler.list(request, deadline),
                        LeaseNodeServiceGrpc.getListMethod(),
                        request));
        return ListLeasesResponse.newBuilder()
                .addAllLeases(LeaseAuthorizer.hideUnchecked(response.getLeasesList(), uncheckedIds))
                .build();
    }

    /**
     * Repeats a call that timed out before the deadline, as the lessor's read barrier does behind a costly log entry.
     * The lessor cannot do this itself, because a batch of keep-alives does not notice that its callers have left.
     */
    private static <R> R retryEarlyTimeouts(Deadline deadline, Supplier<R> call) {
        while (true) {
            try {
                return call.get();
            } catch (RegistryException e) {
                boolean cancelled = Context.current().isCancelled()
                        || Thread.currentThread().isInterrupted();
                if (e.code() != ErrorCode.DEADLINE_EXCEEDED || deadline.passed() || cancelled) {
                    throw e;
                }
            }
        }
    }

    /** Returns the leader's summary of the leases. */
    public GetLeaseSummaryResponse summary(Deadline deadline) {
        GetLeaseSummaryRequest request = GetLeaseSummaryRequest.getDefaultInstance();
        return callLeader(deadline, leaderHandler::summary, LeaseNodeServiceGrpc.getSummaryMethod(), request);
    }

    private Message releaseExpiryGuard(ReleaseExpiryGuardRequest request, Principal principal, Deadline deadline) {
        int max = DomainLimits.REASON_BYTES_MAX / 2;
        if (request.getReason().isBlank() || request.getReason().length() > max) {
            throw RegistryException.invalidField(
                    "reason",
                    request.getReason().isBlank()
                            ? "releasing the mass-expiry guard requires a reason"
                            : "the reason has " + request.getReason().length() + " characters, but the limit is " + max,
                    "Give a short reason for letting the peers expire.");
        }
        ReleaseExpiryGuardRequest attributedRequest = ReleaseExpiryGuardRequest.newBuilder()
                .setReason(request.getReason() + " (" + principal.name() + ")")
                .build();
        return callLeader(
                deadline,
                () -> leaderHandler.release(attributedRequest),
                LeaseNodeServiceGrpc.getReleaseMethod(),
                attributedRequest);
    }

    private <Q, R> R callLeader(Deadline deadline, Supplier<R> localCall, MethodDescriptor<Q, R> method, Q request) {
        return retry.run(
                deadline,
                attempt -> attempt.leader().equals(self)
                        ? localCall.get()
                        : attempt.await(
                                calls.call(attempt.leader(), method, request, Math.max(1, deadline.remainingMs()))));
    }

    private static void checkIds(List<Long> ids) {
        if (ids.isEmpty() || ids.size() > DomainLimits.LEASES_PER_CALL_MAX) {
            throw RegistryException.invalidField(
                    "ids",
                    "the request has " + ids.size() + " lease ids",
                    "Specify 1 to " + DomainLimits.LEASES_PER_CALL_MAX + " lease ids per call.");
        }
        for (long id : ids) {
            if (id <= 0) {
                throw RegistryException.invalidField(
                        "ids",
                        id + " is not a valid lease id",
                        "Use the lease id that the registration or the election campaign returned.");
            }
        }
    }
}
