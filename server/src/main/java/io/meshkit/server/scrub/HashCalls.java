package io.meshkit.server.scrub;

import io.meshkit.internal.v1.HashAtResponse;
import io.meshkit.raft.NodeId;
import java.util.concurrent.CompletableFuture;

/** Asks a member for {@link ContentHashes#at}. Fails if its version does not know the call. */
public interface HashCalls {
    CompletableFuture<HashAtResponse> hashAt(NodeId member, long logIndex, long timeoutMs);
}
