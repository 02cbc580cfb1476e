package io.meshkit.bench.run.watch;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchServiceGrpc;
import io.meshkit.v1.WatchShardsRequest;
import io.meshkit.v1.WatchStart;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lightweight gRPC watcher of one namespace's shards, for the watch benchmark. It requests one message at a time and
 * records the revisions that it receives. Thread-safe.
 */
final class BenchmarkWatcher {
    private static final MethodDescriptor<WatchShardsRequest, WatchMessageSummary> METHOD =
            WatchServiceGrpc.getWatchShardsMethod().toBuilder(
                            WatchServiceGrpc.getWatchShardsMethod().getRequestMarshaller(),
                            WatchMessageSummary.marshaller())
                    .build();

    private final ClientCall<WatchShardsRequest, WatchMessageSummary> call;
    private final String namespace;
    private final Consumer<WatchMessageSummary> onChange;
    private final RevisionSequence receivedRevisions = new RevisionSequence();
    private volatile boolean synced;
    private volatile @Nullable Status closeStatus;

    /**
     * Creates a watcher that has not started yet.
     *
     * @param onChange called for each change; must not block
     */
    BenchmarkWatcher(Channel channel, String namespace, Consumer<WatchMessageSummary> onChange) {
        this.call = channel.newCall(METHOD, CallOptions.DEFAULT);
        this.namespace = namespace;
        this.onChange = onChange;
    }

    /** Starts watching at the current revision. */
    void start() {
        call.start(new Listener(), new Metadata());
        call.sendMessage(WatchShardsRequest.newBuilder()
                .setNamespace(namespace)
                .setWatch(WatchOptions.newBuilder().setStart(WatchStart.WATCH_START_NOW))
                .build());
        call.halfClose();
        // Flow control: the listener requests each further message.
        call.request(1);
    }

    String namespace() {
        return namespace;
    }

    RevisionSequence receivedRevisions() {
        return receivedRevisions;
    }

    boolean isSynced() {
        return synced;
    }

    /** Returns the status with which the stream closed, or null if it is open. */
    @Nullable
    Status closeStatus() {
        return closeStatus;
    }

    void close() {
        call.cancel("measured", null);
    }

    private final class Listener extends ClientCall.Listener<WatchMessageSummary> {
        @Override
        public void onMessage(WatchMessageSummary message) {
            if (message.isChange()) {
                receivedRevisions.add(message.revision());
                onChange.accept(message);
            }
            synced |= message.isSynced();
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closeStatus = status;
        }
    }
}
