package io.meshkit.raft.ratis;

import io.meshkit.raft.link.InboundPeer;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/**
 * Serves one inbound gRPC AppendEntries stream on a follower. It replaces Ratis's own handler, so that these appends
 * pass the same checks and ordering as those that arrive on a link (a direct connection that bypasses gRPC).
 */
final class AppendStream implements StreamObserver<AppendEntriesRequestProto> {
    private final InboundPeer requestHandler;
    private final StreamObserver<AppendEntriesReplyProto> replies;

    /**
     * Completes when the latest reply has been sent. Each reply is chained to it, so that replies are sent in request
     * order. This does not delay heartbeats, because Ratis sends them on a separate stream.
     */
    private CompletableFuture<?> lastReply = CompletableFuture.completedFuture(true);

    private volatile boolean cancelledByLeader;

    AppendStream(InboundPeer requestHandler, StreamObserver<AppendEntriesReplyProto> replies) {
        this.requestHandler = requestHandler;
        this.replies = replies;
    }

    @Override
    public void onNext(AppendEntriesRequestProto request) {
        CompletableFuture<AppendEntriesReplyProto> reply = requestHandler.append(request);
        lastReply = lastReply.thenCompose(ignored -> reply.whenComplete((response, failure) -> {
            if (cancelledByLeader) {
                return;
            }
            if (failure == null) {
                replies.onNext(response);
            } else {
                boolean isHeartbeat = request.getEntriesCount() == 0;
                replies.onError(GrpcUtil.wrapException(
                        failure, request.getServerRequest().getCallId(), isHeartbeat));
            }
        }));
    }

    @Override
    public void onCompleted() {
        lastReply = lastReply.thenRun(replies::onCompleted);
    }

    @Override
    public void onError(Throwable cause) {
        cancelledByLeader = true;
    }
}
