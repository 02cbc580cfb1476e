package io.meshkit.server.leader.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.grpc.Context;
import io.meshkit.domain.Commands;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.TestHandlers;
import io.meshkit.server.security.access.AccessState;
import io.meshkit.server.security.access.TestAccess;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.KeepAliveRequest;
import io.meshkit.v1.ListLeasesRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.RegisterPeerRequest;
import io.meshkit.v1.SeedAccessRequest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls to a leader whose read barriers time out, because it is applying a costly log entry. */
class LeaseRpcHandlersTest {
    private static final Caller ROOT =
            new Caller("root", Credential.newBuilder().setMethod("test").build());
    private static final Message KEEP_ALIVE =
            KeepAliveRequest.newBuilder().addIds(1).build();
    private static final Message LIST = ListLeasesRequest.newBuilder().addIds(1).build();

    private final FakeReplica replica = new FakeReplica();

    @AutoClose
    private final SimulatedLog log = new SimulatedLog();

    private final SimulatedLog.Node leader = log.new Node(new LeaseSettings(4_000, 2_000, 30, 10, 30_000, 3_600_000));

    @BeforeEach
    void grantALease() {
        Message seed = SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal("root").setRole("mesh.admin"))
                .build();
        replica.apply(Commands.withRequestId(Commands.wrapAsSystem(seed, "meshkit:upkeep"), "seed"));
        log.mutate(RegisterPeerRequest.newBuilder()
                .setPeer(Peer.newBuilder().setId("p"))
                .setLeaseTtl(Durations.fromSeconds(3))
                .build());
        leader.lessor.tick();
    }

    private Message call(Message request, long timeoutMs) {
        AccessState access = TestAccess.state(replica);
        LeaseRpcHandlers leases = new LeaseRpcHandlers(
                replica,
                new LeaderLeaseHandler(replica.self(), leader.lessor, ids -> {}),
                null,
                new LeaderRetry(replica, new LeaderEvents(replica), () -> 100),
                new LeaseAuthorizer(
                        access, replica, null, TestAccess.denials(), new LeaseAuthorizer.OwnerChecks(replica)));
        return TestHandlers.of(leases::addTo)
                .handle(request, new Principal(access.grants(ROOT)), Deadline.inMs(timeoutMs));
    }

    @Test
    void calls_waitUntilTheLeaderHasCaughtUp() {
        for (Message request : List.of(KEEP_ALIVE, LIST)) {
            leader.slowBarriers = 3;
            assertThat(call(request, 60_000).toString()).contains("LEASE_STATE_ALIVE");
            assertThat(leader.slowBarriers).isZero();
        }
    }

    @Test
    void call_failsAtItsDeadline() {
        leader.slowBarriers = Long.MAX_VALUE;
        assertThatThrownBy(() -> call(KEEP_ALIVE, 100)).hasMessageContaining("DEADLINE_EXCEEDED");
    }

    @Test
    void cancelledCall_isNotRepeated() {
        leader.slowBarriers = 3;
        Context.CancellableContext context = Context.current().withCancellation();
        context.cancel(null);

        assertThatThrownBy(() -> context.call(() -> call(LIST, 60_000))).hasMessageContaining("DEADLINE_EXCEEDED");
        assertThat(leader.slowBarriers).isEqualTo(2);
    }
}
