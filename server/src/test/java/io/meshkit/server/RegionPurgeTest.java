package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.ReleaseConfigRequest;
import org.junit.jupiter.api.Test;

/** Releases and purges reach a follower region. */
class RegionPurgeTest extends TwoRegions {
    private static ConfigText text(String content) {
        return ConfigText.newBuilder().setContent(content).build();
    }

    private static String audit(MemoryRegion region) {
        return region.client
                .audit()
                .list(ListAuditRequest.getDefaultInstance())
                .toList()
                .toString();
    }

    @Test
    void follower_hasTheCandidate_andRemovesItAfterAPurge() {
        eu.client.config().put("app", text("clean"));
        eu.client
                .config()
                .release(ReleaseConfigRequest.newBuilder()
                        .setName("app")
                        .setText(text("hunter2"))
                        .setPlan(ConfigReleasePlan.newBuilder().addPercentages(5))
                        .build());
        Await.until(() -> audit(us).contains("hunter2"));
        assertThat(us.client.config().get("app")).isEqualTo(eu.client.config().get("app"));
        eu.client.config().abort("app");
        Await.until(() -> audit(us).contains("AbortConfigRelease"));

        eu.client
                .config()
                .purge(PurgeConfigRequest.newBuilder()
                        .setOptions(WHY)
                        .setName("app")
                        .setAll(true)
                        .build());

        Await.until(() -> !audit(eu).contains("hunter2") && !audit(us).contains("hunter2"));
        assertThat(audit(us)).contains("clean", "purged_by");
    }
}
