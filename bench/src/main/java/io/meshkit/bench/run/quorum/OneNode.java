package io.meshkit.bench.run.quorum;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.meshkit.client.Endpoint;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.OmniRelayChannel;

/**
 * One node, and what callers show it who do not go through the SDK.
 *
 * @param caPem of the CA that has signed its certificate
 * @param token bearer token
 * @param local the node if it runs on this machine, else nothing
 */
public record OneNode(Endpoint endpoint, String caPem, String token, LocalNodes local) {
    /** A new connection to its gRPC port. */
    public ManagedChannel connect() {
        return OmniRelayChannel.builder(endpoint.host(), endpoint.grpcPort())
                .tls(TlsMaterial.trusting(caPem))
                .build();
    }

    /** The channel, with the token on each call. */
    public Channel authorized(Channel channel) {
        Metadata credential = new Metadata();
        credential.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(credential));
    }
}
