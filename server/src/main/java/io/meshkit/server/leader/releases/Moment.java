package io.meshkit.server.leader.releases;

import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.Times;

/** The present time: monotonic for decisions, and by the wall clock for the history. */
public record Moment(long monotonicMs, long unixMs) {
    Timestamp timestamp() {
        return Times.timestamp(unixMs);
    }
}
