package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.Instance.Check;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsulChecksTest {
    private final ConsulChecks consul = new ConsulChecks();
    private final Instance own =
            ConsulJson.readInstance(new JsonObject()).withChecks(Stream.of(check("web", Instance.PASSING)));

    private static Check check(String id, String status) {
        return ConsulJson.readCheck(ConsulJson.object("CheckID", id, "Type", "http", "Status", status));
    }

    @Test
    void otherResultInConsul_countsWhileConsulAnswers() {
        consul.update(List.of(check("web", Instance.CRITICAL)));
        assertThat(consul.applyTo(own).status()).isEqualTo(Instance.CRITICAL);
        assertThat(consul.applyTo(own).gaps()).singleElement().asString().contains("web is critical in Consul");

        consul.markStale();
        assertThat(consul.applyTo(own)).isEqualTo(own);
    }

    @Test
    void checkThatOnlyConsulRuns_keepsItsLastResult() {
        consul.update(List.of(check("disk", Instance.WARNING)));
        consul.markStale();

        assertThat(consul.applyTo(own).status()).isEqualTo(Instance.WARNING);
        assertThat(consul.applyTo(own).gaps()).singleElement().asString().contains("disk runs only in Consul");
    }

    @Test
    void removalFromConsul_outlastsARestart_untilTheInstanceIsBack() {
        consul.restore(own.checks());
        consul.update(null);
        ConsulChecks restarted = new ConsulChecks();
        restarted.restore(consul.last().orElseThrow());
        assertThat(restarted.applyTo(own).status()).isEqualTo(Instance.CRITICAL);

        restarted.update(own.checks());
        assertThat(restarted.applyTo(own).status()).isEqualTo(Instance.PASSING);
    }

    @Test
    void reportsThatGoOnlyToConsul_count_andAreAGap() {
        Check passing =
                ConsulJson.readCheck(ConsulJson.object("CheckID", "beat", "Type", "ttl", "Status", Instance.PASSING));
        consul.update(List.of(passing));
        Instance seen =
                consul.applyTo(own.withChecks(Stream.of(passing.with(Instance.CRITICAL, Instance.TTL_EXPIRED))));

        assertThat(seen.status()).isEqualTo(Instance.PASSING);
        assertThat(seen.gaps()).singleElement().asString().contains("TTL updates only in Consul");
    }

    @Test
    void removalFromConsul_countsOnceItIsConfirmed() {
        consul.update(own.checks());
        consul.update(null);
        assertThat(consul.applyTo(own).status()).isEqualTo(Instance.PASSING);

        consul.update(null);
        assertThat(consul.applyTo(own).status()).isEqualTo(Instance.CRITICAL);
    }
}
