package greeter;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;

/** A reactive application on the framework's own Netty. It calls the greeters through a route and through a WebClient. */
@SpringBootApplication
public class Gateway {
    public static void main(String[] args) {
        SpringApplication.run(Gateway.class, args);
    }

    @Bean
    RouteLocator routes(RouteLocatorBuilder routes) {
        return routes.routes()
                .route(route -> route.path("/").uri("lb://greeter"))
                .build();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder loadBalancedWebClient() {
        return WebClient.builder();
    }

    @Bean
    RouterFunction<ServerResponse> call(WebClient.Builder builder) {
        return RouterFunctions.route()
                .GET("/call", request -> builder.build()
                        .get()
                        .uri("http://greeter/")
                        .retrieve()
                        .bodyToMono(String.class)
                        .flatMap(ServerResponse.ok()::bodyValue))
                .build();
    }
}
