package io.meshkit.domain.config;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.meshkit.api.ConfigReleases;
import io.meshkit.domain.rows.Bytes;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rows.WireField;
import io.meshkit.v1.Approval;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.DedupeRow;
import io.meshkit.v1.RegistryRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Removes purged content from the messages that can hold a copy of a document.
 *
 * @param isPurged tests one version of the document
 */
record PurgedContent(String name, Predicate<ConfigDocument> isPurged) {
    private static final List<String> WRITING_RPCS = List.of("PutConfig", "PatchConfig", "ReleaseConfig", "Transact");

    /** Returns true if the approval's mutation has content for the document. Quotes in that content are escaped. */
    static boolean writesDocument(Approval approval, String name) {
        String mutation = approval.getMutation();
        boolean hasDefaultName = name.equals(ConfigKind.DEFAULT_NAME)
                && (approval.getVerb().equals("PatchConfig") || mutation.contains("patch_config {"));
        return WRITING_RPCS.contains(approval.getVerb())
                && (hasDefaultName || mutation.contains("name: \"" + name + "\""));
    }

    /** A request that was rejected never became a version, so all requests for the document lose their content. */
    RegistryRecord removeFrom(RegistryRecord record) {
        if (writesDocument(record.getApproval(), name)) {
            return record.toBuilder()
                    .setApproval(
                            record.getApproval().toBuilder().clearMutation().clearMutationSha256())
                    .build();
        }
        return record.getConfig().getName().equals(name)
                ? record.toBuilder().setConfig(removeFrom(record.getConfig())).build()
                : record;
    }

    ConfigDocument removeFrom(ConfigDocument record) {
        List<Integer> fields = new ArrayList<>();
        if (isPurged.test(EncodedDocuments.currentVersion(record))) {
            fields.addAll(List.of(ConfigDocument.DOCUMENT_FIELD_NUMBER, ConfigDocument.TEXT_FIELD_NUMBER));
        }
        if (ConfigReleases.isRunning(EncodedDocuments.releaseOf(record))
                && isPurged.test(EncodedDocuments.candidateVersion(record))) {
            fields.addAll(List.of(
                    ConfigDocument.CANDIDATE_DOCUMENT_FIELD_NUMBER, ConfigDocument.CANDIDATE_TEXT_FIELD_NUMBER));
        }
        return EncodedDocuments.readConfig(
                ByteString.copyFrom(WireField.split(ByteString.copyFrom(Bytes.of(record))).stream()
                                .filter(field -> !fields.contains(field.number()))
                                .map(WireField::encoded)
                                .toList())
                        .toByteArray());
    }

    /**
     * Empties every version of the document, and every approval for it, in a response that is stored for retries. The row
     * does not say which RPC it belongs to, so they are recognized by their bytes.
     */
    DedupeRow removeFrom(DedupeRow row) {
        ByteString response = row.getOutcome().getResponse();
        if (!response.toString(StandardCharsets.ISO_8859_1).contains(name)) {
            return row;
        }
        List<ByteString> fields = WireField.split(response).stream()
                .map(field -> field.content() != null && holdsContent(field.content())
                        ? WireField.encode(field.number(), ByteString.EMPTY)
                        : field.encoded())
                .toList();
        return row.toBuilder()
                .setOutcome(row.getOutcome().toBuilder().setResponse(ByteString.copyFrom(fields)))
                .build();
    }

    private boolean holdsContent(ByteString field) {
        return isDocument(parse(ConfigDocument.parser(), field))
                || isDocument(parse(RegistryRecord.parser(), field).map(RegistryRecord::getConfig))
                || parse(Approval.parser(), field)
                        .filter(approval -> writesDocument(approval, name))
                        .isPresent();
    }

    /** A record of another kind can have the same name, but has fields that a document lacks. */
    private boolean isDocument(Optional<ConfigDocument> parsed) {
        return parsed.filter(config -> config.getName().equals(name)
                        && EncodedDocuments.hasContent(config)
                        && config.getUnknownFields().asMap().isEmpty())
                .isPresent();
    }

    private static <M> Optional<M> parse(Parser<M> parser, ByteString bytes) {
        try {
            return Optional.of(parser.parseFrom(bytes));
        } catch (InvalidProtocolBufferException otherType) {
            return Optional.empty();
        }
    }
}
