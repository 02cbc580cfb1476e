package io.meshkit.server.api.watch;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.Visibility;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.domain.rows.PositionTokens;
import io.meshkit.domain.rows.PositionTokens.Purpose;
import io.meshkit.domain.rows.PositionTokens.Verification;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.raft.Replica;
import io.meshkit.server.api.Reads;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.Waits;
import io.meshkit.server.security.access.ReadAuthorizer;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.WatchOpened;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Validates and authorizes a watch request, and resolves where the watch starts: with the current records, at a given
 * revision, or after a resume token. It reads the store at the requested consistency level, which is linearizable by
 * default. Thread-safe; blocks.
 */
record WatchStartResolver(Replica replica, Reads reads, ReadAuthorizer authorizer, String clusterId) {
    private static final long KEY_POLL_MS = 20;

    /**
     * A watch that is ready to start.
     *
     * @param opened its first message, without a resume token
     */
    record ResolvedWatch(WatchFilter filter, PositionTokens tokens, WatchPlan plan, WatchResponse opened) {}

    /**
     * Either a resolved watch, or what to wait for.
     *
     * @param awaitRevision the revision to wait for, or 0 to wait for the key that signs resume tokens
     */
    private record Resolution(@Nullable ResolvedWatch watch, long awaitRevision) {}

    /**
     * Resolves the watch.
     *
     * @throws RegistryException INVALID_REQUEST, COMPACTED, or if the consistency level was not reached
     */
    ResolvedWatch resolve(RpcRule rule, Message request, Principal principal, Deadline deadline) {
        Check check = new Check();
        WatchFilter filter = WatchFilter.of(request, check);
        WatchOptions options = (WatchOptions) field(request, "watch");
        checkOptions(options, check);
        check.that(
                options.getQuorumId().isEmpty() || options.getQuorumId().equals(clusterId),
                "watch.quorumId",
                "the watch is for another quorum; this node belongs to quorum " + clusterId,
                "Connect to a node of the intended quorum.");
        check.error().ifPresent(error -> {
            throw new RegistryException(error);
        });
        while (true) {
            Resolution resolution = reads.readAtLevel((ReadOptions) field(request, "read"), deadline, (view, info) -> {
                Visibility visibility = authorizer.authorizeWatch(view, principal, rule, request);
                return visibility == null
                        ? tryResolve(view, info, filter, options)
                        : tryResolve(
                                view, info.toBuilder().setLimited(true).build(), filter.limitedTo(visibility), options);
            });
            if (resolution.watch() != null) {
                return resolution.watch();
            }
            if (resolution.awaitRevision() > 0) {
                Waits.await(replica.awaitRevision(resolution.awaitRevision(), deadline.remainingMs()), deadline);
            } else {
                awaitKey(deadline);
            }
        }
    }

    /**
     * Authorizes an open watch again.
     *
     * @throws RegistryException FORBIDDEN if the caller's role bindings do not cover its filter, or COMPACTED if they
     *     limit it to other records than at its start
     */
    void requireFilter(RpcRule rule, Message request, Principal principal, WatchFilter filter) {
        try (StoreSnapshot view = replica.snapshot()) {
            if (!Objects.equals(authorizer.authorizeWatch(view, principal, rule, request), filter.visibility())) {
                throw mustRestart("the caller's rights have changed, so the watch covers other records");
            }
        }
    }

    private static Object field(Message request, String name) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        return request.getField(field);
    }

    private static void checkOptions(WatchOptions options, Check check) {
        check.knownOrUnset("watch.start", options.getStart())
                .that(
                        options.getStart() != WatchStart.WATCH_START_RESUME
                                || !options.getResumeToken().isEmpty(),
                        "watch.resumeToken",
                        "start is RESUME and there is no resume token",
                        "Pass the resume token of the last message received, or choose another start.")
                .that(
                        options.getStart() == WatchStart.WATCH_START_REVISION
                                ? options.getFromRevision() > 0
                                : options.getFromRevision() == 0,
                        "watch.fromRevision",
                        "fromRevision " + options.getFromRevision() + " is not valid with start " + options.getStart(),
                        "With start REVISION, set fromRevision to at least 1. Otherwise omit it.");
    }

    private Resolution tryResolve(StoreView view, ReadInfo info, WatchFilter filter, WatchOptions options) {
        if (!PositionTokens.hasKey(view, clusterId)) {
            return new Resolution(null, 0);
        }
        PositionTokens tokens = PositionTokens.of(view);
        long revision = StateMeta.revision(view);
        WatchStart start = startOf(options);
        // A token holds the last revision that the client received, and is valid only for the same filter.
        long nextRevision = switch (start) {
            case WATCH_START_RESUME ->
                1 + revisionOfToken(tokens.verify(options.getResumeToken(), Purpose.RESUME, filter.hash()), filter);
            case WATCH_START_REVISION -> options.getFromRevision();
            default -> revision + 1;
        };
        if (nextRevision > revision + 1) {
            if (start == WatchStart.WATCH_START_RESUME) {
                // The token is valid, so the revision exists, but this node has not applied it yet.
                return new Resolution(null, nextRevision - 1);
            }
            throw RegistryException.invalidField(
                    "watch.fromRevision",
                    "cannot watch from future revision " + nextRevision + ": the registry is at " + revision,
                    "Specify a revision of at most " + (revision + 1) + ".");
        }
        long oldestRevision = StateMeta.oldestWatchableRevision(view);
        if (nextRevision < oldestRevision) {
            throw StoreReader.compacted(nextRevision, oldestRevision, revision);
        }
        boolean withState = start == WatchStart.WATCH_START_INITIAL_STATE;
        WatchResponse.Builder opened = WatchResponse.newBuilder()
                .setRevision(nextRevision - 1)
                .setOpened(WatchOpened.newBuilder()
                        .setReadInfo(info)
                        .setStart(start)
                        .setLowWatermarkRevision(oldestRevision));
        // A watch that feeds cross-region replication also gets this region's replication position.
        if (filter.isReplicated()) {
            RegionStates.origin(view).ifPresent(opened.getOpenedBuilder()::setOrigin);
        }
        WatchPlan plan = new WatchPlan(nextRevision, revision, withState, options);
        return new Resolution(new ResolvedWatch(filter, tokens, plan, opened.build()), 0);
    }

    /** A resume token takes precedence: a browser that reconnects sends it along with its original URL. */
    private static WatchStart startOf(WatchOptions options) {
        if (!options.getResumeToken().isEmpty()) {
            return WatchStart.WATCH_START_RESUME;
        }
        return options.getStart() == WatchStart.WATCH_START_UNSPECIFIED
                ? WatchStart.WATCH_START_INITIAL_STATE
                : options.getStart();
    }

    private static long revisionOfToken(Verification opened, WatchFilter filter) {
        return switch (opened) {
            case Verification.Valid valid -> valid.revision();
            case Verification.Forged forged ->
                throw RegistryException.invalidField(
                        "watch.resumeToken",
                        "the resume token is malformed or was not issued by this registry",
                        "Pass the token unchanged, or restart the watch from the initial state, without the token.");
            case Verification.OtherQuorum foreign ->
                throw RegistryException.invalidField(
                        "watch.resumeToken",
                        "the resume token is from another quorum",
                        "Check the endpoints. If they are correct, restart the watch from the initial state, without"
                                + " the token.");
            case Verification.OtherRequest other ->
                throw filter.visibility() == null
                        ? RegistryException.invalidField(
                                "watch.resumeToken",
                                "the resume token is from a watch with another filter",
                                "Resume with the same RPC and filter, or restart the watch from the initial state,"
                                        + " without the token.")
                        : mustRestart("the resume token is from a watch with other rights or another filter");
        };
    }

    /** Waits briefly for the key that signs resume tokens, which a new quorum's first leader creates. */
    private void awaitKey(Deadline deadline) {
        if (deadline.passed()) {
            throw RegistryException.of(ErrorCode.NO_LEADER, "the quorum is still initializing", "Retry in a moment.");
        }
        try {
            TimeUnit.MILLISECONDS.sleep(KEY_POLL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RegistryException.of(ErrorCode.NO_LEADER, "this node is shutting down", "Retry on another node.", e);
        }
    }

    /** Clients already react to COMPACTED by reading the records again. */
    private static RegistryException mustRestart(String message) {
        return new RegistryException(RegistryException.detail(ErrorCode.COMPACTED, message, StoreReader.RESTART_HINT)
                .build());
    }
}
