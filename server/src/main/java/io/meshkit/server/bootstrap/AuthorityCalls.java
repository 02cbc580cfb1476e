package io.meshkit.server.bootstrap;

import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.raft.NodeId;
import io.meshkit.v1.AuthorityKind;
import io.meshkit.v1.MemberAuthorities;
import java.util.concurrent.CompletableFuture;

/** Asks another member about its CAs. The futures fail only with a RegistryException. Thread: any number. */
public interface AuthorityCalls {
    /** @param synchronize whether the member first fetches what it lacks */
    CompletableFuture<MemberAuthorities> report(NodeId member, boolean synchronize, long timeoutMs);

    CompletableFuture<IssuingKey> fetchKey(NodeId member, AuthorityKind kind, long timeoutMs);

    CompletableFuture<MemberAuthorities> storeKey(NodeId member, IssuingKey key, long timeoutMs);
}
