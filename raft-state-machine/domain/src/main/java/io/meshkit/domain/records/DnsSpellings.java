package io.meshkit.domain.records;

import com.google.protobuf.StringValue;
import io.meshkit.api.ServiceRules;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.storage.StoreView;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores which spelling has a DNS name, among names that differ only in case.
 *
 * <p>The winning spelling is stored in a row of the meta table, but only if it has capitals: without a row, the
 * lower-case name wins. A row is ignored unless its record or role exists, because restoring a backup can remove them
 * and leave the row.
 *
 * @param prefix the key prefix of the rows
 */
public record DnsSpellings(String prefix) {
    /**
     * The feature level (quorum-wide version) from which these rows exist, and from which a service record's name need
     * only be a valid record id.
     */
    public static final int LEVEL = 4;

    public static boolean needsRow(CommandContext context, String name) {
        return context.featureLevel() >= LEVEL
                && !name.equals(ServiceRules.dnsName(name))
                && ServiceRules.fitsDns(name);
    }

    /** Returns the existing spelling that has the DNS name, or null if there is none. */
    public @Nullable String find(StoreView view, String name, Predicate<String> exists) {
        String storedName = stored(view, name);
        if (storedName != null && exists.test(storedName)) {
            return storedName;
        }
        String lowerCase = ServiceRules.dnsName(name);
        return exists.test(lowerCase) ? lowerCase : null;
    }

    public @Nullable String stored(StoreView view, String name) {
        byte[] row = view.get(Tables.META, key(name));
        return row == null ? null : Bytes.parse(StringValue.parser(), row).getValue();
    }

    public byte[] key(String name) {
        return (prefix + ServiceRules.dnsName(name)).getBytes(StandardCharsets.UTF_8);
    }
}
