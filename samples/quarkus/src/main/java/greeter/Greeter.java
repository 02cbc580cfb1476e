package greeter;

import io.meshkit.client.LeaderLoop;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.PeerPicker;
import io.meshkit.client.ServiceRegistration;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerEndpoint;
import io.quarkus.logging.Log;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * The REST resource of the Quarkus sample, of which several instances run. Each registers itself in the registry,
 * discovers the others, and takes part in a leader election. The leader calls the others every five seconds.
 */
@Path("/")
@Singleton
public class Greeter {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final HttpClient http = HttpClient.newHttpClient();

    @ConfigProperty(name = "greeter.id")
    String id;

    @Inject
    MeshKitClient client;

    @Inject
    PeerPicker greeters;

    private volatile ServiceRegistration registration;
    private LeaderLoop leaderLoop;

    void onStartup(@Observes StartupEvent event) {
        leaderLoop = LeaderLoop.start(client, "greeter", id, TTL, this::greetOthers);
    }

    void onServerStarted(@ObservesAsync HttpServerStart server) {
        Peer self = Peer.newBuilder()
                .setId(id)
                .setRole("greeter")
                .addEndpoints(PeerEndpoint.newBuilder()
                        .setTransport("http")
                        .setAddress("127.0.0.1:" + server.config().getTcpPort()))
                .build();
        registration = ServiceRegistration.start(client, self, TTL);
    }

    void onShutdown(@Observes ShutdownEvent event) {
        if (registration != null) {
            registration.close();
        }
        leaderLoop.close();
    }

    /** Returns this instance's status, such as "greeter-8081 leads and knows greeter-8081 greeter-8082". */
    @GET
    public String hello() {
        return id + (leaderLoop.isLeading() ? " leads" : " follows") + " and knows "
                + greeters.candidates().stream().map(Peer::getId).collect(Collectors.joining(" "));
    }

    /** Called when this process is elected, and interrupted when it no longer leads. */
    private void greetOthers(LeaderLoop.Term term) throws InterruptedException {
        while (term.isLeading()) {
            for (Peer peer : greeters.candidates()) {
                if (!peer.getId().equals(id)) {
                    Log.infof("greeted: %s", greet(peer));
                }
            }
            Thread.sleep(5000);
        }
    }

    private String greet(Peer peer) throws InterruptedException {
        URI uri = URI.create("http://" + peer.getEndpoints(0).getAddress());
        try {
            return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException e) {
            return peer.getId() + " does not answer";
        }
    }
}
