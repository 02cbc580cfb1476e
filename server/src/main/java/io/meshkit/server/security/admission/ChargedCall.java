package io.meshkit.server.security.admission;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.meshkit.api.RegistryException;
import io.omnirelay.transport.GrpcErrors;
import io.omnirelay.transport.NegotiatedTransport;
import io.omnirelay.transport.NegotiatedTransport.Encoding;

/**
 * Base class of the gRPC call wrappers that account for message memory in admission control. Requests and unsent
 * responses are charged to the call's {@link Permit}, which is closed when the call ends. This class relies on the
 * transport to release the responses' memory and then call exactly one of {@code onComplete} and {@code onCancel}.
 */
abstract class ChargedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    final Permit permit;
    final StalledStreams stalledStreams;

    ChargedCall(ServerCall<Q, R> call, Permit permit, StalledStreams stalledStreams) {
        super(call);
        this.permit = permit;
        this.stalledStreams = stalledStreams;
    }

    /** Returns the response bytes that are charged in advance, so that small responses are never refused. */
    abstract int prepaidBytes();

    /** Called when the transport can accept more responses. */
    void onTransportReady() {}

    void onEnded() {
        permit.close();
    }

    /** Closes the call with an error, bypassing its handler. */
    void fail(RegistryException error) {
        GrpcErrors.close(this, error);
    }

    /** Returns the bytes that the transport holds until the client has received the response. */
    final long sizeOf(R response) {
        NegotiatedTransport transport = getAttributes().get(NegotiatedTransport.KEY);
        boolean json = transport != null && transport.encoding() == Encoding.JSON;
        return json ? MessageSizes.inJson(response) : MessageSizes.encoded(response);
    }

    final ServerCall.Listener<Q> wrapListener(ServerCall.Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            private boolean refused;

            @Override
            public void onMessage(Q request) {
                if (refused) {
                    return;
                }
                // A single request stays in memory until the call ends, so it is charged here. The handler of a request
                // stream charges what it retains itself, through Permit.holdState.
                boolean isSingleRequest = getMethodDescriptor().getType().clientSendsOneMessage();
                if (isSingleRequest && !permit.tryCharge(Resource.MEMORY, MessageSizes.inHeap(request))) {
                    refused = true;
                    fail(permit.refusal(Resource.MEMORY));
                    return;
                }
                super.onMessage(request);
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onReady() {
                onTransportReady();
                super.onReady();
            }

            @Override
            public void onCancel() {
                onEnded();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                onEnded();
                super.onComplete();
            }
        };
    }
}
