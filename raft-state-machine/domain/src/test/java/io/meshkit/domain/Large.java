package io.meshkit.domain;

import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RaiseFeatureLevelRequest;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import java.util.Collections;

/** Requests that make and name large records. */
public final class Large {
    private Large() {}

    /** A document with one string of that many bytes. */
    public static PutConfigRequest text(String name, int bytes, char filler) {
        return put(
                name, Value.newBuilder().setStringValue(String.valueOf(filler).repeat(bytes)));
    }

    /** A document with a list of that many empty objects. */
    public static PutConfigRequest dense(String name, int objects) {
        Value empty =
                Value.newBuilder().setStructValue(Struct.getDefaultInstance()).build();
        return put(
                name,
                Value.newBuilder()
                        .setListValue(ListValue.newBuilder().addAllValues(Collections.nCopies(objects, empty))));
    }

    private static PutConfigRequest put(String name, Value.Builder value) {
        return PutConfigRequest.newBuilder()
                .setName(name)
                .setDocument(Struct.newBuilder().putFields("v", value.build()))
                .build();
    }

    public static PatchConfigRequest label(String name, int value) {
        return PatchConfigRequest.newBuilder()
                .setName(name)
                .putSetLabels("n", "v" + value)
                .build();
    }

    public static TransactRequest emptyPatches(String name, int operations) {
        TransactionOperation patch = TransactionOperation.newBuilder()
                .setPatchConfig(Make.patch(name, "{}"))
                .build();
        return TransactRequest.newBuilder()
                .addAllOperations(Collections.nCopies(operations, patch))
                .build();
    }

    /** A header with the most annotations, of 260 KB. */
    public static RecordMeta meta() {
        RecordMeta.Builder meta = RecordMeta.newBuilder();
        for (int i = 0; i < DomainLimits.ANNOTATIONS_MAX; i++) {
            meta.putAnnotations("a" + i, "x".repeat(DomainLimits.ANNOTATION_BYTES_MAX));
        }
        return meta.build();
    }

    public static Registry atLevel(int level, Registry registry) {
        registry.apply(Commands.wrapAsSystem(
                RaiseFeatureLevelRequest.newBuilder().setLevel(level).build(), "meshkit:upkeep"));
        return registry;
    }
}
