package io.meshkit.domain.access;

import static io.meshkit.domain.bootstrap.CertificateKind.CERTIFICATE;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.records.UpkeepHandler;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.storage.Cursor;
import io.meshkit.storage.Keys;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.CallerRow;
import io.meshkit.v1.Credential;
import io.meshkit.v1.RecordCallersRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The principals that have authenticated in this region with a JWT or with a certificate of another issuer. The registry
 * has no record of such credentials, so only these rows tell a real name from one that nobody has.
 */
public final class SeenCallers {
    /** A node records a caller again after this time. */
    public static final long REFRESH_MS = 3_600_000;

    public static final int PER_COMMAND_MAX = 16;

    private static final long KEPT_MS = 90L * 24 * 3_600_000;
    private static final String PREFIX = "caller/";
    private static final String NAME_PREFIX = "caller-name/";

    /** Each write checks so many of the following rows for expiry. */
    private static final int SWEEP_MAX = 8;

    private SeenCallers() {}

    static CommandHandler<RecordCallersRequest> handler() {
        return UpkeepHandler.accepting(
                RecordCallersRequest.getDefaultInstance(),
                (request, check) -> check.atMost(PER_COMMAND_MAX, request.getCallersCount(), "callers", "elements"),
                (context, request) -> request.getCallersList().forEach(row -> put(context, row)));
    }

    /** Returns true if a node that has authenticated the caller should record that now. */
    public static boolean isDue(StoreView view, Caller caller, long nowMs) {
        boolean hasRecord = caller.credential().getMethod().equals(Caller.MTLS_METHOD)
                && CERTIFICATE.exists(view, CERTIFICATE.ref(caller.credential().getId()));
        // A row for each workload of a fleet would tell nothing that its certificate does not.
        if (hasRecord && !AccessResolver.resolve(view, caller).isPermanentAdministrator(nowMs)) {
            return false;
        }
        CallerRow row = find(view, caller.principal());
        return row == null
                || nowMs - row.getSeenAtMs() >= REFRESH_MS
                || !describe(row.getCredential()).equals(describe(caller.credential()))
                || AccessResolver.resolve(view, callerOf(row)).checkCredential(nowMs) != null;
    }

    private static Credential describe(Credential credential) {
        return credential.toBuilder()
                .clearId()
                .clearIssuedAtMs()
                .clearExpiresAtMs()
                .build();
    }

    /** Returns the caller of the row. A JWT does not expire here, because its holder can get the next one. */
    static Caller callerOf(CallerRow row) {
        Credential credential = row.getCredential();
        return new Caller(
                row.getPrincipal(),
                credential.getMethod().equals(Caller.JWT_METHOD)
                        ? credential.toBuilder().clearExpiresAtMs().build()
                        : credential);
    }

    static @Nullable CallerRow find(StoreView view, String principal) {
        byte[] row = view.get(Tables.META, key(PREFIX + principal));
        return row == null ? null : Bytes.parse(CallerRow.parser(), row);
    }

    static void forEach(StoreView view, Consumer<CallerRow> consumer) {
        try (Cursor rows = view.scan(Tables.META, key(PREFIX), Keys.prefixEnd(key(PREFIX)))) {
            while (rows.next()) {
                consumer.accept(Bytes.parse(CallerRow.parser(), rows.value()));
            }
        }
    }

    /** Returns the other principal whose display name this is, with or without its issuer's prefix; or null. */
    static @Nullable String ownerOfDisplayName(StoreView view, String name) {
        if (find(view, name) != null) {
            return null;
        }
        int colon = name.indexOf(':');
        byte[] prefix = nameKey(name.substring(colon + 1), name.substring(0, colon + 1));
        try (Cursor rows = view.scan(Tables.META, prefix, Keys.prefixEnd(prefix))) {
            return rows.next() ? Bytes.parse(CallerRow.parser(), rows.value()).getPrincipal() : null;
        }
    }

    private static void put(CommandContext context, CallerRow seen) {
        List<CallerRow> obsolete = new ArrayList<>();
        try (Cursor rows =
                context.view().scan(Tables.META, key(PREFIX + seen.getPrincipal()), Keys.prefixEnd(key(PREFIX)))) {
            for (int i = 0; i <= SWEEP_MAX && rows.next(); i++) {
                CallerRow row = Bytes.parse(CallerRow.parser(), rows.value());
                if (row.getPrincipal().equals(seen.getPrincipal()) || row.getSeenAtMs() < context.timeMs() - KEPT_MS) {
                    obsolete.add(row);
                }
            }
        }
        for (CallerRow row : obsolete) {
            context.deleteMeta(key(PREFIX + row.getPrincipal()));
            context.deleteMeta(nameKey(row.getCredential().getDisplayName(), row.getPrincipal()));
        }
        context.putMeta(
                key(PREFIX + seen.getPrincipal()),
                seen.toBuilder().setSeenAtMs(context.timeMs()).build());
        if (!seen.getCredential().getDisplayName().isEmpty()) {
            context.putMeta(
                    nameKey(seen.getCredential().getDisplayName(), seen.getPrincipal()),
                    CallerRow.newBuilder().setPrincipal(seen.getPrincipal()).build());
        }
    }

    /** No name contains a line feed. */
    private static byte[] nameKey(String displayName, String principal) {
        return key(NAME_PREFIX + displayName + "\n" + principal);
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
