package io.omnirelay.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.omnirelay.agent.consul.CatalogInstance.Check;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsulChecksTest {
    private final ConsulChecks consul = new ConsulChecks();
    private final CatalogInstance own =
            ConsulJson.readInstance(new JsonObject()).withChecks(Stream.of(check("web", CatalogInstance.PASSING)));

    private static Check check(String id, String status) {
        return ConsulJson.readCheck(ConsulJson.object("CheckID", id, "Type", "http", "Status", status));
    }

    @Test
    void otherResultInConsul_countsWhileConsulAnswers() {
        consul.update(List.of(check("web", CatalogInstance.CRITICAL)));
        assertThat(consul.applyTo(own).status()).isEqualTo(CatalogInstance.CRITICAL);
        assertThat(consul.applyTo(own).gaps()).singleElement().asString().contains("web is critical in Consul");

        consul.markStale();
        assertThat(consul.applyTo(own)).isEqualTo(own);
    }

    @Test
    void checkThatOnlyConsulRuns_keepsItsLastResult() {
        consul.update(List.of(check("disk", CatalogInstance.WARNING)));
        consul.markStale();

        assertThat(consul.applyTo(own).status()).isEqualTo(CatalogInstance.WARNING);
        assertThat(consul.applyTo(own).gaps()).singleElement().asString().contains("disk runs only in Consul");
    }

    @Test
    void removalFromConsul_outlastsARestart_untilTheInstanceIsBack() {
        consul.restore(own.checks());
        consul.update(null);
        ConsulChecks restarted = new ConsulChecks();
        restarted.restore(consul.last().orElseThrow());
        assertThat(restarted.applyTo(own).status()).isEqualTo(CatalogInstance.CRITICAL);

        restarted.update(own.checks());
        assertThat(restarted.applyTo(own).status()).isEqualTo(CatalogInstance.PASSING);
    }

    @Test
    void reportsThatGoOnlyToConsul_count_andAreAGap() {
        Check passing = ConsulJson.readCheck(
                ConsulJson.object("CheckID", "beat", "Type", "ttl", "Status", CatalogInstance.PASSING));
        consul.update(List.of(passing));
        CatalogInstance seen = consul.applyTo(
                own.withChecks(Stream.of(passing.with(CatalogInstance.CRITICAL, CatalogInstance.TTL_EXPIRED))));

        assertThat(seen.status()).isEqualTo(CatalogInstance.PASSING);
        assertThat(seen.gaps()).singleElement().asString().contains("TTL updates only in Consul");
    }

    @Test
    void removalFromConsul_countsOnceItIsConfirmed() {
        consul.update(own.checks());
        consul.update(null);
        assertThat(consul.applyTo(own).status()).isEqualTo(CatalogInstance.PASSING);

        consul.update(null);
        assertThat(consul.applyTo(own).status()).isEqualTo(CatalogInstance.CRITICAL);
    }
}
