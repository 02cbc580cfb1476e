package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.BlockingShardHandler;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.client.OwnedShard;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pages and dialogs that stay open in Chromium while the registry changes. */
@Timeout(180)
class ConsoleChangesIT {
    private static ConsoleSite site;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        site = new ConsoleSite(directory);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (site != null) {
            site.stop();
        }
    }

    @AfterEach
    void nothingWasWrong() {
        List<String> complaints = List.copyOf(site.browser.complaints());
        site.browser.complaints().clear();
        assertThat(complaints).isEmpty();
    }

    /** This runs before the nested tests, which leave problems behind. */
    @Test
    void followingTheReadmeAndTheGuides_leavesTheOverviewGreen() throws Exception {
        site.register("web-1", "web", "", "");
        site.admin.post("/meshkit/peers/web-1:leave", "{}");
        site.run("mesh shards create orders --count 4");
        site.run("mesh clusters create eu --region eu --owner edge-team --ticket T-1");
        site.register("edge-1", "edge", "eu", "");
        site.run("mesh clusters create east --region us-east --owner ops --state active --ticket OPS-1");
        site.run("mesh clusters create west --region us-west --owner ops --ticket OPS-1");
        site.register("orders-east", "orders", "east", "");
        site.register("orders-west", "orders", "west", "");
        site.run("mesh clusters update west --ready true --ticket OPS-1");
        site.run(
                "mesh clusters update east --failover-mode automatic --failover-target west --unhealthy-for 1m --ticket OPS-1");
        site.store("orders", "retries: 3");

        CountDownLatch acquired = new CountDownLatch(4);
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(site.context()))) {
            var unused = client.own("orders", new BlockingShardHandler() {
                @Override
                public void acquired(OwnedShard shard) {
                    acquired.countDown();
                }

                @Override
                public void release(OwnedShard shard) {}

                @Override
                public void lost(OwnedShard shard) {}
            });
            acquired.await();

            site.visit("overview");
            site.browser.awaitText("Nothing needs attention");
            assertThat(site.run("mesh services status"))
                    .containsPattern("worker .* background")
                    .doesNotContain("unavailable");
        }
    }

    @Nested
    class Dialogs extends ConsoleDialogs {
        Dialogs() {
            super(site);
        }
    }

    @Nested
    class Freshness extends ConsoleFreshness {
        Freshness() {
            super(site);
        }
    }

    @Nested
    class Reviews extends ConsoleReviews {
        Reviews() {
            super(site);
        }
    }
}
