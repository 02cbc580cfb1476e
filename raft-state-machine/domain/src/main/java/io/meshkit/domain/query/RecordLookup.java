package io.meshkit.domain.query;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.kernel.RecordKind;
import io.meshkit.domain.kernel.RecordRef;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.validation.Errors;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The shared implementation of the Get RPCs: it looks up one record and returns it with its etag, or NOT_FOUND. The
 * {@link Check} parameter holds the result of validating the request.
 */
public final class RecordLookup {
    private RecordLookup() {}

    /**
     * Returns the handler of an RPC that gets a record by its id.
     *
     * @param field the name of the request's field that contains the id
     */
    public static <Q extends Message> QueryHandler<Q> byId(
            RecordKind<?> kind, Q request, String field, Message response) {
        FieldDescriptor idField = request.getDescriptorForType().findFieldByName(field);
        return new QueryHandler<>(request, (view, message, check) -> {
            String id = (String) message.getField(idField);
            return respond(view, check.id(field, id), () -> kind.ref(id), response);
        });
    }

    /**
     * Returns the record as it is stored, with its etag, or NOT_FOUND; reads nothing if the request is malformed.
     *
     * @param response the RPC's empty response, with the field {@code etag} and one named after the record's kind
     */
    public static <T extends Message> QueryResult respond(
            StoreView view, Check check, Supplier<RecordRef<T>> refSupplier, Message response) {
        if (!check.isClean()) {
            return invalidRequest(check);
        }
        RecordRef<T> ref = refSupplier.get();
        byte[] row = view.get(Tables.RECORDS, ref.key());
        if (row == null) {
            return notFound(ref);
        }
        Descriptor responseType = response.getDescriptorForType();
        // The record is passed on in its stored encoding, without parsing, as the response field named after its kind.
        EncodedRows record = new EncodedRows(
                responseType.findFieldByName(ref.kind().name()),
                List.of(new EncodedRows.Row(ref.key(), row, ref.kind().extraFields(view, ref.key()))));
        return new QueryResult.Answered(
                response.toBuilder()
                        .setField(responseType.findFieldByName("etag"), Etags.etagOf(record.modRevision()))
                        .build(),
                record);
    }

    /** Returns a response made from the record, or NOT_FOUND; reads nothing if the request is malformed. */
    public static <T extends Message> QueryResult respond(
            StoreView view, Check check, Supplier<RecordRef<T>> refSupplier, Function<T, Message> response) {
        if (!check.isClean()) {
            return invalidRequest(check);
        }
        RecordRef<T> ref = refSupplier.get();
        T record = ref.kind().get(view, ref);
        return record == null ? notFound(ref) : new QueryResult.Answered(response.apply(record));
    }

    private static QueryResult notFound(RecordRef<?> ref) {
        return new QueryResult.Refused(Errors.notFound(ref.kind().name(), ref.name()));
    }

    /** Reads the record that an index row refers to; throws {@link StorageException} if it is missing. */
    public static <T extends Message> T readIndexedRecord(StoreView view, RecordRef<T> ref) {
        return Bytes.parse(ref.kind().parser(), readIndexedRow(view, ref));
    }

    /** Reads the encoded record that an index row refers to; throws {@link StorageException} if it is missing. */
    public static byte[] readIndexedRow(StoreView view, RecordRef<?> ref) {
        byte[] row = view.get(Tables.RECORDS, ref.key());
        if (row == null) {
            throw new StorageException("the store is inconsistent: an index refers to the missing "
                    + ref.kind().name() + " " + ref.name() + ", row " + Arrays.toString(ref.key()) + " of "
                    + Tables.RECORDS.name());
        }
        return row;
    }

    public static QueryResult invalidRequest(Check check) {
        return new QueryResult.Refused(check.error().orElseThrow());
    }
}
