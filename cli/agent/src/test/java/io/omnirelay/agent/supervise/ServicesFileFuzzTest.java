package io.omnirelay.agent.supervise;

import io.meshkit.api.RegistryException;
import io.meshkit.testing.FuzzTarget;
import io.meshkit.testing.FuzzTargets;
import java.util.List;

/** The services and health checks of {@code mesh agent}. */
public final class ServicesFileFuzzTest extends FuzzTargets {

    @Override
    protected List<FuzzTarget> targets() throws Exception {
        return List.of(FuzzTarget.ofText("services-file", text -> ServicesFile.parse("file", text))
                .rejectsWith(RegistryException.class)
                .seeds("""
 services:
   - role: web
     endpoints: [{transport: tcp, address: "127.0.0.1:80"}]
     leaseTtl: 30s
     checks: ["tcp://127.0.0.1:80", {kind: http, interval: 10s, params: {url: "http://127.0.0.1/health"}}]
 """));
    }
}
