package io.meshkit.domain.config;

import static io.meshkit.domain.config.ConfigKind.CONFIG;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.meshkit.api.Canary;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.kernel.CommandHandler;
import io.meshkit.domain.kernel.Decision;
import io.meshkit.domain.kernel.RecordHandler;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.WriteCanaryRequest;
import org.jspecify.annotations.Nullable;

/**
 * Handles WriteCanary, an internal command with which the registry tests its own write path. It stores the current
 * revision in a reserved config document, the canary, so that every write changes something.
 */
public final class CanaryHandler {
    private CanaryHandler() {}

    public static CommandHandler<WriteCanaryRequest> create() {
        return RecordHandler.creating(
                CONFIG,
                WriteCanaryRequest.getDefaultInstance(),
                ConfigMutationResponse.getDefaultInstance(),
                request -> CONFIG.ref(Canary.NAME),
                (request, check) -> {},
                CanaryHandler::writeRevision);
    }

    private static Decision<ConfigDocument> writeRevision(
            CommandContext context, WriteCanaryRequest request, @Nullable ConfigDocument current) {
        Value revision = Value.newBuilder()
                .setStringValue(Long.toString(context.modRevision()))
                .build();
        return Decision.put(ConfigDocument.newBuilder()
                .setName(Canary.NAME)
                .setDocument(Struct.newBuilder().putFields("revision", revision))
                .build());
    }
}
