package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.meshkit.testing.Await;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that must be finished in the console alone, and screens that must agree with what the registry does. */
@Timeout(180)
class ConsoleJobsIT {
    private static final int PORT = TestPorts.base(1);
    private static final int DNS_PORT = PORT + 8;

    @TempDir
    static Path directory;

    private static Cli cli;
    private static Browser browser;
    private static RunningConsole admin;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(directory.resolve("profile"));
        cli = new Cli(directory);
        cli.ok("quorum", "init", "--data", "" + context(), "--host", "127.0.0.1", "--base-port", "" + PORT);
        Files.writeString(
                context().resolve("node-1/server.yaml"), "dns: {port: " + DNS_PORT + "}\n", StandardOpenOption.APPEND);
        run("quorum up --wait 180");
        admin = RunningConsole.start(context());
        for (String cluster : List.of("east --state active --priority 9", "west", "north", "old")) {
            run("mesh clusters create " + cluster + " --region r --owner ops --ready true --ticket T-1");
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (admin != null) {
            admin.process().destroyForcibly();
        }
        if (cli != null) {
            cli.run("quorum", "down");
        }
    }

    @AfterEach
    void nothingWasWrong() {
        List<String> complaints = List.copyOf(browser.complaints());
        browser.complaints().clear();
        assertThat(complaints).isEmpty();
    }

    private static Path context() {
        return directory.resolve("quorum");
    }

    private static String run(String line) {
        return cli.ok(line.split(" "));
    }

    private static void visit(String place) {
        browser.visit(admin.address() + "/console" + place);
    }

    private static String read(String path) throws Exception {
        return admin.send("GET", "/meshkit/" + path, "").body();
    }

    private static void register(String id, String role, String cluster, String version, String address)
            throws Exception {
        admin.post("/meshkit/peers", """
                {"peer": {"id": "%s", "role": "%s", "clusterId": "%s", "meshVersion": "%s",
                  "endpoints": [{"transport": "grpc", "address": "%s"}]}}""".formatted(id, role, cluster, version, address));
    }

    private static void register(String id, String role) throws Exception {
        register(id, role, "", "", "127.0.0.1:1");
    }

    private static void store(String name, String content) throws Exception {
        admin.put("/meshkit/config/" + name, """
                {"text": {"format": "text", "content": "%s"}}""".formatted(content));
    }

    private static Viewer logIn(String token) throws InterruptedException {
        return Viewer.logIn(browser, PORT, token);
    }

    private static void pressTitled(String title) throws InterruptedException {
        String button = "document.querySelector('button[aria-label^=\"" + title + "\"]')";
        browser.await(button);
        browser.eval(button + ".click()");
    }

    private static void filter(String label, String text) throws InterruptedException {
        String input = "document.querySelector('input[aria-label=" + label + "]')";
        browser.await(input);
        browser.eval("(i => {i.value = '" + text + "'; i.dispatchEvent(new Event('change'))})(" + input + ")");
    }

    @Test
    void grant_isEnded_withAPreviewOfWhatRemains() throws Exception {
        Viewer.grant(cli, directory, "leaver", "--as operator --config leaver*");
        run("mesh access bindings create --principal leaver --role mesh.observe");
        visit("#access");

        pressTitled("Revoke mesh.operate from leaver");
        browser.awaitText("leaver keeps:\n\nRights\nmesh.observe everywhere\nTokens\n1 valid token");
        assertThat(Accessibility.faults(browser)).isEmpty();
        browser.confirm("Revoke", "has left the team");
        assertThat(read("access/bindings?principal=leaver"))
                .contains("mesh.observe")
                .doesNotContain("mesh.operate");

        pressTitled(
                "Revoke token " + read("access/tokens?principal=leaver").replaceAll("(?s).*?\"id\":\"(.*?)\".*", "$1"));
        browser.awaitText("Tokens\nnone");
        browser.confirm("Revoke", "has left the company");
        assertThat(read("access/tokens?principal=leaver")).doesNotContain("leaver");
    }

    @Test
    void cluster_isPromotedAndDemoted_withAPreviewOfWhereCallsGo() throws Exception {
        visit("#mesh");
        browser.follow("north");
        browser.press("Promote");
        browser.awaitText("Calls still go to east");
        browser.press("Cancel");

        browser.eval("document.querySelector('[name=demote-east]').click()");
        pressTitled("Promote north and demote east");
        browser.awaitText("Calls go to north");
        browser.type("ticket", "T-2");
        browser.awaitText("omnirelay mesh clusters promote north --from=east");
        assertThat(Accessibility.faults(browser)).isEmpty();
        browser.confirm("Promote", "east is down");
        assertThat(read("clusters/east")).contains("\"state\":\"passive\"");

        run("mesh clusters promote east --reason repaired --ticket T-3 --yes");
        browser.press("Demote");
        browser.awaitText("north becomes passive");
        browser.type("ticket", "T-3");
        browser.confirm("Demote", "east is back");
        assertThat(read("clusters/north")).contains("\"state\":\"passive\"");
    }

    @Test
    void limitedTeam_requestsApprovesAndAppliesAChange_andNoOtherTeamSeesIt() throws Exception {
        store("payments", "host: a\\nport: 1\\n");
        String ana = Viewer.grant(cli, directory, "ana", "--as operator --config payments*");
        String ben = Viewer.grant(cli, directory, "ben", "--as operator --config payments*");
        String other = Viewer.grant(cli, directory, "other", "--as operator --config other*");
        run("mesh policies put review --rpc PutConfig --require-approvals 1");
        try {
            try (Viewer viewer = logIn(ana)) {
                viewer.open("config?name=payments");
                viewer.edit("retries: 3\n");
                browser.press("Save");
                browser.confirm("Request approval", "retry more");
                browser.press("Discard my changes");
                viewer.open("approvals");
                browser.awaitText("Needs 1 more approval");
                assertThat(viewer.buttons()).containsExactly("Reject");
            }
            try (Viewer viewer = logIn(other)) {
                viewer.open("approvals");
                browser.awaitText("No changes are waiting");
            }
            try (Viewer viewer = logIn(ben)) {
                browser.awaitText("Open it, and approve or reject it");
                viewer.open("approvals");
                browser.awaitText("Config document payments");
                assertThat(browser.text()).contains("+retries: 3", "retry more").doesNotContain("options {");
                assertThat(Accessibility.faults(browser)).isEmpty();
                browser.act("Approve", "agreed");
                browser.awaitText("State\nApproved");
                assertThat(viewer.buttons()).containsExactly("Reject");
            }
            try (Viewer viewer = logIn(ana)) {
                viewer.open("approvals");
                browser.press("Apply change");
                browser.awaitText("No changes are waiting");
            }
            assertThat(read("config/payments")).contains("retries: 3", "\"updatedBy\":\"ana\"");
            visit("#audit?kind=approval");
            browser.awaitText("ana asked for approval to save config documents");
        } finally {
            run("mesh policies delete review --yes");
        }
    }

    @Test
    void split_withAPassiveCluster_showsTheSharesThatCallersGet() throws Exception {
        try (RealCallers callers = new RealCallers()) {
            for (String peer : List.of("a east 1", "b east 1", "c east 2", "d west 1", "e west 3")) {
                String[] fields = peer.split(" ", -1);
                register("shop-" + fields[0], "shop", fields[1], "v" + fields[2], callers.serve("shop-" + fields[0]));
            }
            visit("#services?name=shop");
            browser.press("Edit split");
            browser.awaitText("0 % of the traffic, on 1 instance");
            assertThat(browser.text())
                    .contains("67 % of the traffic, on 2 instances")
                    .doesNotContain("calls go to the passive");

            for (String wrong : List.of("-1", "0.5", "1001", "")) {
                browser.type("weight-0", wrong);
                assertThat(browser.text()).as(wrong).contains("The weight must be a whole number");
                assertThat(browser.eval("document.querySelector('main button.main').disabled"))
                        .isEqualTo("true");
            }
            browser.type("weight-0", "60");
            browser.type("weight-1", "30");
            browser.type("weight-2", "10");
            browser.press("Apply split");
            browser.awaitText("v3\t1\t0 %\t10 %");
            assertThat(browser.text())
                    .contains(
                            "v1\t2, and 1 on standby\t66.7 %\t60 %",
                            "10 % of the calls go to the passive cluster west");
            browser.confirm("Apply split", "a canary");
            browser.awaitText("in v3, which gets 10 %");

            Map<String, Double> shown = new TreeMap<>();
            for (String row : browser.eval("""
                    [...document.querySelectorAll('#instances .rows .row')]
                        .map(({children}) => `${children[0].innerText.trim()} ${children[3].innerText}`).join('|')""").split("\\|", -1)) {
                if (!row.endsWith("none")) {
                    shown.put(row.split(" ", -1)[0], Double.valueOf(row.split(" ", -1)[1]));
                }
            }
            assertThat(shown).containsOnlyKeys("shop-a", "shop-b", "shop-c", "shop-e");
            Await.until(() -> callers.overDns(DNS_PORT, "shop").containsKey("shop-e"));
            for (Map<String, Double> real :
                    List.of(callers.overDns(DNS_PORT, "shop"), callers.overXds(context(), "shop"))) {
                assertThat(real).containsOnlyKeys(shown.keySet());
                // The xDS client draws a subset at random. This is seven standard deviations.
                shown.forEach((id, share) -> assertThat(real.get(id)).as(id).isCloseTo(share, within(5.0)));
            }
        }
    }

    @Test
    void cancelledPlan_countsItsMovesApart() throws Exception {
        register("cart-0", "cart");
        register("cart-1", "cart");
        admin.post("/meshkit/rebalance-policies", """
                {"rebalancePolicy": {"namespace": "carts", "mode": "manual", "owners": "peers", "planPercentMax": 50}}""");
        admin.fill(4, i -> """
                {"upsertShard": {"shard": {"namespace": "carts", "shardId": "s-%d", "ownerNodeId": "cart-0"}}}""".formatted(i));
        visit("#shards?namespace=carts");
        browser.act("Plan", "uneven");
        browser.awaitText("0 of 2 moved, 2 pending");

        browser.press("Cancel plan");
        browser.awaitText("2 moves. The remaining moves are dropped");
        assertThat(browser.eval("[...document.querySelectorAll('dialog footer button')].map(each => each.innerText)"))
                .isEqualTo("Cancel,Cancel plan");
        browser.confirm("Cancel plan", "not now");

        browser.awaitText("0 of 2 moved, 2 cancelled");
        browser.awaitText("carts\tsteady");
    }

    @Test
    void drain_saysIfShardsHaveNowhereToGo() throws Exception {
        register("ledger-0", "ledger");
        admin.fill(3, i -> """
                {"upsertShard": {"shard": {"namespace": "ledger", "shardId": "s-%d", "ownerNodeId": "ledger-0"}}}""".formatted(i));
        visit("#mesh?peer=ledger-0");
        browser.press("Drain");
        browser.awaitText("3 shards have nowhere to go");
        assertThat(browser.text()).doesNotContain("will move");
        browser.confirm("Drain", "a new disk");
        browser.awaitText("3 shards have nowhere to go");

        register("ledger-1", "ledger");
        browser.awaitText("drained since");
    }

    @Test
    void peerOfADrainingCluster_isShownWithoutTraffic() throws Exception {
        register("mail-0", "mail", "old", "", "127.0.0.1:2");
        visit("#mesh?q=mail-0");
        browser.awaitText("mail-0\nalive");

        run("mesh clusters update old --state draining --ticket T-4");

        browser.awaitText("mail-0\nexcluded, cluster draining");
        assertThat(run("mesh services resolve mail -o json")).contains("cluster draining");
    }

    @Test
    void cordon_keepsItsAge_whenALabelChanges() throws Exception {
        register("hot-0", "hot");
        run("mesh peers cordon hot-0");
        visit("#overview");
        browser.await(
                "/hot-0 cordoned [2-9] s ago|hot-0 cordoned \\d\\d s ago/.test((dispatchEvent(new Event('resize')), document.body.innerText))");

        run("mesh peers update hot-0 --label rack=7");
        visit("#mesh?q=rack=7");
        browser.awaitText("hot-0\ncordoned");

        assertThat(browser.text())
                .containsPattern("hot-0\ncordoned .* ago")
                .doesNotContainPattern("cordoned [01] s ago");
    }

    @Test
    void tokenWithCurlyQuotes_getsAMessageAndAnotherTry() throws Exception {
        String token = Files.readString(context().resolve("admin.token")).strip();
        browser.visit("https://127.0.0.1:" + PORT + "/console");
        browser.awaitText("Bearer token");
        browser.type("token", "“" + token + "”");
        browser.press("Open");
        browser.awaitText("This is not a token");

        try (Viewer viewer = logIn(token)) {
            assertThat(viewer.views()).contains("quorum");
        }
    }

    @Test
    void clientCertificate_signsInWithoutAToken() throws Exception {
        String page = "https://127.0.0.1:" + PORT;
        try (Browser own = Browser.withCertificate(directory.resolve("with-certificate"), context(), page)) {
            own.visit(page + "/console#access");
            own.awaitText("Credential\nmtls");
            assertThat(own.text()).contains("mesh.admin everywhere").doesNotContain("Log out");
        }
    }

    @Test
    void shortNames_andPartsOfNames_areFound() throws Exception {
        store("Billing-EU", "a");
        // The newest entries are searched in another way than older ones.
        for (int i = 0; i < 110; i++) {
            store("noise", "n" + i);
        }
        visit("#audit?kind=config");
        browser.awaitText("operator/admin saved config document noise");
        filter("Who", "operator/admin");
        filter("Name", "ling-e");
        browser.awaitText("config document Billing-EU");
        assertThat(browser.text()).doesNotContain("noise");

        visit("#access");
        browser.awaitText("Check access");
        browser.type("principal", "operator/admin");
        browser.press("Check");
        browser.awaitText("Yes, by");

        run("mesh access bindings create --id brief --principal brief --role mesh.admin");
        browser.type("principal", "brief");
        browser.press("Check");
        browser.awaitText("Yes, by brief");
        run("mesh access bindings delete brief --yes");
        browser.awaitText("No, ");
        visit("#overview");
        visit("#access");
        assertThat(browser.text()).contains("Check access").doesNotContain("No, ");
    }

    @Test
    void saveWhoseResponseIsLost_isSentAgain_andAppliedOnce() throws Exception {
        store("fragile", "first-text");
        try (Viewer viewer = logIn(Viewer.grant(cli, directory, "careful", "--as operator --config fragile"))) {
            viewer.open("config?name=fragile");
            viewer.edit("changed-");
            browser.press("Save");
            browser.awaitText("+changed-first-text");
            browser.run("""
                    window.realFetch = fetch;
                    window.fetch = (url, request) => realFetch(url, request).then(response =>
                        (request.headers['idempotency-key'] ? Promise.reject(new TypeError('Failed to fetch')) : response))""");
            browser.type("reason", "once");
            browser.press("Save");
            browser.awaitText("It is unknown whether the change was applied");
            assertThat(browser.text()).doesNotContain("Failed to fetch");

            browser.run("window.fetch = realFetch");
            browser.press("Send again");

            browser.awaitText("Save fragile: done");
            assertThat(read("config/fragile")).contains("changed-first-text", "\"version\":2");
            assertThat(browser.text()).doesNotContain("while you were editing", "unsaved");
        }
    }

    @Test
    void everyView_fitsAPhone_evenWithLongNames() throws Exception {
        String name = "w".repeat(100);
        run("mesh clusters create " + name + " --region " + name + " --owner ops --ticket T-5");
        register(name, name, name, name, "127.0.0.1:3");
        store(name, name + name);
        run("mesh shards create " + name + " --count 1");
        run("mesh access bindings create --principal " + name + " --role mesh.read --config " + name);
        admin.post("/meshkit/peers/" + name + ":cordon", "{}");
        admin.post("/meshkit/leaders/" + name + ":campaign", "{\"candidateId\": \"" + name + "\", \"ttl\": \"600s\"}");
        browser.show(360, 800, false);
        try (Viewer viewer = logIn(Files.readString(context().resolve("admin.token")))) {
            List<String> places = new ArrayList<>(viewer.views());
            for (String place : List.of(
                    "mesh?peer=",
                    "mesh?cluster=",
                    "services?name=",
                    "config?name=",
                    "workers?lock=",
                    "shards?owner=",
                    "audit?kind=peer&name=")) {
                places.add(place + name);
            }
            places.addAll(List.of("config?create=yes", "workers?tab=workers", "audit?revision=3", "mesh?map=yes"));
            Map<String, String> tooWide = new TreeMap<>();
            for (String place : places) {
                viewer.open(place);
                tooWide.put(place, browser.eval("""
                        document.documentElement.scrollWidth <= innerWidth ? '' : [...document.querySelectorAll('body *')]
                            .filter(each => each.scrollWidth > innerWidth).map(each => `${each.tagName}.${each.className}`)"""));
            }
            tooWide.values().removeIf(String::isEmpty);
            assertThat(tooWide).isEmpty();
        } finally {
            browser.show(1280, 900, false);
        }
    }
}
