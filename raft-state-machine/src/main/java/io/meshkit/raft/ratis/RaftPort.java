package io.meshkit.raft.ratis;

import io.meshkit.raft.NodeId;
import io.meshkit.raft.RevocationCheck;
import io.meshkit.raft.election.LeaderStreams;
import io.meshkit.raft.health.DiskMonitor;
import io.meshkit.raft.identity.VoteGate;
import io.meshkit.raft.link.InboundPeer;
import io.meshkit.raft.link.Links;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.jspecify.annotations.Nullable;

/**
 * Enforces this project's safety rules on everything that reaches Ratis through the Raft port, whether by gRPC or by a
 * link (a direct replication connection).
 * <ul>
 *   <li>Only Ratis's member-to-member service is served. Its client and admin services have no authorization, so any
 *       member's certificate could write unchecked commands or change the membership.
 *   <li>Each message is accepted only while the sender's certificate is not revoked.
 *   <li>No reply is sent before the term and vote that it depends on are durable.
 *   <li>Vote requests and leadership transfers are refused until a majority has accepted this member's data directory
 *       ({@link VoteGate}), and a member with a slow disk is kept from becoming the leader.
 *   <li>Appends are ordered by {@link FollowerAppends}, and the end of their streams is reported to
 *       {@link LeaderStreams}.
 * </ul>
 */
final class RaftPort {
    /**
     * How long a vote request waits for the gate. Opening the gate needs the node-to-node port, which may start later.
     */
    private static final long VOTE_WAIT_MS = 1_000;

    private final TermVoteGuard termVoteGuard;
    private final VoteGate voteGate;
    private final LeaderStreams streams;
    private final DiskMonitor diskMonitor;
    private final Consumer<AppendEntriesRequestProto> appendObserver;
    private final @Nullable RevocationCheck revocationCheck;

    /**
     * @param appendObserver called with each append before it is processed; must be quick
     * @param revocationCheck if empty, certificates are checked only during the TLS handshake
     */
    RaftPort(
            TermVoteGuard termVoteGuard,
            VoteGate voteGate,
            LeaderStreams streams,
            DiskMonitor diskMonitor,
            Consumer<AppendEntriesRequestProto> appendObserver,
            Optional<RevocationCheck> revocationCheck) {
        this.termVoteGuard = termVoteGuard;
        this.voteGate = voteGate;
        this.streams = streams;
        this.diskMonitor = diskMonitor;
        this.appendObserver = appendObserver;
        this.revocationCheck = revocationCheck.orElse(null);
    }

    /**
     * Installs the checks on the port. It also enables keep-alive pings, because firewalls drop idle connections and a
     * candidate would then wait for votes on a dead one.
     */
    NettyServerBuilder installChecks(
            NettyServerBuilder serverBuilder, FollowerAppends followerAppends, @Nullable Links links) {
        if (links != null) {
            links.installOn(serverBuilder, session -> new CheckedPeer(session, followerAppends));
        }
        return serverBuilder.keepAliveTime(1, TimeUnit.MINUTES).intercept(new Interceptor(followerAppends));
    }

    private final class CheckedPeer implements InboundPeer {
        private final FollowerAppends followerAppends;
        private final @Nullable CachedRevocationStatus revocationStatus;
        private final LeaderStreams.Stream stream = streams.begin();

        CheckedPeer(@Nullable SSLSession session, FollowerAppends followerAppends) {
            this.followerAppends = followerAppends;
            this.revocationStatus = revocationCheck == null
                    ? null
                    : CachedRevocationStatus.forSession(revocationCheck, session)
                            .orElse(null);
        }

        Optional<String> certificateRejectionReason() {
            if (revocationCheck == null) {
                return Optional.empty();
            }
            // Without a status, the peer has presented no certificate, although every member must.
            return revocationStatus == null
                    ? Optional.of("the Raft port requires a member's client certificate")
                    : revocationStatus.rejectionReason();
        }

        @Override
        public Optional<String> rejectionReason() {
            Optional<String> rejectionReason = certificateRejectionReason();
            // Only fault injection (a chaos experiment) disallows a message from an accepted certificate.
            return rejectionReason.isEmpty() && revocationCheck != null && !revocationCheck.allowsMessage()
                    ? Optional.of("the message was dropped by a chaos experiment")
                    : rejectionReason;
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            stream.onAppend(request);
            appendObserver.accept(request);
            return followerAppends.append(request);
        }

        @Override
        public long currentTerm() throws IOException {
            return followerAppends.currentTerm();
        }

        @Override
        public void onClose() {
            stream.onEnd();
        }
    }

    private final class Interceptor implements ServerInterceptor {
        private final FollowerAppends followerAppends;

        Interceptor(FollowerAppends followerAppends) {
            this.followerAppends = followerAppends;
        }

        @Override
        public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
                ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
            String service = call.getMethodDescriptor().getServiceName();
            if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
                return denyCall(call, "the Raft port accepts only Raft calls between members");
            }
            CheckedPeer sender =
                    new CheckedPeer(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION), followerAppends);
            Optional<String> rejectionReason = sender.certificateRejectionReason();
            if (rejectionReason.isPresent()) {
                return denyCall(call, rejectionReason.get());
            }
            boolean isAppendEntries = call.getMethodDescriptor()
                    .getFullMethodName()
                    .equals(RaftServerProtocolServiceGrpc.getAppendEntriesMethod()
                            .getFullMethodName());
            ServerCallHandler<ReqT, RespT> handler = isAppendEntries ? appendHandlerFor(sender) : next;
            DurableReplyCall<ReqT, RespT> replies = new DurableReplyCall<>(call);
            return new CheckingRequestListener<>(handler.startCall(replies, headers), replies, sender);
        }

        @SuppressWarnings("unchecked") // The RPC's name determines its types.
        private static <Q, R> ServerCallHandler<Q, R> appendHandlerFor(InboundPeer sender) {
            return (ServerCallHandler<Q, R>)
                    ServerCalls.<AppendEntriesRequestProto, AppendEntriesReplyProto>asyncBidiStreamingCall(
                            replies -> new AppendStream(sender, replies));
        }

        private static <Q, R> ServerCall.Listener<Q> denyCall(ServerCall<Q, R> call, String reason) {
            call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    private final class CheckingRequestListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final DurableReplyCall<Q, ?> replies;
        private final InboundPeer sender;

        CheckingRequestListener(ServerCall.Listener<Q> listener, DurableReplyCall<Q, ?> replies, InboundPeer sender) {
            super(listener);
            this.replies = replies;
            this.sender = sender;
        }

        @Override
        public void onMessage(Q message) {
            Optional<String> rejectionReason = sender.rejectionReason();
            if (rejectionReason.isPresent()) {
                replies.refuse(rejectionReason.get());
            } else if (message instanceof RequestVoteRequestProto && !voteGate.awaitOpen(VOTE_WAIT_MS)) {
                replies.refuse(
                        "this member cannot vote until a majority has confirmed that its data directory is current");
            } else if (message instanceof RequestVoteRequestProto vote && isFromUnhealthyCandidate(vote)) {
                replies.refuse("vote refused: the candidate has reported a disk or network problem");
            } else if (message instanceof StartLeaderElectionRequestProto
                    && diskMonitor.status().ownReport().avoidsLeading()) {
                replies.refuse("this member declines the leadership because of a disk or network problem");
            } else if (message instanceof StartLeaderElectionRequestProto
                    && !voteGate.awaitOpenAfterRejoin(VOTE_WAIT_MS)) {
                replies.refuse("this member cannot become the leader, because it is not allowed to vote yet");
            } else {
                super.onMessage(message);
            }
        }

        /**
         * Returns true for a pre-vote from a candidate that has reported a slow disk. A real vote is never refused for
         * this reason, because by then the candidate's higher term has already deposed the leader.
         */
        private boolean isFromUnhealthyCandidate(RequestVoteRequestProto vote) {
            return vote.getPreVote()
                    && diskMonitor.refusesPreVote(
                            new NodeId(vote.getServerRequest().getRequestorId().toStringUtf8()));
        }

        @Override
        public void onHalfClose() {
            sender.onClose();
            super.onHalfClose();
        }

        @Override
        public void onCancel() {
            sender.onClose();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            sender.onClose();
            super.onComplete();
        }
    }

    private final class DurableReplyCall<ReqT, RespT> extends SimpleForwardingServerCall<ReqT, RespT> {
        private boolean closed;
        /** True once the call was refused. Ratis may still send replies to earlier messages, and these are dropped. */
        private boolean refused;

        DurableReplyCall(ServerCall<ReqT, RespT> call) {
            super(call);
        }

        @Override
        public void sendMessage(RespT message) {
            try {
                termVoteGuard.ensureDurable();
            } catch (IOException e) {
                // Ratis serializes the exception thrown here, so it must not be a gRPC status exception, which cannot
                // be serialized.
                throw new UncheckedIOException(e);
            }
            synchronized (this) {
                if (!refused) {
                    super.sendMessage(message);
                }
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }

        /** Closes the call with PERMISSION_DENIED. */
        synchronized void refuse(String reason) {
            close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
            refused = true;
        }
    }
}
