package io.meshkit.client.internal.calls;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.meshkit.client.internal.calls.NodeHealth.ProbeResult;
import io.omnirelay.transport.internal.HealthProtocol;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Sends one standard gRPC health check ({@code grpc.health.v1.Health/Check}) to a registry node, and converts the
 * response into a {@link NodeHealth.Status}. It needs no credential, and is not reported to the client's observers.
 */
final class HealthProbe extends ClientCall.Listener<Int32Value> {
    /** Protobuf's wrapper types stand in for gRPC's health messages, which have the same wire format. */
    static final MethodDescriptor<StringValue, Int32Value> CHECK = MethodDescriptor.newBuilder(
                    ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                    ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    static final int NOT_SERVING = 2;

    private final BiConsumer<ProbeResult, Status> callback;
    private boolean serving = true;
    private long intervalNanos;

    private HealthProbe(BiConsumer<ProbeResult, Status> callback) {
        this.callback = callback;
    }

    /** Sends a probe, and passes its result and the call's final status to the callback. */
    static void send(Channel channel, Duration timeout, BiConsumer<ProbeResult, Status> callback) {
        HealthProbe probe = new HealthProbe(callback);
        try {
            ClientCall<StringValue, Int32Value> call = channel.newCall(
                    CHECK, CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
            call.start(probe, new Metadata());
            call.request(2);
            call.sendMessage(StringValue.of(HealthProtocol.SERVICE));
            call.halfClose();
        } catch (RuntimeException e) {
            probe.onClose(Status.UNAVAILABLE.withCause(e), new Metadata());
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        // The node may ask for a minimum interval between probes.
        intervalNanos = HealthProtocol.interval(headers).toNanos();
    }

    @Override
    public void onMessage(Int32Value response) {
        serving = response.getValue() != NOT_SERVING;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        NodeHealth.Status nodeStatus = switch (status.getCode()) {
            case OK -> serving ? NodeHealth.Status.SERVING : NodeHealth.Status.NOT_SERVING;
            // A rejection also shows that the node responds. A proxy may not forward this service.
            case NOT_FOUND, UNIMPLEMENTED, RESOURCE_EXHAUSTED, UNAUTHENTICATED, PERMISSION_DENIED ->
                NodeHealth.Status.SERVING;
            default -> NodeHealth.Status.SILENT;
        };
        callback.accept(new ProbeResult(nodeStatus, intervalNanos), status);
    }
}
