package io.meshkit.raft.link;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/** Answers a leader on its link. Thread: the links'. */
final class FollowerEnd extends LinkEnd {
    private final Supplier<Sender> afterHandshake;
    private @Nullable Sender sender;
    private Optional<String> objection = Optional.empty();

    FollowerEnd(Supplier<Sender> afterHandshake) {
        this.afterHandshake = afterHandshake;
    }

    @Override
    void read(ChannelHandlerContext context, byte kind, ByteBuf body) throws IOException {
        if (sender == null) {
            sender = afterHandshake.get();
        }
        // Replies are matched by their order, so nothing is answered after a refusal.
        objection = objection.or(sender::objection);
        if (objection.isPresent()) {
            throw new IOException(objection.get());
        }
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
                        Frames.begin(context.channel(), kind, Long.BYTES).writeLong(term));
            }
            default -> throw new IOException("a request of unknown kind " + kind);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (sender != null) {
            sender.ended();
        }
    }
}
