package io.omnirelay.transport.grpc;

import io.grpc.ManagedChannel;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;

/** grpc-java's server and client, each other's counterpart. */
class GrpcOverHttp2Test extends GrpcConformanceContract {
    @Override
    public ManagedChannel connect(InteropFixture to, TlsMaterial tls) {
        return OmniRelayChannel.builder("localhost", to.server.grpcPort())
                .tls(tls)
                .build();
    }

    @Override
    public String transport() {
        return "grpc;protobuf";
    }
}
