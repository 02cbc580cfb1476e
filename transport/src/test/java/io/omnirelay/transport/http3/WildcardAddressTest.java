package io.omnirelay.transport.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.omnirelay.transport.TestPki;
import io.omnirelay.transport.TlsMaterial;
import io.omnirelay.transport.client.http3.Http3Channel;
import io.omnirelay.transport.server.OmniRelayServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
class WildcardAddressTest {
    @ParameterizedTest
    @EnumSource(Http3Options.CongestionControl.class)
    void eachAddressOfTheHost_answersFromThatAddress(Http3Options.CongestionControl congestionControl)
            throws Exception {
        try (OmniRelayServer server = OmniRelayServer.builder()
                .host("0.0.0.0")
                .tls(TestPki.server())
                .executor(Runnable::run)
                .http3(new Http3Options(true, 256 << 10, 4 << 20, 10_000, 10, congestionControl))
                .start()) {
            for (String address : List.of("127.0.0.1", "127.0.0.2")) {
                Http3Channel channel = Http3Channel.builder(address, server.httpsPort())
                        .overrideAuthority("localhost")
                        .tls(TlsMaterial.trusting(TestPki.server().trustedCaPem()))
                        .connectTimeout(Duration.ofSeconds(30))
                        .build();
                try {
                    assertThat(HealthGrpc.newBlockingStub(channel)
                                    .check(HealthCheckRequest.getDefaultInstance())
                                    .getStatus())
                            .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
                } finally {
                    channel.shutdownNow();
                }
            }
        }
    }
}
