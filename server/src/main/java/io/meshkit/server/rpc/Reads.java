package io.meshkit.server.rpc;

import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Queries;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.raft.Replica;
import io.meshkit.server.access.Principal;
import io.meshkit.server.access.ReadAuthorizer;
import io.meshkit.server.admission.MeteredRead;
import io.meshkit.server.admission.Permit;
import io.meshkit.server.rpc.leader.ReadBarrier;
import io.meshkit.server.rpc.waiting.Deadline;
import io.meshkit.server.rpc.waiting.Waits;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.omnirelay.transport.WireForm;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes every client read. It first waits until the local replica satisfies the requested consistency level
 * (linearizable, at least a given revision, bounded staleness, or local), and then authorizes and runs the query on one
 * snapshot. The read barrier is Raft's ReadIndex check, after which the replica is known to be current.
 *
 * <p>Admission control limits how many expensive reads run at once. A call gives up its slot, called its "turn",
 * whenever it has to wait.
 *
 * <p>The snapshot is always taken after the level was reached. A read that cannot reach its level fails, and is never
 * served at a lower one. Thread-safe; blocks.
 */
public final class Reads {
    private static final Map<String, RpcRule> RULES =
            Contract.rpcs().stream().collect(Collectors.toUnmodifiableMap(Rpc::requestName, Rpc::access));
    private static final long UNKNOWN_AGE = Long.MAX_VALUE;

    private final Replica replica;
    private final ReadBarrier barrier;
    private final ReadAuthorizer authorizer;
    private final RaftRoleCache role;
    private final StateRowCache stateRow = new StateRowCache();

    /**
     * Creates the executor of reads.
     *
     * @param authorizer checks each read against the caller's role bindings
     */
    public Reads(Replica replica, ReadBarrier barrier, ReadAuthorizer authorizer) {
        this.replica = replica;
        this.barrier = barrier;
        this.authorizer = authorizer;
        this.role = new RaftRoleCache(replica);
    }

    /** A function that reads from a snapshot which satisfies the requested level. */
    public interface Reader<T> {
        T read(StoreView view, ReadInfo info);
    }

    /**
     * Executes a read RPC on behalf of the current caller, and returns the fully parsed response.
     *
     * @param response the default instance of the response type
     * @throws RegistryException if the call is denied, or the level was not reached
     */
    @SuppressWarnings("unchecked") // An RPC returns its own response type.
    public <R extends Message> R execute(Message request, R response, Deadline deadline) {
        ReadInfoFields fields = ReadInfoFields.of(request.getDescriptorForType(), response.getDescriptorForType());
        // WireForm.whole parses the records that are still serialized.
        return (R) WireForm.whole(handle(rule(request), fields, request, Principal.current(), deadline));
    }

    /**
     * Executes a read RPC, and waits and retries if the query needs a revision that has not been applied here.
     *
     * @return the response, in which records may still be serialized; see {@link WireForm}
     * @throws RegistryException if the call is denied, or the level was not reached
     */
    Message handle(RpcRule rule, ReadInfoFields fields, Message request, Principal principal, Deadline deadline) {
        while (true) {
            ReadAttempt attempt = readAtLevel(
                    fields.optionsOf(request),
                    deadline,
                    (view, info) ->
                            execute(rule, fields, request, principal, MeteredRead.of(view, deadline::passed), info));
            // A null response means that the query needs a later revision, or a turn in another queue.
            if (attempt.response() != null) {
                return ExpirySummaries.add(request, attempt.response(), authorizer::nowMs);
            }
            Permit.releaseReadTurn();
            Waits.await(replica.awaitRevision(attempt.awaitRevision(), deadline.remainingMs()), deadline);
        }
    }

    /** Returns the access rule of the RPC that takes this request. */
    private static RpcRule rule(Message request) {
        return Objects.requireNonNull(RULES.get(request.getDescriptorForType().getFullName()));
    }

    /** Either a response, or the revision to wait for before trying again. */
    private record ReadAttempt(@Nullable Message response, long awaitRevision) {}

    /**
     * Reads from one snapshot that has reached the requested level.
     *
     * @throws RegistryException from the reader, or if the level was not reached
     */
    public <T> T readAtLevel(ReadOptions options, Deadline deadline, Reader<T> reader) {
        // The default level is linearizable.
        ReadLevel level = options.getLevel() == ReadLevel.READ_LEVEL_UNSPECIFIED
                ? ReadLevel.READ_LEVEL_LINEARIZABLE
                : options.getLevel();
        while (true) {
            Permit.releaseReadTurn();
            awaitLevel(level, options, deadline);
            CompletableFuture<Void> slotAcquired = Permit.awaitReadTurn(deadline.remainingMs());
            if (slotAcquired.state() != Future.State.SUCCESS) {
                Waits.await(slotAcquired, deadline);
            }
            // Get the last barrier before taking the snapshot, so that the staleness may be overstated but never
            // understated.
            Optional<ReadBarrier.Confirmed> lastBarrier = barrier.latestConfirmed();
            try (StoreSnapshot snapshot = replica.snapshot()) {
                long ageNanos = ageNanos(level, lastBarrier);
                if (level != ReadLevel.READ_LEVEL_BOUNDED || ageNanos <= maxStalenessNanos(options)) {
                    StoreView view = stateRow.wrap(snapshot);
                    StateMeta.checkNotRestoring(view).ifPresent(error -> {
                        throw new RegistryException(error);
                    });
                    return reader.read(view, buildReadInfo(level, view, ageNanos));
                }
            }
            // The snapshot is too stale, because the barrier took longer than the allowed staleness. Try again.
            if (deadline.passed()) {
                throw RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED,
                        "the node could not confirm before the deadline that its data is within max_staleness",
                        "Increase max_staleness or the timeout.");
            }
        }
    }

    private ReadAttempt execute(
            RpcRule rule, ReadInfoFields fields, Message request, Principal principal, StoreView view, ReadInfo info) {
        try {
            return new ReadAttempt(
                    authorizer.authorizeRead(
                            view,
                            principal,
                            rule,
                            request,
                            fields.record(),
                            visibility -> execute(fields, request, view, info, visibility)),
                    0);
        } catch (RevisionNotAppliedException e) {
            return new ReadAttempt(null, e.revision);
        } catch (MeteredRead.RequeuedException e) {
            return new ReadAttempt(null, 0);
        }
    }

    private static Message execute(
            ReadInfoFields fields, Message request, StoreView view, ReadInfo info, @Nullable Visibility visibility) {
        QueryResult result;
        try (ReadHeap memory = new ReadHeap()) {
            result = Queries.execute(view, request, memory, visibility);
        }
        return switch (result) {
            case QueryResult.Answered answered ->
                fields.addReadInfoAndEtag(
                        answered.partialResponse(),
                        answered.rows(),
                        withRevision(
                                visibility == null
                                        ? info
                                        : info.toBuilder().setLimited(true).build(),
                                answered.revision()));
            case QueryResult.Refused refused -> throw new RegistryException(refused.error());
            case QueryResult.AheadOfStore(long revision) -> throw new RevisionNotAppliedException(revision);
        };
    }

    /** Thrown when the query needs a revision that this node has not applied yet. */
    private static final class RevisionNotAppliedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final long revision;

        RevisionNotAppliedException(long revision) {
            super(null, null, false, false);
            this.revision = revision;
        }
    }

    /**
     * Sets the revision that was read. A later page of a list uses the first page's revision, whose staleness is
     * unknown.
     */
    private static ReadInfo withRevision(ReadInfo info, long revision) {
        return revision == info.getRevision()
                ? info
                : info.toBuilder().setRevision(revision).clearStaleness().build();
    }

    private ReadInfo buildReadInfo(ReadLevel level, StoreView view, long ageNanos) {
        ReadInfo.Builder info = ReadInfo.newBuilder()
                .setRevision(StateMeta.revision(view))
                .setNode(replica.self().value())
                .setRole(role.get())
                .setLevel(level);
        if (ageNanos < UNKNOWN_AGE) {
            info.setStaleness(duration(ageNanos));
        }
        return info.build();
    }

    /** Returns an upper bound for the staleness of a snapshot taken just now. */
    private static long ageNanos(ReadLevel level, Optional<ReadBarrier.Confirmed> lastBarrier) {
        if (level == ReadLevel.READ_LEVEL_LINEARIZABLE) {
            return 0;
        }
        return lastBarrier
                .map(confirmedBarrier -> System.nanoTime() - confirmedBarrier.startedNanos())
                .orElse(UNKNOWN_AGE);
    }

    private void awaitLevel(ReadLevel level, ReadOptions options, Deadline deadline) {
        switch (level) {
            case READ_LEVEL_LINEARIZABLE -> barrier.confirm(deadline);
            case READ_LEVEL_AT_LEAST -> awaitMinRevision(options.getMinRevision(), deadline);
            case READ_LEVEL_BOUNDED -> awaitBoundedStaleness(maxStalenessNanos(options), deadline);
            case READ_LEVEL_LOCAL -> {
                // The local state is always sufficient.
            }
            case READ_LEVEL_UNSPECIFIED, UNRECOGNIZED ->
                throw RegistryException.invalidField(
                        "read.level", "unknown read level", "Use LINEARIZABLE, AT_LEAST, BOUNDED or LOCAL.");
        }
    }

    private void awaitMinRevision(long revision, Deadline deadline) {
        if (revision < 0) {
            throw RegistryException.invalidField(
                    "read.minRevision",
                    "min_revision must not be negative, but is " + revision,
                    "Specify the revision of an earlier response, or 0.");
        }
        Waits.await(replica.awaitRevision(revision, deadline.remainingMs()), deadline);
    }

    private void awaitBoundedStaleness(long maxNanos, Deadline deadline) {
        if (maxNanos <= 0) {
            throw RegistryException.invalidField(
                    "read.maxStaleness",
                    "a BOUNDED read requires a positive max_staleness",
                    "Specify a positive duration, or use the read level LINEARIZABLE.");
        }
        Optional<ReadBarrier.Confirmed> lastBarrier = barrier.latestConfirmed();
        if (lastBarrier.isEmpty() || System.nanoTime() - lastBarrier.get().startedNanos() > maxNanos) {
            barrier.confirm(deadline);
        }
    }

    private static long maxStalenessNanos(ReadOptions options) {
        Duration max = options.getMaxStaleness();
        try {
            return Math.addExact(Math.multiplyExact(max.getSeconds(), TimeUnit.SECONDS.toNanos(1)), max.getNanos());
        } catch (ArithmeticException e) {
            return max.getSeconds() < 0 ? 0 : Long.MAX_VALUE - 1;
        }
    }

    private static Duration duration(long nanos) {
        return Duration.newBuilder()
                .setSeconds(nanos / 1_000_000_000)
                .setNanos((int) (nanos % 1_000_000_000))
                .build();
    }
}
