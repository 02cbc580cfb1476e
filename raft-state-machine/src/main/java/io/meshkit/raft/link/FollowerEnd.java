package io.meshkit.raft.link;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * The follower's Netty handler for a link, a direct connection on which the leader replicates without gRPC. It passes
 * append requests to the local Raft server, responds to term queries, and closes the link if the leader's certificate
 * is rejected. Runs on the link's event loop.
 */
final class FollowerEnd extends LinkEnd {
    private final Supplier<InboundPeer> peerAfterHandshake;
    /** The authenticated leader, through which its requests reach the local Raft server. Null until the first frame. */
    private @Nullable InboundPeer sender;

    private Optional<String> rejectionReason = Optional.empty();

    FollowerEnd(Supplier<InboundPeer> peerAfterHandshake) {
        this.peerAfterHandshake = peerAfterHandshake;
    }

    @Override
    void onFrame(ChannelHandlerContext context, byte kind, ByteBuf body) throws IOException {
        if (sender == null) {
            sender = peerAfterHandshake.get();
        }
        // The leader matches replies to term queries by their order. Once one request is rejected, all later ones must
        // be too, or their replies would be matched to the wrong requests.
        rejectionReason = rejectionReason.or(sender::rejectionReason);
        if (rejectionReason.isPresent()) {
            throw new IOException(rejectionReason.get());
        }
        // APPEND is an AppendEntries request. COMMIT is a heartbeat that only carries the commit index and gets no
        // reply.
        switch (kind) {
            case Frames.APPEND, Frames.COMMIT -> {
                var unused = sender.append(AppendEntriesRequestProto.parseFrom(ByteBufUtil.getBytes(body)))
                        .whenComplete((reply, failure) -> {
                            if (failure != null) {
                                exceptionCaught(context, failure);
                            } else if (kind == Frames.APPEND) {
                                Frames.send(context.channel(), kind, reply);
                            }
                        });
            }
            case Frames.TERM -> {
                long term = sender.currentTerm();
                Frames.send(
                        context.channel(),
                        Frames.allocate(context.channel(), kind, Long.BYTES).writeLong(term));
            }
            default -> throw new IOException("received a Raft request of unknown type " + kind);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (sender != null) {
            sender.onClose();
        }
    }
}
