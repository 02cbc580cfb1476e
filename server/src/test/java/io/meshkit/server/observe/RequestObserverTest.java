package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.meshkit.v1.ListPeersRequest;
import io.meshkit.v1.ListPeersResponse;
import io.meshkit.v1.PeerServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestObserverTest {
    @Test
    void closedCall_doesNotReferToItsMessages() {
        List<ServerCall<ListPeersRequest, ListPeersResponse>> started = new ArrayList<>();
        new RequestObserver(new MetricRegistry(), () -> 0)
                .interceptCall(new DiscardingCall(), new Metadata(), (call, headers) -> {
                    started.add(call);
                    return new ServerCall.Listener<ListPeersRequest>() {};
                })
                .onMessage(ListPeersRequest.getDefaultInstance());
        ServerCall<ListPeersRequest, ListPeersResponse> observed = started.getFirst();
        observed.sendMessage(ListPeersResponse.getDefaultInstance());
        assertThat(observed).extracting("request", "response").doesNotContainNull();

        observed.close(Status.OK, new Metadata());

        assertThat(observed).extracting("request", "response").containsOnlyNulls();
    }

    private static final class DiscardingCall extends ServerCall<ListPeersRequest, ListPeersResponse> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(ListPeersResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<ListPeersRequest, ListPeersResponse> getMethodDescriptor() {
            return PeerServiceGrpc.getListPeersMethod();
        }
    }
}
