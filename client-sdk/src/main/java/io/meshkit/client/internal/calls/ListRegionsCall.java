package io.meshkit.client.internal.calls;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.meshkit.v1.ListRegionsRequest;
import io.meshkit.v1.ListRegionsResponse;
import io.meshkit.v1.ReplicationServiceGrpc;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends one background {@code ListRegions} request to a node, with which the client discovers the quorum's members and
 * the primary region. Unlike an application's call, it is not retried, counted in statistics or reported to observers.
 */
final class ListRegionsCall {
    private ListRegionsCall() {}

    /** Sends the request, and runs one of the callbacks on the client's timer thread. */
    static void send(
            CallContext context,
            NodeChannel node,
            long timeoutNanos,
            Consumer<ListRegionsResponse> onResponse,
            Consumer<Failures.Failure> onFailure) {
        // If no credential is available, nothing is sent. The credential monitor reports that.
        var unused = context.recentHeaders()
                .thenAccept(headers -> send(context, node, headers, timeoutNanos, onResponse, onFailure));
    }

    private static void send(
            CallContext context,
            NodeChannel node,
            Metadata headers,
            long timeoutNanos,
            Consumer<ListRegionsResponse> onResponse,
            Consumer<Failures.Failure> onFailure) {
        node.chooseBackgroundRoute(route -> {
            ClientCall<ListRegionsRequest, ListRegionsResponse> call = route.channel()
                    .newCall(
                            ReplicationServiceGrpc.getListRegionsMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS));
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(ListRegionsResponse response) {
                            context.schedule(() -> onResponse.accept(response), 0);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            if (!status.isOk()) {
                                Failures.Failure failure = Failures.fromStatus(status, trailers, node);
                                node.backgroundRequestFailed(route, failure);
                                context.schedule(() -> onFailure.accept(failure), 0);
                            }
                        }
                    },
                    headers);
            // As in gRPC's own unary stubs, ask for two messages so that an unexpected second one is detected.
            call.request(2);
            call.sendMessage(ListRegionsRequest.getDefaultInstance());
            call.halfClose();
        });
    }
}
