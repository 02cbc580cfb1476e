package io.meshkit.domain.access;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.RowKeys;
import java.util.Map;

/**
 * The properties of a record, such as its namespace and labels, that authorization compares with a role binding that is
 * restricted to certain records. A property that the record does not have is empty.
 *
 * @param config the name of a config document
 * @param peerRole the service name of a peer (a service instance)
 * @param lock the name of a lock, which is stored as a leadership record
 */
public record Target(
        String namespace, String cluster, String config, String peerRole, String lock, Map<String, String> labels) {
    /** Creates the target of a record that is not a lock. */
    public Target(String namespace, String cluster, String config, String peerRole, Map<String, String> labels) {
        this(namespace, cluster, config, peerRole, "", labels);
    }

    static <T extends Message> Target of(RecordRef<T> ref, T record) {
        RecordKind<T> kind = ref.kind();
        return new Target(
                kind.namespace(ref.name()),
                kind.cluster(record),
                configName(ref),
                kind.peerRole(record),
                lockName(ref),
                kind.meta(record).getLabelsMap());
    }

    public static String lockName(RecordRef<?> ref) {
        return ref.kind().tag() == RowKeys.LEADERSHIP ? ref.name() : "";
    }

    static String configName(RecordRef<?> ref) {
        return ref.kind().tag() == RowKeys.CONFIG ? ref.name() : "";
    }
}
