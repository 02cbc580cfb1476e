package io.meshkit.domain.usage;

import io.meshkit.v1.RecordChange;
import org.jspecify.annotations.Nullable;

/** The change of one record, with its rows in the store. A row is null if the record did not exist, or was removed. */
public interface StoredChange {
    RecordChange change();

    byte @Nullable [] before();

    byte @Nullable [] after();
}
