package io.meshkit.domain.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.Value;
import com.google.protobuf.WireFormat;
import io.meshkit.api.ConfigReleases;
import io.meshkit.storage.StorageException;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigRelease;
import io.meshkit.v1.ConfigVersionRow;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.RegistryRecord;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads config records and audit entries while leaving the JSON documents in them serialized. A parsed document can
 * take 50 times the memory of its bytes, and only a patch needs its content.
 *
 * <p>In the resulting <i>encoded form</i> of a record, the document and the fields after it are kept as bytes among the protobuf unknown fields.
 * Such a record serializes exactly like the parsed one, but {@code getDocument} does not return its content, and it
 * cannot be printed as JSON. The class also counts a document's JSON values without parsing it, for cost limits.
 */
public final class EncodedDocuments {
    /** The number of bytes that one JSON value counts as in cost limits. */
    public static final int VALUE_BYTES = 16;

    private static final int DOCUMENT_FIELD = ConfigDocument.DOCUMENT_FIELD_NUMBER;
    private static final int CANDIDATE_FIELD = ConfigDocument.CANDIDATE_DOCUMENT_FIELD_NUMBER;
    private static final int CONFIG_FIELD = RegistryRecord.CONFIG_FIELD_NUMBER;
    private static final ByteString CONFIG_KIND = ByteString.copyFromUtf8("config");

    private EncodedDocuments() {}

    /** Reads a config record from its row, leaving its document serialized. */
    public static ConfigDocument readConfig(byte[] row) {
        return readConfig(UnsafeByteOperations.unsafeWrap(row));
    }

    private static ConfigDocument readConfig(ByteString row) {
        List<WireField> fields = WireField.split(row);
        // Protobuf writes unknown fields last, so all fields from the document on must stay serialized, or none.
        boolean staysEncoded = fields.stream().anyMatch(field -> field.number() == DOCUMENT_FIELD)
                && fields.stream().noneMatch(field -> field.number() == ConfigDocument.TEXT_FIELD_NUMBER);
        ConfigDocument.Builder config = ConfigDocument.newBuilder();
        for (WireField field : fields) {
            if (staysEncoded && field.number() >= DOCUMENT_FIELD && field.content() != null) {
                addEncoded(
                        config,
                        field.number(),
                        UnsafeByteOperations.unsafeWrap(field.content().toByteArray()));
            } else {
                field.mergeInto(config);
            }
        }
        return config.build();
    }

    /** Converts a parsed config record to the encoded form. */
    public static ConfigDocument toEncodedForm(ConfigDocument config) {
        return config.hasDocument() ? readConfig(Bytes.of(config)) : config;
    }

    private static void addEncoded(ConfigDocument.Builder config, int number, ByteString content) {
        config.mergeUnknownFields(UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(content)
                                .build())
                .build());
    }

    private static List<ByteString> encoded(ConfigDocument config, int number) {
        return config.getUnknownFields().getField(number).getLengthDelimitedList();
    }

    /** Returns the record's release, which has no state if there is none. The record may be in either form. */
    public static ConfigRelease releaseOf(ConfigDocument config) {
        return encoded(config, ConfigDocument.RELEASE_FIELD_NUMBER).stream()
                .map(release -> Bytes.parse(ConfigRelease.parser(), release.toByteArray()))
                .findFirst()
                .orElse(config.getRelease());
    }

    /** Like {@link ConfigReleases#current}, for a record in either form. */
    public static ConfigDocument currentVersion(ConfigDocument config) {
        return version(config, ConfigReleases::current, DOCUMENT_FIELD);
    }

    /** Like {@link ConfigReleases#candidate}, for a record in either form. */
    public static ConfigDocument candidateVersion(ConfigDocument config) {
        return version(config, ConfigReleases::candidate, CANDIDATE_FIELD);
    }

    private static ConfigDocument version(ConfigDocument config, UnaryOperator<ConfigDocument> select, int field) {
        ConfigRelease release = releaseOf(config);
        if (!release.hasCurrent()) {
            return config;
        }
        ConfigDocument.Builder version = select
                .apply(config.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .setRelease(release)
                        .build())
                .toBuilder();
        encoded(config, field).forEach(document -> addEncoded(version, DOCUMENT_FIELD, document));
        return version.build();
    }

    /** Returns false for a version whose content was purged. */
    public static boolean hasContent(ConfigDocument version) {
        return version.hasText()
                || version.hasDocument()
                || !encoded(version, DOCUMENT_FIELD).isEmpty();
    }

    /** Returns the bytes of a version's text or JSON object, which are the same in both forms. */
    public static ByteString contentOf(ConfigDocument version) {
        if (version.hasText()) {
            return version.getText().getContentBytes();
        }
        return version.hasDocument()
                ? UnsafeByteOperations.unsafeWrap(Bytes.of(version.getDocument()))
                : ByteString.copyFrom(encoded(version, DOCUMENT_FIELD));
    }

    /** Returns a copy of the message in which all documents are parsed. */
    @SuppressWarnings("unchecked") // A message's parser makes messages of its own type.
    public static <M extends Message> M toParsedForm(M message) {
        return (M) Bytes.parse(message.getParserForType(), message.toByteArray());
    }

    /**
     * Reads an audit entry from an uncompressed row of the journal (the change history), with its config records in
     * encoded form.
     */
    public static AuditEntry readAuditEntry(byte[] row) {
        List<WireField> fields = WireField.split(UnsafeByteOperations.unsafeWrap(row));
        if (fields.stream().noneMatch(EncodedDocuments::isConfigChange)) {
            return Bytes.parse(AuditEntry.parser(), row);
        }
        AuditEntry.Builder entry = AuditEntry.newBuilder();
        for (WireField field : fields) {
            if (isConfigChange(field)) {
                entry.addChanges(readChange(Objects.requireNonNull(field.content())));
            } else {
                field.mergeInto(entry);
            }
        }
        return entry.build();
    }

    /**
     * Returns true if the field is a change of a config record. A change's first field is its record kind, whose text
     * starts after two bytes, one each for the protobuf tag and length.
     */
    private static boolean isConfigChange(WireField field) {
        ByteString change = field.contentOf(AuditEntry.CHANGES_FIELD_NUMBER);
        return change != null && change.size() > 2 && change.substring(2).startsWith(CONFIG_KIND);
    }

    private static RecordChange readChange(ByteString encoded) {
        RecordChange.Builder change = RecordChange.newBuilder();
        for (WireField field : WireField.split(encoded)) {
            ByteString before = field.contentOf(RecordChange.BEFORE_FIELD_NUMBER);
            ByteString after = field.contentOf(RecordChange.AFTER_FIELD_NUMBER);
            if (before != null) {
                change.setBefore(readRecord(before));
            } else if (after != null) {
                change.setAfter(readRecord(after));
            } else {
                field.mergeInto(change);
            }
        }
        return change.build();
    }

    /** Reads a {@link RegistryRecord}. If it is a config record, its document stays serialized. */
    public static RegistryRecord readRecord(ByteString encoded) {
        RegistryRecord.Builder record = RegistryRecord.newBuilder();
        read(encoded, record, CONFIG_FIELD, record::setConfig);
        return record.build();
    }

    /** Reads an old version of a config record from the history table, leaving its document serialized. */
    public static ConfigVersionRow readConfigVersion(byte[] row) {
        ConfigVersionRow.Builder version = ConfigVersionRow.newBuilder();
        read(UnsafeByteOperations.unsafeWrap(row), version, ConfigVersionRow.CONFIG_FIELD_NUMBER, version::setConfig);
        return version.build();
    }

    private static void read(
            ByteString encoded, Message.Builder builder, int fieldNumber, Consumer<ConfigDocument> configSetter) {
        for (WireField field : WireField.split(encoded)) {
            ByteString config = field.contentOf(fieldNumber);
            if (config == null) {
                field.mergeInto(builder);
            } else {
                configSetter.accept(readConfig(config));
            }
        }
    }

    /** Returns the number of values in the documents of an entry that is in encoded form. */
    public static long countValues(AuditEntry entry) {
        long values = 0;
        for (RecordChange change : entry.getChangesList()) {
            values += countValues(change.getBefore().getConfig())
                    + countValues(change.getAfter().getConfig());
        }
        return values;
    }

    private static long countValues(ConfigDocument config) {
        return Stream.of(DOCUMENT_FIELD, CANDIDATE_FIELD)
                .flatMap(field -> encoded(config, field).stream())
                .mapToLong(document -> count(document.newCodedInput(), Part.STRUCT))
                .sum();
    }

    /** Counts the objects, arrays and scalars, at any depth, in the document of a config record's row. */
    public static long countValues(byte[] row) {
        return count(CodedInputStream.newInstance(row), Part.RECORD);
    }

    /** The nested protobuf messages of a document. A MEMBER is a map entry of a {@code Struct}. */
    private enum Part {
        RECORD,
        STRUCT,
        MEMBER,
        LIST,
        VALUE;

        /** Returns the nested part that the given field of this part holds, or null if it holds none. */
        @Nullable
        Part inField(int fieldNumber) {
            // In a protobuf map entry, field 2 is the value.
            return switch (this) {
                case RECORD -> fieldNumber == DOCUMENT_FIELD || fieldNumber == CANDIDATE_FIELD ? STRUCT : null;
                case STRUCT -> fieldNumber == Struct.FIELDS_FIELD_NUMBER ? MEMBER : null;
                case MEMBER -> fieldNumber == 2 ? VALUE : null;
                case LIST -> fieldNumber == ListValue.VALUES_FIELD_NUMBER ? VALUE : null;
                case VALUE ->
                    switch (fieldNumber) {
                        case Value.STRUCT_VALUE_FIELD_NUMBER -> STRUCT;
                        case Value.LIST_VALUE_FIELD_NUMBER -> LIST;
                        default -> null;
                    };
            };
        }
    }

    /** Counts values recursively. The depth is bounded, because protobuf parsed every document before storing it. */
    private static long count(CodedInputStream in, Part part) {
        long values = part == Part.VALUE ? 1 : 0;
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                Part nestedPart = part.inField(WireFormat.getTagFieldNumber(tag));
                if (nestedPart == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    in.skipField(tag);
                } else {
                    int limit = in.pushLimit(in.readRawVarint32());
                    values += count(in, nestedPart);
                    in.popLimit(limit);
                }
            }
        } catch (IOException e) {
            throw new StorageException("failed to parse a row of the store", e);
        }
        return values;
    }
}
