package io.meshkit.bench.systems;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.TransportMode;
import org.junit.jupiter.api.Test;

class ClientTransportTest {
    @Test
    void parse_plainSuffix_keepsTheTransport() {
        assertThat(ClientTransport.parse("grpc")).isEqualTo(new ClientTransport(TransportMode.GRPC, false));
        assertThat(ClientTransport.parse("grpc-plain")).isEqualTo(new ClientTransport(TransportMode.GRPC, true));
        assertThat(ClientTransport.parse("http3-plain")).isEqualTo(new ClientTransport(TransportMode.HTTP3, true));
    }
}
