package io.meshkit.server.node;

import io.meshkit.raft.Replica;
import io.meshkit.server.leader.config.LeaderReports;
import io.meshkit.server.leader.leases.LeaderLeaseHandler;
import io.meshkit.server.observe.TlsControl;
import io.meshkit.server.quorum.certificates.Authorities;
import io.meshkit.server.quorum.certificates.BootstrapWiring;
import io.meshkit.server.quorum.certificates.LastIssuerGuard;
import io.meshkit.server.quorum.clocks.MemberClocks;
import io.meshkit.server.quorum.disk.DiskGate;
import io.meshkit.server.quorum.disk.DiskProblems;
import io.meshkit.server.quorum.disk.DiskReports;
import io.meshkit.server.quorum.internode.BatchingForwarder;
import io.meshkit.server.quorum.members.AutomaticUpgrade;
import io.meshkit.server.quorum.members.MemberChanges;
import io.meshkit.server.quorum.members.MemberDirectory;
import io.meshkit.server.quorum.members.MembershipHandler;
import io.meshkit.server.quorum.members.QuorumMembers;
import io.meshkit.server.quorum.members.Upgrades;
import io.meshkit.server.quorum.proposals.LeaderEvents;
import io.meshkit.server.quorum.proposals.LeaderLog;
import io.meshkit.server.quorum.proposals.LeaderProposals;
import io.meshkit.server.quorum.proposals.LeaderRetry;
import io.meshkit.server.quorum.proposals.ReadBarrier;
import io.meshkit.server.quorum.status.LeadershipTransfer;
import io.meshkit.server.quorum.status.QuorumStatus;
import io.meshkit.server.quorum.status.Readiness;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.MemberCalls;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.config.BootstrapSettings;
import io.meshkit.server.runtime.config.LimitsSettings;
import io.meshkit.server.security.access.AdminAccessExpiry;
import io.meshkit.server.security.access.ExpiringCredentials;
import io.meshkit.v1.Command;
import io.meshkit.v1.CommandOutcome;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Creates and holds the components on top of the Raft replica that both the client API and the member-to-member API
 * use, such as the read barrier, the path to the leader, status, membership changes, leases and certificate issuance.
 */
public record NodeServices(
        Replica replica,
        LeaderLog log,
        LeaderRetry retry,
        ReadBarrier barrier,
        Readiness readiness,
        QuorumStatus status,
        DiskProblems diskProblems,
        LeadershipTransfer leadership,
        MembershipHandler members,
        Upgrades upgrades,
        AutomaticUpgrade automaticUpgrade,
        LeaderLeaseHandler leases,
        LeaderProposals proposals,
        BootstrapWiring bootstrapping,
        Authorities authorities,
        MemberClocks clocks,
        LeaderReports reports,
        SecureRandom random) {
    public static final long LEADERSHIP_TRANSFER_TIMEOUT_MS = 8_000;

    /**
     * Creates the components.
     *
     * @param memberProblem supplies a description of this member's problem, if any
     */
    public static NodeServices create(
            Replica replica,
            NodeContext node,
            ClientState clientState,
            MemberDirectory directory,
            MemberCalls calls,
            DiskGate disk,
            Supplier<Optional<String>> memberProblem) {
        // liveNumber returns a supplier of a setting's current value, which a reload may change.
        LeaderRetry retry =
                new LeaderRetry(replica, new LeaderEvents(replica), node.liveNumber(LimitsSettings.LEADER_WAIT_MS));
        ReadBarrier barrier = new ReadBarrier(replica, calls, retry);
        // The node is ready only once the initial access records are written, unless its access file names no
        // administrator.
        Readiness readiness = new Readiness(
                replica,
                barrier,
                () -> clientState.access().revision() > 0 || !node.principals().hasAdmin());
        // Reject only client calls while the node starts or stops. The node's own calls have no principal, and
        // continue.
        retry.setPrecondition(() -> {
            if (Principal.KEY.get() != null) {
                readiness.requireAccepting();
            }
        });
        AdminAccessExpiry adminAccessExpiry = new AdminAccessExpiry(node.clock()::millis);
        node.metrics().gauge("meshkit_access_admin_seconds", () -> () -> replica.read(adminAccessExpiry::seconds));
        ExpiringCredentials.register(node.metrics(), replica, node.clock()::millis);
        SecureRandom random = new SecureRandom();
        // requireCurrent blocks writes until this region has confirmed that no other region has become the primary.
        LeaderLog log = new LeaderLog(replica, disk, clientState.regions()::requireCurrent);
        BootstrapWiring bootstrapping = new BootstrapWiring(
                node.config(), random, directory::members, node.liveNumber(BootstrapSettings.JOINS_PER_SECOND));
        Authorities authorities = bootstrapping.authorities(replica, node.certificates(), calls);
        authorities.register(node.metrics());
        DiskProblems diskProblems = new DiskProblems(node.metrics(), System::nanoTime);
        replica.onDiskStatus(disks -> DiskReports.publish(replica.self(), disks, diskProblems));
        LeaderProposals proposals = new LeaderProposals(replica, new BatchingForwarder(calls), retry, log);
        Upgrades upgrades = new Upgrades(replica, calls, node.version());
        AutomaticUpgrade automaticUpgrade = new AutomaticUpgrade(replica, node.clusterId(), upgrades, calls);
        return new NodeServices(
                replica,
                log,
                retry,
                barrier,
                readiness,
                new QuorumStatus(
                        replica,
                        readiness,
                        node.clusterId(),
                        () -> directory.members().stream()
                                .map(QuorumMembers::toProto)
                                .toList(),
                        node.version(),
                        disk,
                        diskProblems,
                        () -> memberProblem
                                .get()
                                .or(() -> automaticUpgrade
                                        .obstacle()
                                        .map(error -> error.detail().getMessage())),
                        adminAccessExpiry,
                        () -> TlsControl.certificatesInUse(node.certificates().status()),
                        () -> node.activeFault().status(node.probes().latest()),
                        node.clock()),
                diskProblems,
                new LeadershipTransfer(replica, () -> replica.membership().voterIds(), calls),
                new MembershipHandler(
                        replica,
                        directory,
                        new MemberChanges(
                                replica,
                                directory,
                                calls,
                                new LastIssuerGuard(authorities),
                                node.executor(),
                                node.clock()::millis),
                        node.version()),
                upgrades,
                automaticUpgrade,
                new LeaderLeaseHandler(replica.self(), clientState.lessor(), clientState.regions()::requireLocalLeases),
                proposals,
                bootstrapping,
                authorities,
                new MemberClocks(
                        replica.self(),
                        node.clock(),
                        () -> new HashSet<>(replica.membership().voterIds()),
                        calls),
                new LeaderReports(replica, node.clock(), node.metrics()),
                random);
    }

    /** Sends a command that this node itself issued to the leader, and waits for its outcome. */
    CommandOutcome submit(Command command, long timeoutMs) {
        return proposals.submit(command, Deadline.inMs(timeoutMs));
    }
}
