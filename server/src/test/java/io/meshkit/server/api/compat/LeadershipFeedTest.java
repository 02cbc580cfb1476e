package io.meshkit.server.api.compat;

import static io.meshkit.server.api.compat.Make.change;
import static io.meshkit.server.api.compat.Make.delete;
import static io.meshkit.server.api.compat.Make.led;
import static io.meshkit.server.api.compat.Make.put;
import static io.meshkit.server.api.compat.Make.record;
import static io.meshkit.server.api.compat.Make.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.WatchResponse;
import io.omnirelay.mesh.control.v1.LeadershipEvent;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeadershipFeedTest {
    private static List<String> sent(WatchResponse message) {
        return new LeadershipFeed(new ScopeFilter(""))
                .translate(message).stream().map(LeadershipFeedTest::text).toList();
    }

    private static String text(LeadershipEvent event) {
        return event.getKind().name().substring("LEADERSHIP_EVENT_KIND_".length()) + " " + event.getScope() + " "
                + event.getLeaderId() + " " + event.getToken().getFenceToken();
    }

    @Test
    void initialState_reportsOnlyScopesThatAreLed() {
        assertThat(sent(state(record(led("a", "n1", 7)), record(led("b", "", 8)))))
                .containsExactly("SNAPSHOT a n1 7");
    }

    @Test
    void election_isANewFencingToken() {
        assertThat(sent(change(9, "Campaign", put(record(led("a", "", 7)), record(led("a", "n1", 8))))))
                .containsExactly("ELECTED a n1 8");
        assertThat(sent(change(9, "Campaign", put(null, record(led("a", "n1", 1))))))
                .containsExactly("ELECTED a n1 1");
        assertThat(sent(change(9, "Campaign", put(record(led("a", "n1", 8)), record(led("a", "n1", 8))))))
                .as("a candidate queues up")
                .isEmpty();
    }

    @Test
    void end_saysHow_andWhoIsNext() {
        assertThat(sent(change(9, "Resign", put(record(led("a", "n1", 7)), record(led("a", "n2", 8))))))
                .containsExactly("STEPPED_DOWN a n1 7", "ELECTED a n2 8");
        assertThat(sent(change(9, "SettleLeases", put(record(led("a", "n1", 7)), record(led("a", "", 7))))))
                .containsExactly("EXPIRED a n1 7");
        assertThat(sent(change(9, "Campaign", put(record(led("a", "n1", 7)), record(led("a", "n1", 8))))))
                .as("a new process under the same id")
                .containsExactly("LOST a n1 7", "ELECTED a n1 8");
        assertThat(sent(change(9, "DeleteLeadership", delete(record(led("a", "", 7))))))
                .isEmpty();
    }

    @Test
    void scope_isFoundInAnyCase_andNoOtherIsRevealed() {
        LeadershipFeed feed = new LeadershipFeed(new ScopeFilter(" Placement "));
        assertThat(feed.translate(state(record(led("placement", "n1", 7)), record(led("placement-2", "n1", 8)))))
                .extracting(LeadershipEvent::getScope)
                .containsExactly("placement");
        assertThat(feed.translate(change(9, "DeleteLeadership", delete(record(led("PLACEMENT", "n1", 7))))))
                .hasSize(1);
        assertThat(feed.translate(change(9, "Campaign", put(null, record(led("other", "n1", 1))))))
                .isEmpty();
    }

    @Test
    void correlation_isAUuid_theSameForOneRequest() {
        LeadershipFeed feed = new LeadershipFeed(new ScopeFilter(""));
        List<LeadershipEvent> events =
                feed.translate(change(9, "Resign", put(record(led("a", "n1", 7)), record(led("a", "n2", 8)))));

        assertThat(UUID.fromString(events.get(0).getCorrelationId()).toString())
                .isEqualTo(events.get(1).getCorrelationId());
        assertThat(UUID.fromString(feed.translate(state(record(led("a", "n1", 7))))
                        .getFirst()
                        .getCorrelationId()))
                .isEqualTo(new UUID(0, 0));
    }
}
