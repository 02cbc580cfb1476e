package io.meshkit.server.internode;

import io.meshkit.internal.v1.ClockNodeServiceGrpc;
import io.meshkit.internal.v1.ClockReading;
import io.meshkit.internal.v1.ReadClockRequest;
import io.meshkit.internal.v1.SetClockRequest;
import io.meshkit.raft.NodeId;
import io.meshkit.server.timekeeping.ClockCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** {@link ClockCalls} over the node port. */
public record GrpcClockCalls(MemberChannels channels) implements ClockCalls {

    @Override
    public CompletableFuture<ClockReading> readClock(NodeId member, long timeoutMs) {
        return GrpcPeerRpc.call(
                stub(member, timeoutMs),
                (stub, observer) -> stub.read(ReadClockRequest.getDefaultInstance(), observer));
    }

    @Override
    public CompletableFuture<ClockReading> setClock(NodeId member, long timeMs, long timeoutMs) {
        SetClockRequest request = SetClockRequest.newBuilder().setTimeMs(timeMs).build();
        return GrpcPeerRpc.call(stub(member, timeoutMs), (stub, observer) -> stub.set(request, observer));
    }

    private Supplier<ClockNodeServiceGrpc.ClockNodeServiceStub> stub(NodeId member, long timeoutMs) {
        return () ->
                ClockNodeServiceGrpc.newStub(channels.to(member)).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    }
}
