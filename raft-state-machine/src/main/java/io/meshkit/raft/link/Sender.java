package io.meshkit.raft.link;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/** The member at the other end of one link or gRPC call, behind the guards of the Raft port. Thread: the connection's. */
public interface Sender {
    /** Why its next message is not taken; asked before each. An experiment may block here. */
    Optional<String> objection();

    /** Completes when all that the reply says is on disk. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request);

    /** Answers its question for this member's term. */
    long currentTerm() throws IOException;

    /** May be called more than once. */
    void ended();
}
