package io.meshkit.domain.records;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.kernel.ReplicatedScope;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RegistryRecord.RecordCase;
import io.meshkit.v1.ReplicationScope;
import java.util.function.BiFunction;
import java.util.function.Function;

/** A kind whose records are named {@code namespace/id}, and are replicated together with the namespace's shards. */
public abstract class NamespacedKind<T extends Message> extends AbstractRecordKind<T> {
    private final Function<T, String> namespaceOf;
    private final Function<T, String> idOf;

    protected NamespacedKind(
            RecordCase field,
            T prototype,
            Function<T, String> namespaceOf,
            Function<T, String> idOf,
            Function<T, RecordMeta> meta,
            BiFunction<T, RecordMeta, T> withMeta,
            BiFunction<RegistryRecord.Builder, T, RegistryRecord.Builder> wrap,
            OnRestore onRestore) {
        super(
                field,
                prototype,
                record -> namespaceOf.apply(record) + "/" + idOf.apply(record),
                meta,
                withMeta,
                wrap,
                onRestore);
        this.namespaceOf = namespaceOf;
        this.idOf = idOf;
    }

    public final RecordRef<T> ref(String namespace, String id) {
        return new RecordRef<>(
                this,
                namespace + "/" + id,
                new KeyWriter().tag(tag()).text(namespace).text(id).toBytes());
    }

    @Override
    public final RecordRef<T> refOf(T record) {
        return ref(namespaceOf.apply(record), idOf.apply(record));
    }

    @Override
    public final boolean hasNamespace() {
        return true;
    }

    @Override
    public final String namespace(String name) {
        return name.substring(0, Math.max(0, name.indexOf('/')));
    }

    @Override
    public final boolean isReplicated(ReplicationScope scope, String name) {
        return ReplicatedScope.coversShards(scope, namespace(name));
    }
}
