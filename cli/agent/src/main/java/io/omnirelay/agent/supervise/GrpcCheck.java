package io.omnirelay.agent.supervise;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A health check of {@code mesh run} and {@code mesh agent} that uses the standard gRPC health service. It passes if
 * the service in the URL's path, or else the whole server, is SERVING.
 */
final class GrpcCheck implements Probe {
    private final boolean secure;
    private final CheckTarget target;
    /** Supplies the HTTP/2 authority and the TLS host name: the Host header, the server name, or else the URL. */
    private final CheckUrl authority;

    private final String service;
    private final CheckHeaders headers;
    private final Metadata metadata = new Metadata();
    private final CheckTrust trust;

    /**
     * The IP address that last responded, reused for the next check. Otherwise, choosing among several addresses needs
     * a test connection, which servers may log as an error.
     */
    private volatile @Nullable InetAddress lastWorkingAddress;

    GrpcCheck(ProbeParams params) {
        CheckUrl url = CheckUrl.parse(params.required("url"));
        if (!url.scheme().matches("grpcs?") || url.port() < 0) {
            throw new IllegalArgumentException("params.url must be grpc[s]://HOST:PORT[/SERVICE]");
        }
        secure = url.scheme().equals("grpcs");
        target = new CheckTarget(url.host(), url.port(), params.timeout());
        service = new String(CheckUrl.decode(url.path().substring(1)), StandardCharsets.UTF_8);
        headers = new CheckHeaders(params, url);
        trust = CheckTrust.of(params);
        authority = headers.value("Host")
                .or(() -> Optional.of(trust.serverName()).filter(name -> !name.isEmpty()))
                .map(host -> CheckUrl.parse("grpc://" + host))
                .orElse(url);
        headers.all().stream()
                .filter(header -> !header.getKey().equalsIgnoreCase("Host"))
                .forEach(header -> metadata.put(
                        Metadata.Key.of(header.getKey(), Metadata.ASCII_STRING_MARSHALLER), header.getValue()));
    }

    @Override
    public Outcome run() throws IOException, GeneralSecurityException, InterruptedException {
        ChannelCredentials credentials = secure
                ? TlsChannelCredentials.newBuilder()
                        .trustManager(trust.trustManager(authority.host()))
                        .build()
                : InsecureChannelCredentials.create();
        InetAddress address = chooseAddress();
        lastWorkingAddress = null;
        // Omit the port if the host name has an underscore, because gRPC cannot parse such an authority.
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(address.getHostAddress(), target.port()), credentials)
                .overrideAuthority(authority.host().contains("_") ? authority.host() : authority.authority())
                .directExecutor()
                .build();
        try {
            ServingStatus status = HealthGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                    .check(HealthCheckRequest.newBuilder().setService(service).build())
                    .getStatus();
            lastWorkingAddress = address;
            return Outcome.of(status == ServingStatus.SERVING, "status " + status);
        } catch (StatusRuntimeException e) {
            // Masks the request's secrets, which the server's error text may repeat.
            return Outcome.of(false, headers.redact(describe(e)));
        } finally {
            channel.shutdownNow();
        }
    }

    /** Returns the error's message and innermost cause, without gRPC's dump of the channel pipeline. */
    private static String describe(StatusRuntimeException e) {
        String cause = "";
        for (Throwable nestedCause = e.getCause(); nestedCause != null; nestedCause = nestedCause.getCause()) {
            cause = nestedCause.getMessage() == null ? cause : ": " + nestedCause.getMessage();
        }
        return String.valueOf(e.getMessage()).replaceFirst("(?s)\nChannel Pipeline.*", "") + cause;
    }

    private InetAddress chooseAddress() throws IOException, InterruptedException {
        List<InetAddress> addresses = target.addresses();
        InetAddress preferredAddress = addresses.size() == 1 ? addresses.getFirst() : lastWorkingAddress;
        if (preferredAddress != null && addresses.contains(preferredAddress)) {
            return preferredAddress;
        }
        try (Socket socket = target.connect(addresses)) {
            return socket.getInetAddress();
        }
    }
}
