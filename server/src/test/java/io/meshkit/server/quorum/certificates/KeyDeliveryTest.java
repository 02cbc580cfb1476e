package io.meshkit.server.quorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.internal.v1.AuthorityNodeServiceGrpc;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.raft.NodeId;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.FakeMembers;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.v1.MemberAuthorities;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeyDeliveryTest {
    @Test
    void give_toAnotherMember_allowsAsMuchTimeAsTheCaller() {
        List<Long> timeoutsMs = new ArrayList<>();
        MemberCalls calls = FakeMembers.answering(AuthorityNodeServiceGrpc.getStoreKeyMethod(), (_, _, timeoutMs) -> {
            timeoutsMs.add(timeoutMs);
            return CompletableFuture.completedFuture(MemberAuthorities.getDefaultInstance());
        });
        Deadline deadline = Deadline.inMs(3_600_000);

        new Authorities(null, new FakeReplica(), List::of, null, calls)
                .sendKey(new NodeId("other"), IssuingKey.getDefaultInstance(), deadline);

        assertThat(timeoutsMs)
                .singleElement()
                .satisfies(ms -> assertThat(ms).isBetween(deadline.remainingMs(), 3_600_000L));
    }
}
