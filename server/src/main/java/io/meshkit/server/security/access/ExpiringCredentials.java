package io.meshkit.server.security.access;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.access.BindingKind;
import io.meshkit.domain.access.TokenKind;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.raft.Replica;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * A gauge that counts the access tokens or role bindings that expire within the next seven days, so that operators can
 * alert on them. Records whose whole lifetime is no longer than that are excluded, because their expiry is expected.
 * Expiry times are read from the local replica and cached until the access records change. Thread-safe.
 */
public final class ExpiringCredentials<T extends Message> {
    static final long SOON_MS = TimeUnit.DAYS.toMillis(7);

    private final RecordKind<T> kind;
    private final Function<T, Timestamp> expiresAt;
    private final LongSupplier clockMs;
    private volatile CachedExpiries cached = new CachedExpiries(-1, new long[0]);

    private record CachedExpiries(long accessRevision, long[] expiryTimesMs) {}

    private ExpiringCredentials(RecordKind<T> kind, Function<T, Timestamp> expiresAt, LongSupplier clockMs) {
        this.kind = kind;
        this.expiresAt = expiresAt;
        this.clockMs = clockMs;
    }

    static ExpiringCredentials<AccessToken> ofTokens(LongSupplier clockMs) {
        return new ExpiringCredentials<>(TokenKind.TOKEN, AccessToken::getExpiresAt, clockMs);
    }

    static ExpiringCredentials<Binding> ofBindings(LongSupplier clockMs) {
        return new ExpiringCredentials<>(BindingKind.BINDING, Binding::getExpiresAt, clockMs);
    }

    /** Registers the gauges {@code meshkit_access_ending}. */
    public static void register(MetricRegistry metrics, Replica replica, LongSupplier clockMs) {
        ofTokens(clockMs).register(metrics, replica);
        ofBindings(clockMs).register(metrics, replica);
    }

    private void register(MetricRegistry metrics, Replica replica) {
        Gauge<Number> count = () -> replica.read(this::countExpiringSoon);
        metrics.register("meshkit_access_ending{kind=\"" + kind.name() + "\"}", count);
    }

    /** Returns the number of records that expire within {@link #SOON_MS}. */
    long countExpiringSoon(StoreView view) {
        long revision = StateMeta.accessRevision(view);
        CachedExpiries expiries = cached;
        if (expiries.accessRevision() != revision) {
            expiries = new CachedExpiries(revision, readExpiryTimes(view));
            cached = expiries;
        }
        long nowMs = clockMs.getAsLong();
        return Arrays.stream(expiries.expiryTimesMs())
                .filter(expiryMs -> expiryMs > nowMs && expiryMs <= nowMs + SOON_MS)
                .count();
    }

    private long[] readExpiryTimes(StoreView view) {
        LongStream.Builder expiryTimes = LongStream.builder();
        byte[] from = {(byte) kind.tag()};
        byte[] to = {(byte) (kind.tag() + 1)};
        try (Cursor cursor = view.scan(Tables.RECORDS, from, to)) {
            while (cursor.next()) {
                T record = Bytes.parse(kind.parser(), cursor.value());
                long expiryMs = Times.unixMs(expiresAt.apply(record));
                // Skip short-lived records. This also skips those that never expire, whose expiry time is 0.
                if (expiryMs - Times.unixMs(kind.meta(record).getUpdatedAt()) > SOON_MS) {
                    expiryTimes.add(expiryMs);
                }
            }
        }
        return expiryTimes.build().toArray();
    }
}
