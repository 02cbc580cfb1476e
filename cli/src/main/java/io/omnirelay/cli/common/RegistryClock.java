package io.omnirelay.cli.common;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Names;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.transport.json.WellKnownReader;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Converts relative times such as {@code 12h} to timestamps by the registry's clock. The local clock may be wrong, and
 * the server compares timestamps with its own.
 *
 * <p>The offset between the clocks is measured once, when a time is first needed. Not thread-safe.
 */
public final class RegistryClock {
    /** A clock offset above this is reported to the user. */
    private static final Duration OFFSET_WARNING_THRESHOLD = Duration.ofSeconds(30);

    private static final String DURATION_PATTERN = "[\\d.]+[a-z][\\d.a-z]*";

    private final Session session;
    private final Streams streams;
    /** How far the registry's clock is ahead of this machine's. */
    private @Nullable Duration offset;

    RegistryClock(Session session, Streams streams) {
        this.session = session;
        this.streams = streams;
    }

    /** Parses an RFC 3339 time, or a duration from now. */
    public Timestamp parseFutureTime(String option, String text) {
        return text.matches(DURATION_PATTERN)
                ? fromNow(OptionValues.duration(option, text))
                : parseAbsolute(option, text, "from now");
    }

    /** Parses an RFC 3339 time, or a duration before now. */
    public Timestamp parsePastTime(String option, String text) {
        return text.matches(DURATION_PATTERN)
                ? fromNow(OptionValues.duration(option, text).negated())
                : parseAbsolute(option, text, "ago");
    }

    /** Returns the registry's current time plus the duration, which may be negative. */
    public Timestamp fromNow(Duration duration) {
        return Timestamps.fromMillis(nowMs() + duration.toMillis());
    }

    /** Returns the registry's current time in milliseconds since the Unix epoch. */
    public long nowMs() {
        if (offset == null) {
            offset = measureOffset();
        }
        return Instant.now().plus(offset).toEpochMilli();
    }

    private Duration measureOffset() {
        Instant sentAt = Instant.now();
        WhoAmIResponse response = session.call(QuorumServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
        Instant receivedAt = Instant.now();

        Instant serverTime = Instant.ofEpochMilli(Timestamps.toMillis(response.getTime()));
        // The server read its clock between sentAt and receivedAt, so only time outside that range is an offset.
        Duration difference = serverTime.isBefore(sentAt)
                ? Duration.between(sentAt, serverTime)
                : serverTime.isAfter(receivedAt) ? Duration.between(receivedAt, serverTime) : Duration.ZERO;
        if (difference.abs().compareTo(OFFSET_WARNING_THRESHOLD) > 0) {
            streams.err()
                    .println("note: the clock of this machine is "
                            + Names.format(Durations.fromMillis(difference.abs().toMillis()))
                            + (difference.isNegative() ? " ahead of" : " behind") + " that of " + response.getNode()
                            + ": relative times use the registry's clock");
        }
        return difference;
    }

    private static Timestamp parseAbsolute(String option, String text, String directionText) {
        try {
            Instant time = Instant.parse(WellKnownReader.withStandardOffset(text));
            return Timestamp.newBuilder()
                    .setSeconds(time.getEpochSecond())
                    .setNanos(time.getNano())
                    .build();
        } catch (DateTimeException e) {
            throw OptionValues.invalid(
                    option,
                    text,
                    "a time such as 2027-01-31T12:00:00Z, or how long " + directionText + ", such as 12h");
        }
    }
}
