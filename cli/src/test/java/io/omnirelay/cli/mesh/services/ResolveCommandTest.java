package io.omnirelay.cli.mesh.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ResolveServiceResponse;
import io.omnirelay.cli.CommandFixture;
import org.junit.jupiter.api.Test;

class ResolveCommandTest extends CommandFixture {
    @Test
    void names_omitThePeersThatGetNoCalls() {
        ResolveServiceResponse.Builder response = ResolveServiceResponse.newBuilder();
        response.addEndpointsBuilder().setPeerId("serving");
        response.addEndpointsBuilder().setPeerId("standby").setPriority(1);
        response.addEndpointsBuilder().setPeerId("stopped").setLeftOut("left");
        registry.server().on("ResolveService", request -> response.build());

        assertThat(cli.ok("mesh", "services", "resolve", "web", "-o", "name")).isEqualTo("serving\nstandby\n");
        assertThat(cli.ok("mesh", "services", "resolve", "web")).contains("stopped");
    }
}
