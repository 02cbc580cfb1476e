package io.meshkit.raft.ratis;

import io.meshkit.raft.link.Sender;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Serves a gRPC stream of appends in place of Ratis's service, so that they take the same way as those of a link. */
final class AppendStream implements StreamObserver<AppendEntriesRequestProto> {
    private final Sender sender;
    private final StreamObserver<AppendEntriesReplyProto> replies;

    /** Replies leave in the order of their requests; Ratis sends heartbeats on a stream of their own. */
    private CompletableFuture<?> lastReply = CompletableFuture.completedFuture(true);

    private volatile boolean ended;

    AppendStream(Sender sender, StreamObserver<AppendEntriesReplyProto> replies) {
        this.sender = sender;
        this.replies = replies;
    }

    @Override
    public void onNext(AppendEntriesRequestProto request) {
        CompletableFuture<AppendEntriesReplyProto> reply = sender.append(request);
        lastReply = lastReply.thenCompose(sent -> reply.whenComplete((said, failure) -> {
            if (ended) {
                return;
            }
            if (failure == null) {
                replies.onNext(said);
            } else {
                replies.onError(GrpcUtil.wrapException(
                        failure, request.getServerRequest().getCallId(), request.getEntriesCount() == 0));
            }
        }));
    }

    @Override
    public void onCompleted() {
        lastReply = lastReply.thenRun(replies::onCompleted);
    }

    @Override
    public void onError(Throwable cancelled) {
        ended = true;
    }
}
