package io.meshkit.domain.kernel;

import com.google.protobuf.Message;
import io.meshkit.v1.ErrorDetail;

/**
 * What the handler of a single-record mutation decides to do: store the record, remove it, or reject the request.
 * {@link RecordHandler} carries out the decision.
 */
public sealed interface Decision<T extends Message> {
    /**
     * Stores the record. Of its metadata, only the labels and annotations are used. If it equals the current record,
     * this is a no-op.
     *
     * @param failoverEpoch the new value of the counter of cluster promotions; 0 leaves it unchanged
     */
    record Put<T extends Message>(T record, long failoverEpoch) implements Decision<T> {}

    record Remove<T extends Message>() implements Decision<T> {}

    record Refuse<T extends Message>(ErrorDetail error) implements Decision<T> {}

    static <T extends Message> Decision<T> put(T record) {
        return new Put<>(record, 0);
    }

    static <T extends Message> Decision<T> putWithFailoverEpoch(T record, long failoverEpoch) {
        return new Put<>(record, failoverEpoch);
    }

    static <T extends Message> Decision<T> remove() {
        return new Remove<>();
    }

    static <T extends Message> Decision<T> refuse(ErrorDetail error) {
        return new Refuse<>(error);
    }
}
