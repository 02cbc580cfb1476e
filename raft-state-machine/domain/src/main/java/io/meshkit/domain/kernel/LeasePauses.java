package io.meshkit.domain.kernel;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.KeyRange;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.LeasePauseRow;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Blocks new leases for a while after a restore or recovery. An application's elected leader or a shard worker from
 * before the restore may still believe that it holds a lease, so no successor may start until that lease is certain to
 * have expired.
 *
 * <p>A pause applies to one leadership scope (an election), to the workers of one namespace, or to everything. Each
 * pause is a row of the meta table that holds its end time.
 */
public final class LeasePauses {
    /** The name of the pause that applies to all leaders and workers. */
    public static final String ALL = "";

    private static final String PREFIX = "lease-pause/";
    static final long RETRY_DELAY_MS_MAX = 1_000;

    private LeasePauses() {}

    public static String nameForScope(String scope) {
        return "scope/" + scope;
    }

    public static String nameForNamespace(String namespace) {
        return "namespace/" + namespace;
    }

    /** Pauses new leases until the given time, unless a longer pause exists. */
    public static void extend(CommandContext context, String name, long untilMs) {
        if (untilMs > untilMs(context.view(), name)) {
            context.putMeta(
                    key(name), LeasePauseRow.newBuilder().setUntilMs(untilMs).build());
        }
    }

    /** Stages the removal of all pauses. */
    public static void clear(CommandContext context) {
        context.overlay().clear(rows());
    }

    /** Returns the key range of all pauses. */
    public static KeyRange rows() {
        return KeyRange.prefix(Tables.META, key(ALL));
    }

    /** Returns the end of the longest pause, Unix ms; 0 if there is none. */
    public static long latestEndMs(StoreView view) {
        long latestEndMs = 0;
        try (Cursor rows = view.scan(Tables.META, key(ALL), Keys.prefixEnd(key(ALL)))) {
            while (rows.next()) {
                latestEndMs = Math.max(
                        latestEndMs,
                        Bytes.parse(LeasePauseRow.parser(), rows.value()).getUntilMs());
            }
        }
        return latestEndMs;
    }

    /** Returns a retryable error while the named pause or the global one is in effect, otherwise null. */
    public static @Nullable ErrorDetail checkNotPaused(CommandContext context, String name) {
        long remainingMs = Math.max(untilMs(context.view(), ALL), untilMs(context.view(), name)) - context.timeMs();
        return remainingMs <= 0 ? null : leasesPaused(remainingMs);
    }

    private static long untilMs(StoreView view, String name) {
        byte[] row = view.get(Tables.META, key(name));
        return row == null ? 0 : Bytes.parse(LeasePauseRow.parser(), row).getUntilMs();
    }

    private static byte[] key(String name) {
        return (PREFIX + name).getBytes(StandardCharsets.UTF_8);
    }

    private static ErrorDetail leasesPaused(long remainingMs) {
        return RegistryException.detail(
                        ErrorCode.NO_QUORUM,
                        "new leases are paused, because a leader or worker from before the registry was restored may"
                                + " hold its lease for another "
                                + Math.ceilDiv(remainingMs, 1_000) + " s",
                        "Wait, and then retry. If all earlier leaders and workers have stopped, an administrator can"
                                + " end the pause by saving a backup and restoring it with --skip-lease-wait.")
                .setRetryDelay(Times.duration(Math.min(remainingMs, RETRY_DELAY_MS_MAX)))
                .build();
    }
}
