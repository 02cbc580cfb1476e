package io.meshkit.client.internal.watches;

import io.meshkit.api.ErrorCode;
import io.meshkit.client.ResyncReason;
import io.meshkit.client.internal.calls.Failures.Failure;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchResponse;
import io.meshkit.v1.WatchStart;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a watch's position (its revision and resume token), so that successive connections form one stream without
 * gaps or duplicates. It supplies the options for each new connection and validates every message: duplicates are
 * skipped, and a node that would omit changes is rejected.
 *
 * <p>Not thread-safe; it is used only during the watch's turns.
 */
final class WatchResumeState {
    /** What to do with a message. */
    enum Verdict {
        DELIVER,
        /** The message is a duplicate, or concerns only this connection. */
        SKIP,
        /** The message violates the watch protocol; {@link #fault()} describes how. */
        BROKEN
    }

    private final WatchOptions requestedOptions;
    /**
     * Whether the watch is linearizable. If not, a lagging node may send an initial state older than what was
     * delivered.
     */
    private final boolean linearizable;

    private String token = "";
    private long revision;
    /** True if the next connection must start with the initial state, regardless of the requested start. */
    private boolean needsInitialState;

    private boolean opened;
    private boolean resumed;
    private boolean receivingInitialState;
    private boolean synced;
    private String fault = "";

    WatchResumeState(WatchOptions requestedOptions, boolean linearizable) {
        this.requestedOptions = requestedOptions;
        this.linearizable = linearizable;
    }

    /** Starts a connection, and returns the options that tell the node where to start. */
    WatchOptions begin() {
        opened = false;
        resumed = !token.isEmpty();
        if (resumed) {
            return requestedOptions.toBuilder()
                    .setStart(WatchStart.WATCH_START_RESUME)
                    .setResumeToken(token)
                    .clearFromRevision()
                    .build();
        }
        if (needsInitialState) {
            return requestedOptions.toBuilder()
                    .setStart(WatchStart.WATCH_START_INITIAL_STATE)
                    .clearResumeToken()
                    .clearFromRevision()
                    .build();
        }
        return requestedOptions;
    }

    Verdict accept(WatchResponse message) {
        WatchResponse.EventCase event = message.getEventCase();
        if (event == WatchResponse.EventCase.OPENED) {
            return onOpened(message);
        }
        if (!opened) {
            return protocolViolation("it sent " + event + " before OPENED");
        }
        return switch (event) {
            case STATE ->
                receivingInitialState
                        ? advance(message)
                        : protocolViolation("it sent more of the initial state after SYNCED");
            case SYNCED -> onSynced(message);
            case CHANGE -> onChange(message);
            case BOOKMARK ->
                receivingInitialState || message.getRevision() < revision ? Verdict.SKIP : advance(message);
            // Ignore event types that only a newer server knows.
            default -> Verdict.SKIP;
        };
    }

    private Verdict onOpened(WatchResponse message) {
        if (opened) {
            return protocolViolation("it sent OPENED twice");
        }
        if (resumed) {
            if (message.getRevision() > revision) {
                return protocolViolation("it resumed after revision " + message.getRevision()
                        + ", but the last delivered revision is " + revision);
            }
            opened = true;
            return Verdict.SKIP;
        }
        receivingInitialState = message.getOpened().getStart() == WatchStart.WATCH_START_INITIAL_STATE;
        if (needsInitialState && !receivingInitialState) {
            return protocolViolation("it did not send the requested initial state");
        }
        if (needsInitialState && !linearizable && message.getRevision() < revision) {
            return protocolViolation("its initial state is at revision " + message.getRevision()
                    + ", older than the last delivered revision " + revision);
        }
        opened = true;
        synced = false;
        revision = message.getRevision();
        token = message.getResumeToken();
        return Verdict.DELIVER;
    }

    private Verdict onSynced(WatchResponse message) {
        if (message.getRevision() < revision) {
            return protocolViolation("it sent SYNCED at revision " + message.getRevision()
                    + ", older than the last delivered revision " + revision);
        }
        receivingInitialState = false;
        boolean wasSynced = synced;
        synced = true;
        Verdict verdict = advance(message);
        return wasSynced ? Verdict.SKIP : verdict;
    }

    private Verdict onChange(WatchResponse message) {
        if (receivingInitialState) {
            return protocolViolation("it sent a change before the initial state was complete");
        }
        return message.getRevision() <= revision ? Verdict.SKIP : advance(message);
    }

    private Verdict advance(WatchResponse message) {
        revision = message.getRevision();
        if (!message.getResumeToken().isEmpty()) {
            token = message.getResumeToken();
        }
        return Verdict.DELIVER;
    }

    private Verdict protocolViolation(String description) {
        fault = description;
        return Verdict.BROKEN;
    }

    /** Describes the most recent protocol violation. */
    String fault() {
        return fault;
    }

    /** Returns true if the node has accepted this connection's request. */
    boolean isOpened() {
        return opened;
    }

    /** Returns true once all changes that were acknowledged before the watch began have been delivered. */
    boolean isSynced() {
        return synced;
    }

    /**
     * Returns true if this connection depends on a revision, which the server could have compacted. That is not so
     * while it is waiting to open with a new initial state.
     */
    private boolean hasPosition() {
        return opened || resumed || !needsInitialState;
    }

    /** Returns why the next connection must start with the initial state after this failure, or null if it need not. */
    @Nullable
    ResyncReason resyncReason(Failure failure, boolean mayResync) {
        if (opened && receivingInitialState) {
            return ResyncReason.STATE_CUT;
        }
        if (!mayResync || !failure.fromNode()) {
            return null;
        }
        if (failure.code() == ErrorCode.COMPACTED && hasPosition()) {
            return ResyncReason.COMPACTED;
        }
        boolean isTokenRejected = failure.code() == ErrorCode.INVALID_REQUEST
                && failure.detail().getField().contains("resumeToken");
        return resumed && !opened && isTokenRejected ? ResyncReason.POSITION_UNKNOWN : null;
    }

    /**
     * Makes the next connection start with the initial state.
     *
     * @param resetRevision true to also forget the revision, because the registry's revisions may have restarted
     */
    void restart(boolean resetRevision) {
        needsInitialState = true;
        receivingInitialState = false;
        token = "";
        if (resetRevision) {
            revision = 0;
        }
    }

    String token() {
        return token;
    }

    long revision() {
        return revision;
    }
}
