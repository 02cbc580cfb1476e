package io.meshkit.domain;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.Tables;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.storage.StoreView;
import io.meshkit.storage.WriteBatch;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.LogEntry;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of a later version that has reworded every message. {@link Registry} lets it apply the entries of
 * every test, and it must write the same rows, apart from the message and the hint of a stored rejection.
 */
final class RewordedMember {
    private static final ClassLoader LOADER = new RewordingClassLoader();

    private final Object machine;

    RewordedMember(DomainLimits limits) {
        try {
            Object rewordedLimits = copy(limits);
            machine = LOADER.loadClass(RegistryStateMachine.class.getName())
                    .getConstructor(rewordedLimits.getClass())
                    .newInstance(rewordedLimits);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Failed to create the reworded state machine.", e);
        }
    }

    /** @param view the state before the entry */
    void assertWritesTheSame(StoreView view, LogEntry entry, LogPosition position, WriteBatch expected) {
        WriteBatch actual;
        try {
            Object rewordedPosition = copy(position);
            Object applied = machine.getClass()
                    .getMethod("apply", StoreView.class, LogEntry.class, rewordedPosition.getClass())
                    .invoke(machine, view, entry, rewordedPosition);
            actual = (WriteBatch) applied.getClass().getMethod("batch").invoke(applied);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The reworded state machine failed.", e);
        }
        assertThat(describe(actual))
                .as("The wording of a text changes replicated state. Look for two spaces in a row. Store a code instead"
                        + " of that text, or restore its wording, or add a new text to stored-texts.txt.")
                .isEqualTo(describe(expected));
    }

    /** Copies a record of primitive values into its reworded class. */
    private static Object copy(Record original) throws ReflectiveOperationException {
        List<Object> values = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent component : original.getClass().getRecordComponents()) {
            types.add(component.getType());
            values.add(component.getAccessor().invoke(original));
        }
        return LOADER.loadClass(original.getClass().getName())
                .getConstructor(types.toArray(Class<?>[]::new))
                .newInstance(values.toArray());
    }

    private static List<String> describe(WriteBatch batch) {
        return batch.writes().stream()
                .map(write -> switch (write) {
                    case WriteBatch.Put put ->
                        "put " + put.table().name() + " " + text(put.key()) + " " + text(withoutRejectionTexts(put));
                    case WriteBatch.Delete delete -> "delete " + delete.table().name() + " " + text(delete.key());
                    case WriteBatch.DeleteRange range ->
                        "delete " + range.table().name() + " " + text(range.from()) + " to " + text(range.to());
                })
                .toList();
    }

    private static byte[] withoutRejectionTexts(WriteBatch.Put put) {
        if (!put.table().equals(Tables.DEDUPE)) {
            return put.value();
        }
        DedupeRow.Builder row = Bytes.parse(DedupeRow.parser(), put.value()).toBuilder();
        if (row.getOutcome().hasRejection()) {
            row.getOutcomeBuilder().getRejectionBuilder().clearMessage().clearHint();
        }
        return Bytes.of(row.build());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
