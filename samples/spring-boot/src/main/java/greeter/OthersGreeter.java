package greeter;

import io.meshkit.client.LeaderLoop;
import io.meshkit.client.PeerPicker;
import io.meshkit.v1.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** The task that only the leader runs. */
@Component
class OthersGreeter implements LeaderLoop.Work {
    private static final Logger LOG = LoggerFactory.getLogger(OthersGreeter.class);

    private final RestClient http = RestClient.create();
    private final String id;
    private final PeerPicker greeters;

    OthersGreeter(@Value("${meshkit.registration.id}") String id, PeerPicker greeters) {
        this.id = id;
        this.greeters = greeters;
    }

    /** Called when this process is elected, and interrupted when it no longer leads. */
    @Override
    public void lead(LeaderLoop.Term term) throws InterruptedException {
        while (term.isLeading()) {
            for (Peer peer : greeters.candidates()) {
                if (!peer.getId().equals(id)) {
                    LOG.info("greeted: {}", greet(peer));
                }
            }
            Thread.sleep(5000);
        }
    }

    private String greet(Peer peer) {
        try {
            return http.get()
                    .uri("http://" + peer.getEndpoints(0).getAddress())
                    .retrieve()
                    .body(String.class);
        } catch (RestClientException e) {
            return peer.getId() + " does not answer";
        }
    }
}
