package greeter;

import io.meshkit.client.MeshKitClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Is added to the Spring Boot applications, to show which transports their clients have used. */
@RestController
class SpringTransports {
    private final MeshKitClient client;

    SpringTransports(MeshKitClient client) {
        this.client = client;
    }

    @GetMapping("/transports")
    String transports() {
        return client.transportStats().calls().toString();
    }
}
