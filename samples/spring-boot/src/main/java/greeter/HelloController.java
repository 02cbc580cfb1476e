package greeter;

import java.util.stream.Collectors;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * The HTTP endpoints of the sample "greeter" service, which show service discovery, configuration and load balancing
 * through the registry.
 */
@RestController
class HelloController {
    private final Registration self;
    private final DiscoveryClient discovery;
    private final GreetingProperties greeting;
    private final RestClient http;

    HelloController(
            Registration self,
            DiscoveryClient discovery,
            GreetingProperties greeting,
            @LoadBalanced RestClient.Builder http) {
        this.self = self;
        this.discovery = discovery;
        this.greeting = greeting;
        this.http = http.build();
    }

    /** Returns a greeting and the discovered instances, such as "greeter-8081 says hello and knows greeter-8082". */
    @GetMapping("/")
    String hello() {
        String instanceIds = discovery.getInstances("greeter").stream()
                .map(ServiceInstance::getInstanceId)
                .sorted()
                .collect(Collectors.joining(" "));
        return self.getInstanceId() + " says " + (greeting.getWord() + " ").repeat(greeting.getTimes())
                + "and knows " + instanceIds;
    }

    /** Calls the greeter service through the load balancer, and returns the chosen instance's response. */
    @GetMapping("/call")
    String call() {
        return http.get().uri("http://greeter/").retrieve().body(String.class);
    }
}
