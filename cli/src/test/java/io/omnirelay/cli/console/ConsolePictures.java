package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the pictures of the docs, of the sample mesh. For review, it also leaves pictures of every view in {@code
 * target/console}, wide and narrow, for an administrator and for limited users. Runs only if it is named: {@code
 * -Dit.test=ConsolePictures}.
 */
class ConsolePictures {
    private static final Path IMAGES = Path.of("../docs/images");
    private static final Path REVIEW = Path.of("target", "console");
    private static final int BASE_PORT = 22_060;

    @TempDir
    Path directory;

    private void ok(String... args) {
        Cli.Result result = new Cli(directory).run(args);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    @Test
    @Timeout(600)
    void pictures() throws Exception {
        ok("quorum", "up", "--nodes", "1", "--base-port", Integer.toString(BASE_PORT), "--wait", "180");
        RunningConsole console = RunningConsole.start(directory.resolve("quorum"));
        try (Browser browser = Browser.open(directory.resolve("profile"))) {
            fill(console);
            Cli cli = new Cli(directory);
            String team = Viewer.grant(
                    cli,
                    directory,
                    "checkout-team",
                    "--as service --role checkout --calls checkout",
                    "--as operator --config checkout*");
            String documents = Viewer.grant(cli, directory, "checkout-config", "--as operator --config checkout*");
            Files.createDirectories(IMAGES);
            browser.visit(console.address() + "/console#mesh?peer=us-east-1-edge-2&map=yes");
            browser.await("/(suspect|left) since/.test(document.body.innerText)");
            browser.awaitText("Drain");
            save(browser, "mesh", 760, false);
            browser.visit(console.address() + "/console#shards");
            browser.awaitText("Approve");
            browser.awaitText("1,012");
            save(browser, "shards", 900, true);
            browser.visit(console.address() + "/console#services?name=checkout");
            browser.awaitText("Edit split");
            browser.awaitText("connected to");
            save(browser, "service", 640, false);
            browser.visit(console.address() + "/console#config?name=checkout");
            browser.awaitText("max-retries");
            browser.awaitText("first version");
            save(browser, "config", 520, true);
            browser.visit(console.address() + "/console#overview");
            // Some calls, so that the charts have something to show.
            for (int i = 0; !browser.text().matches("(?s).*The last [2-9]\\d s.*"); i++) {
                console.send("GET", "/meshkit/peers/checkout-" + (i % 5 + 1), "");
            }
            save(browser, "overview", 980, false);
            try (Viewer viewer = Viewer.logIn(browser, BASE_PORT, team)) {
                viewer.open("overview");
                save(browser, "team", 520, false);
                review(
                        viewer,
                        "team",
                        "services?name=checkout",
                        "mesh?peer=checkout-3",
                        "config?name=checkout",
                        "config?create=yes");
            }
            try (Viewer viewer = Viewer.logIn(browser, BASE_PORT, documents)) {
                review(viewer, "documents");
            }
            try (Viewer viewer =
                    Viewer.logIn(browser, BASE_PORT, Files.readString(directory.resolve("quorum/admin.token")))) {
                review(
                        viewer,
                        "admin",
                        "services?name=checkout",
                        "mesh?peer=checkout-3&map=yes",
                        "shards?namespace=lakehouse.events&map=yes",
                        "audit?revision=2");
            }
        } finally {
            console.process().destroyForcibly();
            ok("quorum", "down");
        }
    }

    private static void save(Browser browser, String name, int height, boolean dark) throws Exception {
        browser.save(IMAGES.resolve("console-" + name + ".png"), 1280, height, dark);
        assertThat(Accessibility.faults(browser)).as(name).isEmpty();
    }

    private static void review(Viewer viewer, String user, String... otherPlaces) throws Exception {
        Files.createDirectories(REVIEW);
        for (String place :
                Stream.concat(viewer.views().stream(), Stream.of(otherPlaces)).toList()) {
            viewer.open(place);
            String name = user + "-" + place.replaceAll("\\W", "-");
            viewer.browser().save(REVIEW.resolve(name + "-wide.png"), 1366, 768, false);
            viewer.browser().save(REVIEW.resolve(name + "-narrow.png"), 420, 900, false);
        }
        viewer.browser().press("Menu");
        viewer.browser().save(REVIEW.resolve(user + "-menu-narrow.png"), 420, 900, false);
        viewer.browser().press("Menu");
        assertThat(viewer.browser().complaints()).isEmpty();
    }

    private void addCheckout(RunningConsole console) throws Exception {
        console.fill(5, i -> """
                {"registerPeer": {"peer": {"id": "checkout-%d", "role": "checkout", "meshVersion": "%s", "region": "eu-central-1",
                  "zone": "eu-central-1a", "clusterId": "lakehouse-eu-central-1",
                  "endpoints": [{"transport": "grpc", "address": "10.7.0.%d:8443"}]}}}""".formatted(i + 1, i < 4 ? "1.4" : "1.5", i + 1));
        ok("mesh", "services", "put", "checkout", "--split", "1.4=90,1.5=10");
        ok("mesh", "peers", "cordon", "checkout-3", "--reason", "slow disk");
        for (int retries : new int[] {3, 5}) {
            Path file = Files.writeString(directory.resolve("checkout.yaml"), """
                    # The checkout service.
                    server:
                      port: 8080
                    payments:
                      url: "https://payments.example.org"
                      max-retries: %d
                      timeout: 5s
                    """.formatted(retries));
            String reason = retries == 3 ? "first version" : "retry more often";
            ok("mesh", "config", "put", "checkout", "-f", file.toString(), "--reason", reason);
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
        ok("mesh", "policies", "put", "quarantines", "--rpc", "QuarantinePeer", "--require-approvals", "1");
        ok(
                "mesh",
                "peers",
                "quarantine",
                "eu-central-1-worker-003",
                "--request-approval",
                "--yes",
                "--reason",
                "wrong results");
        console.post("/meshkit/leaders/nightly-report:campaign", """
                {"candidateId": "reporter-a", "ttl": "3600s"}""");
        addCheckout(console);
    }
}
