package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.v1.ErrorDetail;

/** An RPC's decision about its record. */
public sealed interface Decision<T extends Message> {
    /**
     * Stores the record. Only the labels and annotations of its header are used; if nothing differs from the current
     * record, nothing changes.
     *
     * @param failoverEpoch the mesh's new failover epoch; 0 leaves it unchanged
     */
    record Put<T extends Message>(T record, long failoverEpoch) implements Decision<T> {}

    /** Removes the record. */
    record Remove<T extends Message>() implements Decision<T> {}

    record Refuse<T extends Message>(ErrorDetail error) implements Decision<T> {}

    static <T extends Message> Decision<T> put(T record) {
        return new Put<>(record, 0);
    }

    static <T extends Message> Decision<T> remove() {
        return new Remove<>();
    }

    static <T extends Message> Decision<T> refuse(ErrorDetail error) {
        return new Refuse<>(error);
    }
}
