package io.meshkit.server.quorum.internode;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.members.MemberRows;
import io.meshkit.raft.NodeId;
import io.meshkit.raft.Replica;
import io.meshkit.server.quorum.internode.MemberRevocationCheck.CertificateStatus;
import io.meshkit.server.security.access.Spiffe;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.QuorumMemberRecord.State;
import io.omnirelay.transport.GrpcErrors;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/**
 * Authorizes the RPCs on the member-to-member port. A trusted certificate identifies a node but does not prove that it
 * is a member: it may be about to join, or may have been removed. A revoked certificate, or one from before a disaster
 * recovery, gives no access.
 *
 * <p>RPCs about terms and membership are open to all nodes, because a lagging member may not yet know of a newly added
 * member, which may be the leader. The RPCs with which a member rejoins after losing its data are open too. RPCs that
 * write or return state are for members only, except that a joining node may fetch a checkpoint. Thread-safe.
 */
final class NodeGate implements ServerInterceptor {
    /** The calling node. */
    static final Context.Key<NodeId> CALLER = Context.key("meshkit-node");

    /** The certificate of the calling node. */
    static final Context.Key<X509Certificate> CERTIFICATE = Context.key("meshkit-node-certificate");

    /** The RPC that lists the members. Removed nodes may call it too, so that they learn of their removal. */
    private static final String MEMBERS_METHOD = "meshkit.internal.v1.MemberNodeService/Members";

    /** The RPC with which a starting member asks the others whether its data is out of date. */
    private static final String GREET_METHOD = "meshkit.internal.v1.MemberNodeService/Greet";

    private static final Set<String> METHODS_OPEN_TO_ALL_NODES = Set.of(
            MEMBERS_METHOD,
            GREET_METHOD,
            "meshkit.internal.v1.MemberNodeService/Return",
            "meshkit.internal.v1.RepairNodeService/ReportDamage",
            "meshkit.internal.v1.NodeService/CurrentTerm",
            "meshkit.internal.v1.NodeService/ReadIndex",
            "meshkit.internal.v1.NodeService/Status");
    private static final String CHECKPOINT_METHOD = "meshkit.internal.v1.NodeService/FetchCheckpoint";

    private final Replica replica;
    private final MemberRevocationCheck revocationCheck;
    private final InstantSource clock;

    NodeGate(Replica replica, MemberRevocationCheck revocationCheck, InstantSource clock) {
        this.replica = replica;
        this.revocationCheck = revocationCheck;
        this.clock = clock;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Optional<X509Certificate> certificate =
                Spiffe.certificateOfPeer(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION), clock.instant());
        Optional<NodeId> caller = certificate.flatMap(revocationCheck::nodeOf);
        String method = call.getMethodDescriptor().getFullMethodName();
        if (certificate.isPresent() && revocationCheck.statusOf(certificate.get()) == CertificateStatus.FORMER) {
            return GrpcErrors.refuse(call, formerMemberError(method, certificate.get()));
        }
        if (caller.isEmpty() || !isAllowed(caller.get(), certificate.get(), method)) {
            // Use NO_LEADER, which tells the calling node's client that nothing was done and it may try another node.
            return GrpcErrors.refuse(
                    call,
                    caller.isEmpty()
                            ? RegistryException.of(
                                    ErrorCode.NO_LEADER,
                                    "a call between members was refused, because the calling node has no valid member"
                                            + " certificate",
                                    "Check that the calling node's tls.raft.certificate is for this quorum and has not"
                                            + " expired.")
                            : refusalOf(caller.get(), certificate.get()));
        }
        Context context = Context.current().withValues(CALLER, caller.get(), CERTIFICATE, certificate.get());
        return Contexts.interceptCall(
                context,
                method.equals(CHECKPOINT_METHOD) ? new CheckpointCall<>(call, caller.get(), certificate.get()) : call,
                headers,
                next);
    }

    /**
     * Returns the error for a member from before a disaster recovery. Only Greet gets FORBIDDEN, which the caller logs.
     * The errors of other RPCs may reach clients, so they must be retryable.
     */
    private RegistryException formerMemberError(String method, X509Certificate certificate) {
        ErrorCode code = method.equals(GREET_METHOD) ? ErrorCode.FORBIDDEN : ErrorCode.NO_LEADER;
        return formerMember(code, revocationCheck.nodeName(certificate));
    }

    /** Re-authorizes each part of a checkpoint, because a transfer takes minutes. */
    private final class CheckpointCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final NodeId caller;
        private final X509Certificate certificate;

        CheckpointCall(ServerCall<Q, R> call, NodeId caller, X509Certificate certificate) {
            super(call);
            this.caller = caller;
            this.certificate = certificate;
        }

        @Override
        public void sendMessage(R part) {
            if (!isAllowed(caller, certificate, CHECKPOINT_METHOD)) {
                throw refusalOf(caller, certificate);
            }
            super.sendMessage(part);
        }
    }

    private RegistryException refusalOf(NodeId caller, X509Certificate certificate) {
        return revocationCheck.statusOf(certificate) == CertificateStatus.REVOKED
                ? RegistryException.of(
                        ErrorCode.NO_LEADER,
                        caller + " may not call the other members, because its certificate was revoked",
                        "Use another node, and replace " + caller + " with a new member.")
                : RegistryException.of(
                        ErrorCode.NO_LEADER,
                        caller + " is not a member of this quorum, so its call to a member was refused",
                        "Use another node. To add a new node, run: omnirelay quorum members add NODE --host HOST");
    }

    private boolean isAllowed(NodeId caller, X509Certificate certificate, String method) {
        return switch (revocationCheck.statusOf(certificate)) {
            case GOOD -> isAllowedWithValidCertificate(caller, method);
            case REMOVED -> method.equals(MEMBERS_METHOD);
            case FORMER, REVOKED -> false;
        };
    }

    private boolean isAllowedWithValidCertificate(NodeId caller, String method) {
        return METHODS_OPEN_TO_ALL_NODES.contains(method)
                || replica.membership().contains(caller)
                || (method.equals(CHECKPOINT_METHOD) && isJoining(caller));
    }

    /** Returns true if the node is joining, or is a member that is rejoining after losing its data. */
    private boolean isJoining(NodeId caller) {
        try (StoreSnapshot view = replica.snapshot()) {
            return MemberRows.find(view, caller.value())
                    .filter(record -> record.getState() == State.JOINING || record.getState() == State.MEMBER)
                    .isPresent();
        }
    }

    private static RegistryException formerMember(ErrorCode code, String node) {
        return RegistryException.of(
                code,
                node + " is a member of the former quorum, because its certificate predates a disaster recovery",
                MemberRevocationCheck.formerMemberHint(node));
    }
}
