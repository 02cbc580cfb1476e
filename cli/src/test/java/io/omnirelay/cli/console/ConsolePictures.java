package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the pictures of the docs, of the sample mesh. Runs only if it is named: {@code -Dit.test=ConsolePictures}. */
class ConsolePictures {
    private static final Path IMAGES = Path.of("../docs/images");
    private static final int BASE_PORT = 22_060;

    @TempDir
    Path directory;

    private void ok(String... args) {
        Cli.Result result = new Cli(directory).run(args);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    @Test
    void pictures() throws Exception {
        ok("quorum", "up", "--nodes", "1", "--base-port", Integer.toString(BASE_PORT), "--wait", "180");
        RunningConsole console = RunningConsole.start(directory.resolve("quorum"));
        try (Browser browser = Browser.open(directory.resolve("profile"))) {
            fill(console);
            Files.createDirectories(IMAGES);
            browser.visit(console.address() + "/console#mesh?peer=us-east-1-edge-2");
            browser.awaitText("suspect since");
            browser.awaitText("Drain");
            browser.save(IMAGES.resolve("console-mesh.png"), 1280, 760, false);
            assertThat(Accessibility.faults(browser)).isEmpty();
            browser.visit(console.address() + "/console#shards");
            browser.awaitText("Approve");
            browser.awaitText("1,012");
            browser.save(IMAGES.resolve("console-shards.png"), 1280, 900, true);
            assertThat(Accessibility.faults(browser)).isEmpty();
        } finally {
            console.process().destroyForcibly();
            ok("quorum", "down");
        }
    }

    /** The sample, and some trouble. */
    private void fill(RunningConsole console) throws Exception {
        ok("mesh", "import", "../samples/lakehouse-mesh.yaml");
        for (int i = 1; i <= 3; i++) {
            console.post("/meshkit/peers", """
                    {"peer": {"id": "us-east-1-edge-%d", "role": "gateway", "clusterId": "lakehouse-us-east-1", "region": "us-east-1",
                     "zone": "us-east-1b", "meshVersion": "2.8.1"}, "leaseTtl": "1s"}""".formatted(i));
        }
        ok("mesh", "peers", "cordon", "eu-central-1-gateway-002", "--reason", "new kernel", "--ticket", "OPS-417");
        for (String peer : new String[] {"eu-central-1-worker-007", "ap-southeast-1-worker-004"}) {
            ok("mesh", "peers", "drain", peer, "--no-wait", "--yes", "--reason", "rack 7 loses power at noon");
        }
        console.post("/meshkit/rebalance-policies", """
                {"rebalancePolicy": {"namespace": "orders", "mode": "approval", "owners": "peers", "peerSelector": "team=edge",
                 "settleTime": "1s", "planPercentMax": 50}}""");
        for (int i = 0; i < 12; i++) {
            console.post("/meshkit/shards", """
                    {"shard": {"namespace": "orders", "shardId": "orders-%02d", "ownerNodeId": "eu-central-1-gateway-001",
                     "strategyId": "rendezvous", "capacityHint": 1}}""".formatted(i));
        }
    }
}
