package io.omnirelay.cli.doctor;

import java.time.Duration;
import java.time.Instant;

/**
 * How far a member's clock is ahead of this machine's; negative if it is behind. The offset lies between the two
 * values, because it is unknown when exactly during the call the member read its clock.
 */
public record ClockOffset(Duration least, Duration most) {

    /** @param theirs the time in the response; the other two are the local times of the request and the response */
    public static ClockOffset of(Instant asked, Instant theirs, Instant answered) {
        return new ClockOffset(Duration.between(answered, theirs), Duration.between(asked, theirs));
    }

    /** The least by which this clock is ahead of the other; zero if it may not be ahead. */
    Duration aheadOf(ClockOffset other) {
        Duration least = this.least.minus(other.most);
        return least.isNegative() ? Duration.ZERO : least;
    }

    /** The least by which the clock differs from this machine's. */
    Duration distance() {
        if (!least.isNegative()) {
            return least;
        }
        return most.isNegative() ? most.negated() : Duration.ZERO;
    }
}
