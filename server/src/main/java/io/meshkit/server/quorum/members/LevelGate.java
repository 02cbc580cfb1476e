package io.meshkit.server.quorum.members;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.ReplicationServiceGrpc;
import io.omnirelay.transport.GrpcErrors;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses the calls of clients until the {@link AutomaticUpgrade} is done, except those that an operator needs to see
 * which member holds it up, and to remove that member. Thread-safe.
 *
 * @param requireStarted throws if the node is starting, and so does not know the quorum's level yet
 */
public record LevelGate(AutomaticUpgrade upgrade, Runnable requireStarted) implements ServerInterceptor {
    private static final Set<String> ALWAYS_SERVED = Stream.<MethodDescriptor<?, ?>>of(
                    QuorumServiceGrpc.getGetQuorumStatusMethod(),
                    QuorumServiceGrpc.getWhoAmIMethod(),
                    QuorumServiceGrpc.getListQuorumMembersMethod(),
                    QuorumServiceGrpc.getRemoveQuorumMemberMethod(),
                    QuorumServiceGrpc.getTransferLeadershipMethod(),
                    ReplicationServiceGrpc.getListRegionsMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!upgrade.isDone()
                && !ALWAYS_SERVED.contains(call.getMethodDescriptor().getFullMethodName())) {
            return GrpcErrors.refuse(call, refusal());
        }
        return next.startCall(call, headers);
    }

    private RegistryException refusal() {
        try {
            requireStarted.run();
        } catch (RegistryException e) {
            return e;
        }
        return upgrade.obstacle()
                .orElseGet(() -> RegistryException.of(
                        ErrorCode.NO_QUORUM,
                        "the quorum is starting, and has not reached feature level " + FeatureLevel.OLDEST_SERVED
                                + " yet",
                        "Retry in a moment. If this persists, run: omnirelay quorum status"));
    }
}
