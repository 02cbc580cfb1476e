package io.omnirelay.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.meshkit.v1.BackupPart;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class BackupPartsTest {
    @Test
    void next_historyWithTheDeepestDocumentOfAnEarlierRelease_isRead() throws Exception {
        Struct document = Structs.of("a", Values.of(1));
        for (int level = 2; level <= 32; level++) {
            document = Structs.of("a", Values.of(document));
        }
        BackupPart.Builder part = BackupPart.newBuilder();
        part.getHistoryBuilder()
                .addEntriesBuilder()
                .addChangesBuilder()
                .getAfterBuilder()
                .getConfigBuilder()
                .setDocument(document);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        part.build().writeDelimitedTo(file);

        assertThat(BackupParts.next(new ByteArrayInputStream(file.toByteArray())))
                .isEqualTo(part.build());
    }

    @Test
    void next_partOfTwoGibibytes_isRefusedBeforeItIsRead() {
        byte[] length = {-1, -1, -1, -1, 7};

        assertThatThrownBy(() -> BackupParts.next(new ByteArrayInputStream(length)))
                .hasMessageContaining("a part has 2147483647 bytes");
    }
}
