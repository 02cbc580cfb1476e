package greeter;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Replaces the sample's controller, which asks the discovery client and so fails with Consul alone while that is down. */
@RestController
class PortController {
    private final int port;
    private final RestClient http;

    PortController(@Value("${server.port}") int port, @LoadBalanced RestClient.Builder http) {
        this.port = port;
        this.http = http.build();
    }

    @GetMapping("/")
    String hello() {
        return "greeter-" + port + " says hello";
    }

    @GetMapping("/call")
    String call() {
        return http.get().uri("http://greeter/").retrieve().body(String.class);
    }
}
