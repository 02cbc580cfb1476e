package io.meshkit.server.api;

import com.google.protobuf.Message;
import io.meshkit.domain.kernel.Etags;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.AbortConfigReleaseRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.RestoreRequest;
import java.util.function.Function;

/** What a node does with a mutation that writes config documents, before it proposes it. */
final class DocumentWrites {
    private DocumentWrites() {}

    static Message withoutPreconditions(Message request) {
        return Requests.withOptions(request, Etags.withoutPreconditions(Requests.options(request)));
    }

    /**
     * Returns the request as a quorum understands it whose upgrade is not finalized, so that rollbacks, aborts, restores and
     * purges keep working meanwhile.
     *
     * @param dryRun returns the document that a request would store, or throws its error
     */
    static Message beforeFinalization(Message request, Function<Message, ConfigDocument> dryRun) {
        return switch (request) {
            case PutConfigRequest put
            when put.getFromRevision() > 0 -> {
                ConfigDocument result = dryRun.apply(put);
                PutConfigRequest.Builder plain = put.toBuilder()
                        .clearFromRevision()
                        .clearAllowWithdrawn()
                        .clearAllowPurged();
                if (put.getOptions().getIfNoneMatch().equals("*")) {
                    plain.putAllSetLabels(result.getMeta().getLabelsMap());
                }
                yield (result.hasText() ? plain.setText(result.getText()) : plain.setDocument(result.getDocument()))
                        .build();
            }
            case RestoreRequest restore
            when restore.hasPart() ->
                restore.toBuilder()
                        .setPart(
                                restore.getPart().toBuilder().clearAllowPurged().clearPurgedContent())
                        .build();
            case AbortConfigReleaseRequest abort
            when abort.getRevision() != 0 -> {
                var unused = dryRun.apply(abort);
                yield abort.toBuilder().clearRevision().build();
            }
            case PurgeConfigRequest purge -> purge.toBuilder().clearForce().build();
            default -> request;
        };
    }
}
