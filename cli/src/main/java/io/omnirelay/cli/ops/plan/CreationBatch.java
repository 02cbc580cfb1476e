package io.omnirelay.cli.ops.plan;

import com.google.protobuf.Message;
import io.meshkit.domain.rpc.Requests;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.TransactRequest;
import io.meshkit.v1.TransactionOperation;
import io.meshkit.v1.UpsertShardRequest;
import io.omnirelay.cli.ops.plan.Change.Step;
import io.omnirelay.cli.ops.plan.ImportResult.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * Creations of peers or shards that are sent as one transaction, so that they share a call, a stored outcome and an
 * audit entry. Not thread-safe.
 */
final class CreationBatch {
    /** Larger batches gain little, and whoever reads the history of one record has to read its whole entry. */
    static final int SIZE = 32;

    /** Keeps a batch far below the limit on requests. */
    private static final int RECORD_BYTES_MAX = 4 << 10;

    private static final MutationOptions MUST_NOT_EXIST =
            MutationOptions.newBuilder().setIfNoneMatch("*").build();

    private final List<Step> steps = new ArrayList<>();
    private final TransactRequest.Builder transaction = TransactRequest.newBuilder();

    /** Adds the step, unless it has to be sent by itself. */
    void offer(Step step) {
        if (step.isFollowUp() || step.change().outcome() != Outcome.CREATED) {
            return;
        }
        Message request = step.requests().getFirst();
        MutationOptions options = Requests.options(request);
        MutationOptions shared =
                MutationOptions.newBuilder().setFileMode(options.getFileMode()).build();
        // An override is for one record, but the options of a transaction hold for all.
        boolean hasOverride = !options.toBuilder().clearFileMode().build().equals(MUST_NOT_EXIST);
        if (hasOverride || request.getSerializedSize() > RECORD_BYTES_MAX) {
            return;
        }
        TransactionOperation.Builder operation = TransactionOperation.newBuilder();
        switch (request) {
            case RegisterPeerRequest peer ->
                operation.setRegisterPeer(peer.toBuilder().setOptions(MUST_NOT_EXIST));
            case UpsertShardRequest shard ->
                operation.setUpsertShard(shard.toBuilder().setOptions(MUST_NOT_EXIST));
            default -> {
                return;
            }
        }
        transaction.setOptions(shared).addOperations(operation);
        steps.add(step);
    }

    boolean isFull() {
        return steps.size() == SIZE;
    }

    List<Step> steps() {
        return steps;
    }

    TransactRequest request() {
        return transaction.build();
    }
}
