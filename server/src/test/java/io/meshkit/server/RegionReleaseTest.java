package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.client.CallSettings;
import io.meshkit.client.ConfigReporter;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ListReleaseReportsRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import org.junit.jupiter.api.Test;

/** The primary's leader hears from the instances of a follower region. */
class RegionReleaseTest extends TwoRegions {
    @Test
    void rejectionInAFollower_abortsTheRelease() {
        eu.client.config().put("app", ConfigText.newBuilder().setContent("old").build());
        eu.client
                .config()
                .release(ReleaseConfigRequest.newBuilder()
                        .setName("app")
                        .setText(ConfigText.newBuilder().setContent("new"))
                        .setPlan(ConfigReleasePlan.newBuilder().addInstances("far"))
                        .build());
        ConfigDocument record = eu.client.config().get("app");

        try (ConfigReporter reporter = us.client.config().reporter("far")) {
            reporter.rejected(reporter.select(record), "it does not work here");
            Await.until(() -> eu.client.config().get("app").getRelease().hasEndedAt());
        }

        assertThat(eu.client.config().get("app").getRelease().getOutcome())
                .isEqualTo("instance far in us rejected the candidate");
    }

    @Test
    void reportsOnARelease_areOnlyForOtherRegions() {
        assertThatThrownBy(() -> us.client.call(
                        ConfigServiceGrpc.getListReleaseReportsMethod(),
                        ListReleaseReportsRequest.newBuilder().setName("app").build(),
                        CallSettings.DEFAULT))
                .hasMessageContaining("only the nodes of other regions");
    }
}
