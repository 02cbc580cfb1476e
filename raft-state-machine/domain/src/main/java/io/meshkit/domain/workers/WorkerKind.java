package io.meshkit.domain.workers;

import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.records.HandlerTable;
import io.meshkit.domain.records.NamespacedKind;
import io.meshkit.domain.records.OnRestore;
import io.meshkit.domain.rows.RowKeys;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.domain.validation.Times;
import io.meshkit.storage.KeyWriter;
import io.meshkit.v1.LeaseRow;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.Worker;
import org.jspecify.annotations.Nullable;

/**
 * Defines how workers are stored, keyed by namespace and node id. A worker is a process of a peer (a service instance,
 * identified by its node id) that works on the shards of one namespace. Its record and its lease row are created and
 * removed together.
 */
public final class WorkerKind extends NamespacedKind<Worker> {
    public static final WorkerKind WORKER = new WorkerKind();

    private WorkerKind() {
        super(
                RegistryRecord.RecordCase.WORKER,
                Worker.getDefaultInstance(),
                Worker::getNamespace,
                Worker::getNodeId,
                Worker::getMeta,
                (worker, meta) -> worker.toBuilder().setMeta(meta).build(),
                RegistryRecord.Builder::setWorker,
                OnRestore.CLEAR);
    }

    @Override
    public void register(HandlerTable handlers) {
        handlers.addMutations(WorkerHandlers.all());
        handlers.addQueries(WorkerQueries.all());
    }

    /** Returns the key prefix of the rows of a namespace's workers. */
    public static byte[] namespacePrefix(String namespace) {
        return new KeyWriter().tag(RowKeys.WORKER).text(namespace).toBytes();
    }

    @Override
    public void onChange(
            CommandContext context, RecordRef<Worker> ref, @Nullable Worker before, @Nullable Worker after) {
        if (before != null
                && after != null
                && before.getLease().getId() == after.getLease().getId()) {
            return;
        }
        if (before != null) {
            context.endLease(before.getLease().getId());
        }
        if (after != null) {
            context.putLease(LeaseRow.newBuilder()
                    .setId(after.getLease().getId())
                    .setKind(name())
                    .setName(ref.name())
                    .setTtlMs(Times.ms(after.getLease().getTtl()))
                    .setGeneration(1)
                    .build());
        }
    }

    @Override
    public long countMax(DomainLimits limits) {
        return limits.leasesMax();
    }
}
