package io.omnirelay.transport.grpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.omnirelay.test.v1.InteropServiceGrpc;
import io.omnirelay.test.v1.StreamingOutputRequest;
import io.omnirelay.transport.TlsMaterial;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A transport between a client and a server, on which the contracts make their calls. */
interface GrpcUnderTest {
    /** A channel to the fixture's server over the transport that is tested. */
    ManagedChannel connect(InteropFixture to, TlsMaterial tls);

    /** What stands between callers and that channel: nothing. */
    default Channel over(ManagedChannel made) {
        return made;
    }

    /** As in {@code NegotiatedTransport}. */
    String transport();

    InteropFixture fixture();

    /** What calls are made on. */
    Channel calls();

    default InteropServiceGrpc.InteropServiceBlockingStub blocking() {
        return InteropServiceGrpc.newBlockingStub(calls()).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    default InteropServiceGrpc.InteropServiceStub async() {
        return InteropServiceGrpc.newStub(calls()).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    static StreamingOutputRequest sizes(Integer... sizes) {
        return StreamingOutputRequest.newBuilder()
                .addAllResponseSizes(List.of(sizes))
                .build();
    }
}
