package io.meshkit.domain.rows;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.UnknownFieldSet;
import io.meshkit.domain.Make;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RecordMeta;
import io.meshkit.v1.RegistryRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The encoded form has the bytes of the parsed one, on which the hashes of all versions depend. */
class EncodedDocumentsTest {
    private static final Struct DOCUMENT =
            Make.patch("a", "{\"z\": [1, {}, [null]], \"a\": {\"b\": \"c\"}}").getPatch();

    static List<ConfigDocument> records() {
        ConfigDocument bare = ConfigDocument.newBuilder()
                .setName("a")
                .setMeta(RecordMeta.newBuilder().putLabels("z", "1").putLabels("a", "2"))
                .build();
        ConfigText text = ConfigText.newBuilder().setContent("text").build();
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        return List.of(
                bare,
                bare.toBuilder().setDocument(Struct.getDefaultInstance()).build(),
                bare.toBuilder().setDocument(DOCUMENT).build(),
                bare.toBuilder().setText(text).build(),
                bare.toBuilder().setDocument(DOCUMENT).setText(text).build(),
                bare.toBuilder().setDocument(DOCUMENT).setUnknownFields(unknown).build());
    }

    @ParameterizedTest
    @MethodSource("records")
    void everyRecord_keepsItsBytes(ConfigDocument config) {
        byte[] row = Bytes.of(config);
        RegistryRecord record = RegistryRecord.newBuilder().setConfig(config).build();
        byte[] entry = Bytes.of(AuditEntry.newBuilder()
                .setRevision(7)
                .addChanges(RecordChange.newBuilder()
                        .setKind("config")
                        .setName("a")
                        .setBefore(record)
                        .setAfter(record))
                .addChanges(RecordChange.newBuilder().setKind("peer").setName("p"))
                .setTerm(1)
                .build());

        ConfigDocument read = EncodedDocuments.readConfig(row);

        assertThat(read.hasDocument()).isEqualTo(config.hasDocument() && config.hasText());
        assertThat(read).isEqualTo(EncodedDocuments.toEncodedForm(config));
        assertThat(Bytes.of(read)).isEqualTo(row);
        assertThat(EncodedDocuments.toParsedForm(read)).isEqualTo(config);
        assertThat(EncodedDocuments.readAuditEntry(entry)
                        .getChanges(0)
                        .getAfter()
                        .getConfig())
                .isEqualTo(read);
        assertThat(Bytes.of(EncodedDocuments.readAuditEntry(entry))).isEqualTo(entry);
    }

    @Test
    void values_areCountedAtEveryDepth() {
        assertThat(EncodedDocuments.countValues(Bytes.of(
                        ConfigDocument.newBuilder().setDocument(DOCUMENT).build())))
                .isEqualTo(7);
    }
}
