package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.meshkit.server.api.Contract;
import io.meshkit.server.security.admission.WaitingTasks.Priority;
import io.meshkit.v1.LeaseServiceGrpc;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WatchServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CallPrioritiesTest {
    private static Priority of(MethodDescriptor<?, ?> method) {
        return CallPriorities.priority(method, Contract.scopes());
    }

    @Test
    void keepAlivesGoFirst_thenSmallCalls_thenListsAndWatches() {
        assertThat(of(LeaseServiceGrpc.getKeepAliveMethod())).isEqualTo(Priority.HIGH);
        assertThat(of(QuorumServiceGrpc.getTransferLeadershipMethod())).isEqualTo(Priority.HIGH);
        assertThat(of(HealthGrpc.getCheckMethod())).isEqualTo(Priority.HIGH);
        assertThat(of(PeerServiceGrpc.getRegisterPeerMethod())).isEqualTo(Priority.NORMAL);
        assertThat(of(PeerServiceGrpc.getGetPeerMethod())).isEqualTo(Priority.NORMAL);
        assertThat(of(PeerServiceGrpc.getListPeersMethod())).isEqualTo(Priority.LOW);
        assertThat(of(WatchServiceGrpc.getWatchPeersMethod())).isEqualTo(Priority.LOW);
    }

    @Test
    void onABusyNode_onlyTheLaterStepsOfKeepAlivesDoNotWait() {
        List<Runnable> started = new ArrayList<>();
        AtomicLong nowNanos = new AtomicLong();
        TaskPacer pacer = new TaskPacer(started::add, nowNanos::get);
        try (CallPriorities priorities = new CallPriorities(started::add, pacer, Contract.scopes())) {
            priorities.execute(() -> {});
            nowNanos.addAndGet(2 * TaskPacer.BUSY_MAX_NANOS);
            started.clear();
            Runnable laterStep = () -> {};

            for (Executor call : List.of(
                    priorities.forCall(PeerServiceGrpc.getRegisterPeerMethod()),
                    priorities.forHandshake(),
                    priorities.forCall(LeaseServiceGrpc.getKeepAliveMethod()))) {
                call.execute(() -> {});
                call.execute(laterStep);
            }

            assertThat(started).containsExactly(laterStep);
            assertThat(pacer.waiting()).isEqualTo(5);
        }
    }
}
