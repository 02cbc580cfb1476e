package io.meshkit.domain.config;

import com.google.protobuf.Message;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.TransactRequest;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the requests that have purged content, whatever the state machine would answer to them. */
public final class PurgedWrites {
    /** @param content returns the versions that the write would store */
    private record Write(String name, Function<StoreView, List<ConfigDocument>> content) {
        static Write of(ConfigDocument record) {
            return new Write(record.getName(), _ -> ConfigKind.versionsOf(record));
        }
    }

    private PurgedWrites() {}

    /** Returns false if the request writes no document, so that the store need not be read. */
    public static boolean writesDocuments(Message request) {
        return writesIn(request).findAny().isPresent();
    }

    /** Content that an administrator has stored again does not count, as long as it is current. */
    public static boolean hasPurgedContent(StoreView view, Message request) {
        return writesIn(request)
                .filter(write -> PurgedHashes.exist(view, write.name()))
                .flatMap(write -> write.content().apply(view).stream())
                .anyMatch(version -> PurgedHashes.find(view, version) != null
                        && !ConfigKind.hasContentOf(ConfigKind.find(view, version.getName()), version));
    }

    private static Stream<Write> writesIn(Message request) {
        return switch (request) {
            case PutConfigRequest put
            when put.hasText() || put.hasDocument() -> {
                ConfigDocument.Builder version = ConfigDocument.newBuilder().setName(put.getName());
                yield Stream.of(Write.of(
                        (put.hasText() ? version.setText(put.getText()) : version.setDocument(put.getDocument()))
                                .build()));
            }
            case ReleaseConfigRequest release -> {
                ConfigDocument.Builder version = ConfigDocument.newBuilder().setName(release.getName());
                yield Stream.of(Write.of((release.hasText()
                                ? version.setText(release.getText())
                                : version.setDocument(release.getDocument()))
                        .build()));
            }
            case PatchConfigRequest patch -> {
                String name = ConfigKind.CONFIG.refOrDefault(patch.getName()).name();
                yield Stream.of(new Write(
                        name,
                        view -> List.of(
                                patched(ConfigKind.find(view, name), name, patch), patched(null, name, patch))));
            }
            case TransactRequest transaction ->
                transaction.getOperationsList().stream()
                        .filter(operation -> operation.hasPutConfig() || operation.hasPatchConfig())
                        .flatMap(operation -> writesIn(
                                operation.hasPutConfig() ? operation.getPutConfig() : operation.getPatchConfig()));
            case RestoreRequest restore ->
                restore.getPart().getRecordsList().stream()
                        .filter(RegistryRecord::hasConfig)
                        .map(record -> Write.of(record.getConfig()));
            default -> Stream.empty();
        };
    }

    private static ConfigDocument patched(@Nullable ConfigDocument record, String name, PatchConfigRequest request) {
        ConfigDocument current =
                record == null ? ConfigDocument.getDefaultInstance() : EncodedDocuments.toParsedForm(record);
        return ConfigDocument.newBuilder()
                .setName(name)
                .setDocument(MergePatch.apply(current.getDocument(), request.getPatch()))
                .build();
    }
}
