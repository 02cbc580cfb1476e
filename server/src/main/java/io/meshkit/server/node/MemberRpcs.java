package io.meshkit.server.node;

import static io.meshkit.server.quorum.internode.NodePortServices.caller;

import io.grpc.BindableService;
import io.meshkit.internal.v1.AuthorityNodeServiceGrpc;
import io.meshkit.internal.v1.ClockNodeServiceGrpc;
import io.meshkit.internal.v1.GreetRequest;
import io.meshkit.internal.v1.GreetResponse;
import io.meshkit.internal.v1.HashNodeServiceGrpc;
import io.meshkit.internal.v1.IssuingKey;
import io.meshkit.internal.v1.LeaseNodeServiceGrpc;
import io.meshkit.internal.v1.MemberNodeServiceGrpc;
import io.meshkit.internal.v1.RepairNodeServiceGrpc;
import io.meshkit.internal.v1.ReportNodeServiceGrpc;
import io.meshkit.raft.GreetingReply;
import io.meshkit.raft.Incarnations;
import io.meshkit.raft.Replica;
import io.meshkit.server.leader.leases.LeaderLeaseHandler;
import io.meshkit.server.quorum.certificates.Authorities;
import io.meshkit.server.quorum.certificates.MemberRenewalHandler;
import io.meshkit.server.quorum.damage.ContentHashes;
import io.meshkit.server.quorum.damage.Quarantine;
import io.meshkit.server.quorum.internode.NodePortServices;
import io.meshkit.server.quorum.members.MembershipHandler;
import io.meshkit.server.runtime.calls.Deadline;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects each RPC that other members call to the component that answers it. {@code NodeService} has those for Raft. */
public final class MemberRpcs {

    private static final Logger LOG = LoggerFactory.getLogger(MemberRpcs.class);
    private static final long TIMEOUT_MS = 10_000;

    private MemberRpcs() {}

    public static List<BindableService> services(
            NodeServices node, MemberRenewalHandler renewals, Quarantine quarantine, ContentHashes hashes) {
        NodePortServices rpcs = new NodePortServices();

        MembershipHandler members = node.members();
        rpcs.on(MemberNodeServiceGrpc.getMembersMethod(), request -> members.members(caller(), request.getRevision()));
        rpcs.on(MemberNodeServiceGrpc.getListMethod(), _ -> members.listAsLeader());
        rpcs.on(MemberNodeServiceGrpc.getChangeMethod(), request -> members.change(request, deadline()));
        rpcs.on(MemberNodeServiceGrpc.getReturnMethod(), request -> members.rejoin(caller(), request, deadline()));
        rpcs.on(MemberNodeServiceGrpc.getGreetMethod(), request -> greet(node.replica(), request));
        rpcs.on(
                MemberNodeServiceGrpc.getFinishUpgradeMethod(),
                request -> node.upgrades().finalizeUpgrade(request, deadline()));
        rpcs.on(
                MemberNodeServiceGrpc.getRenewMethod(),
                request -> renewals.renew(request, caller(), NodePortServices.callerCertificate(), deadline()));

        LeaderLeaseHandler leases = node.leases();
        rpcs.on(LeaseNodeServiceGrpc.getKeepAliveMethod(), request -> leases.keepAlive(request, deadline()));
        rpcs.on(LeaseNodeServiceGrpc.getListMethod(), request -> leases.list(request, deadline()));
        rpcs.on(LeaseNodeServiceGrpc.getSummaryMethod(), _ -> leases.summary());
        rpcs.on(LeaseNodeServiceGrpc.getReleaseMethod(), leases::release);

        Authorities authorities = node.authorities();
        rpcs.on(AuthorityNodeServiceGrpc.getReportMethod(), request -> authorities.report(request.getSynchronize()));
        rpcs.on(AuthorityNodeServiceGrpc.getStoreKeyMethod(), authorities::store);
        rpcs.on(AuthorityNodeServiceGrpc.getFetchKeyMethod(), request -> {
            IssuingKey key = authorities.share(request.getKind());
            LOG.info("Shared the issuing key of kind {} with {}", request.getKind(), caller());
            return key;
        });

        rpcs.on(ReportNodeServiceGrpc.getStoreReportsMethod(), node.reports()::store);
        rpcs.on(ReportNodeServiceGrpc.getReadReportsMethod(), node.reports()::read);
        rpcs.on(ReportNodeServiceGrpc.getReadReleaseReportsMethod(), node.reports()::readRelease);
        rpcs.on(ClockNodeServiceGrpc.getReadMethod(), _ -> node.clocks().localReading());
        rpcs.on(ClockNodeServiceGrpc.getSetMethod(), request -> node.clocks().set(request.getTimeMs()));
        rpcs.on(HashNodeServiceGrpc.getHashAtMethod(), request -> hashes.hashAt(request.getLogIndex()));
        rpcs.on(
                RepairNodeServiceGrpc.getReportDamageMethod(),
                request -> quarantine.handleReport(caller(), request.getProblem()));
        return rpcs.services();
    }

    private static Deadline deadline() {
        return Deadline.ofCall(TIMEOUT_MS);
    }

    /** Checks a restarted member's record of its earlier starts, and objects if its data is out of date. */
    private static GreetResponse greet(Replica replica, GreetRequest request) {
        // "Absent since" is the log index at which the member's directory was last reset or recovered.
        Incarnations incarnations =
                new Incarnations(request.getAbsentSince(), request.getCount(), request.getIdsList());
        GreetingReply reply = replica.handleGreeting(caller(), incarnations);
        return GreetResponse.newBuilder()
                .setObjection(reply.objection().orElse(""))
                .setAcknowledgedIndex(reply.acknowledged().index())
                .setAcknowledgedTerm(reply.acknowledged().term())
                .setLostMajority(reply.lostMajority().orElse(""))
                .build();
    }
}
