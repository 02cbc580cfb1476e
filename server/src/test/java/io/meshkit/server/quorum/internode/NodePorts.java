package io.meshkit.server.quorum.internode;

import com.codahale.metrics.MetricRegistry;
import io.grpc.BindableService;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.disk.DiskProblems;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.quorum.status.Readiness;
import io.meshkit.server.runtime.clock.CheckedClock;
import io.meshkit.server.runtime.clock.NodeClock;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.runtime.telemetry.Tracing;
import io.meshkit.server.security.access.AdminAccessExpiry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/** Node ports of members whose replicas are fakes. */
final class NodePorts {
    private NodePorts() {}

    /** The caller closes it. */
    static NodeServer open(
            ServerConfig config,
            MemberTls tls,
            MemberRevocationCheck standing,
            FakeReplica replica,
            DiskGate disk,
            List<BindableService> services,
            ExecutorService executor)
            throws Exception {
        ReadBarrier barrier =
                new ReadBarrier(replica, null, new LeaderRetry(replica, new LeaderEvents(replica), () -> 100));
        return NodeServer.start(
                config,
                tls,
                standing,
                replica,
                new LeadershipTransfer(replica, () -> List.of(FakeReplica.SELF), null),
                new QuorumStatus(
                        replica,
                        new Readiness(replica, barrier, () -> true),
                        "test",
                        List::of,
                        "test",
                        disk,
                        new DiskProblems(new MetricRegistry(), System::nanoTime),
                        Optional::empty,
                        new AdminAccessExpiry(System::currentTimeMillis),
                        List::of,
                        Optional::empty,
                        CheckedClock.of(NodeClock.system())),
                new LeaderLog(replica, disk, () -> {}),
                () -> config.get(LimitsSettings.CHECKPOINT_BYTES_PER_SECOND),
                services,
                Tracing.OFF,
                NodeClock.system(),
                executor);
    }
}
