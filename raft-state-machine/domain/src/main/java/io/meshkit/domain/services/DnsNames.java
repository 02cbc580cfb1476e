package io.meshkit.domain.services;

import static io.meshkit.domain.services.ServiceKind.SERVICE;

import com.google.protobuf.StringValue;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.peers.RoleDnsNames;
import io.meshkit.domain.records.DnsSpellings;
import io.meshkit.storage.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * Resolves conflicts between service names that differ only in case, which DNS cannot distinguish. A service is defined
 * either by a service record or implicitly by a peer role. A record takes precedence; among roles, the first to have a
 * peer keeps the name until its last peer is removed.
 */
public final class DnsNames {
    private static final DnsSpellings RECORDS = new DnsSpellings("dns-record/");

    private DnsNames() {}

    /** Returns the exact name of the service that DNS resolves this name to, or null if there is none. */
    public static @Nullable String resolve(StoreView view, String name) {
        if (!ServiceRules.fitsDns(name)) {
            return null;
        }
        String record = resolveRecord(view, name);
        return record == null ? RoleDnsNames.resolve(view, name) : record;
    }

    /** Returns the exact name of the service record that matches the name, ignoring case; null if there is none. */
    public static @Nullable String resolveRecord(StoreView view, String name) {
        return RECORDS.find(view, name, spelling -> SERVICE.exists(view, SERVICE.ref(spelling)));
    }

    static void recordChanged(CommandContext context, String name, boolean exists) {
        if (DnsSpellings.needsRow(context, name)) {
            context.putMeta(RECORDS.key(name), exists ? StringValue.of(name) : null);
        }
    }
}
