package io.omnirelay.cli.ops.supervise;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.GeneralSecurityException;

/** Passes if the standard gRPC health service reports SERVING for the service in the URL's path, or for the server. */
final class GrpcCheck implements Probe {
    private final URI url;
    private final CheckTrust trust;

    GrpcCheck(ProbeParams params) {
        url = HealthChecks.url(params.required("url"));
        if (!url.getScheme().matches("grpcs?") || url.getPort() < 0) {
            throw new IllegalArgumentException("params.url must be grpc[s]://HOST:PORT[/SERVICE]");
        }
        trust = CheckTrust.of(params);
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException {
        ChannelCredentials credentials = url.getScheme().equals("grpc")
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(trust.managers())
                        .build();
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(url.getHost(), url.getPort()), credentials)
                .directExecutor()
                .build();
        try {
            ServingStatus status = HealthGrpc.newBlockingStub(channel)
                    .check(HealthCheckRequest.newBuilder()
                            .setService(url.getPath().replaceFirst("^/", ""))
                            .build())
                    .getStatus();
            return Outcome.of(status == ServingStatus.SERVING, "status " + status);
        } finally {
            channel.shutdownNow();
        }
    }
}
