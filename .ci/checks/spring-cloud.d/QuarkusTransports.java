package greeter;

import io.meshkit.client.MeshKitClient;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;

/** Is added to the Quarkus sample, to show which transports its client has used. */
@Path("/transports")
public class QuarkusTransports {
    @Inject
    MeshKitClient client;

    @GET
    public String transports() {
        return client.transportStats().calls().toString();
    }
}
