package io.meshkit.domain.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Timestamp;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreRow;
import io.meshkit.v1.ShardHistory;
import io.meshkit.v1.SharedCredentials;
import io.meshkit.v1.StateRow;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StoredTimesTest {
    private static final List<Descriptor> ROWS = StateRow.getDescriptor().getFile().getMessageTypes().stream()
            .filter(message -> message.getName().endsWith("Row"))
            .toList();

    @Test
    void everyStoredTime_isDeclared_andNothingElse() {
        Set<String> stored = new TreeSet<>();
        ROWS.forEach(row -> collect(row, stored));
        Stream.of(
                        RegistryRecord.getDescriptor(),
                        AuditEntry.getDescriptor(),
                        ShardHistory.getDescriptor(),
                        SharedCredentials.RevokedToken.getDescriptor())
                .forEach(message -> collect(message, stored));

        assertThat(StoredTimes.declared())
                .as("StoredTimes must say what a repair of the clock does to each stored time")
                .containsExactlyElementsOf(stored);
    }

    @Test
    void everyRowWithATimeThatMoves_isVisited() {
        Stream<Descriptor> ofState = Stream.of(StateRow.getDescriptor(), RestoreRow.getDescriptor());
        Stream<Descriptor> ofMeta = DeadlineCorrector.META_ROWS.stream()
                .map(rows -> rows.prototype().getDescriptorForType());

        assertThat(Stream.concat(ofState, ofMeta))
                .containsExactlyInAnyOrderElementsOf(
                        ROWS.stream().filter(StoredTimes::hasCorrectableTimes).toList());
    }

    private static void collect(Descriptor message, Set<String> times) {
        for (FieldDescriptor field : message.getFields()) {
            if (StoredTimes.kindOf(field) != null || isTime(field)) {
                times.add(field.getFullName());
            } else if (StoredTimes.mayHoldTimes(field)) {
                collect(field.getMessageType(), times);
            }
        }
    }

    private static boolean isTime(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? field.getMessageType().equals(Timestamp.getDescriptor())
                : field.getName().matches(".*_(ms|micros|nanos|seconds|at|until|time|deadline)");
    }
}
