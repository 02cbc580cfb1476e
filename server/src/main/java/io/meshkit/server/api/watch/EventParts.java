package io.meshkit.server.api.watch;

import io.meshkit.v1.WatchOptions;

/** The optional parts of events that a watcher has asked for. Watchers that ask for the same share their messages. */
record EventParts(boolean previous, boolean summary) {
    static final int COMBINATIONS = 4;
    static final EventParts NONE = new EventParts(false, false);

    static EventParts of(WatchOptions options) {
        return new EventParts(!options.getOmitPrevious(), options.getWithSummaries());
    }

    /** Returns a number below {@link #COMBINATIONS} that identifies this combination. */
    int index() {
        return (previous ? 1 : 0) + (summary ? 2 : 0);
    }
}
