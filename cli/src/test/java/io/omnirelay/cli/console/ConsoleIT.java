package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The console of a real node, as {@code omnirelay console} shows it, in Debian's Chromium. */
@Timeout(120)
class ConsoleIT {
    private static final int BASE_PORT = TestPorts.base(1);
    private static final String MARKUP = "<img src=x onerror=\"document.title='run'\">";

    @TempDir
    static Path directory;

    private static Cli cli;
    private static Browser browser;
    private static RunningConsole admin;
    private static Instant serving;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(directory.resolve("profile"));
        cli = new Cli(directory.resolve("state"));
        cli.ok("quorum", "up", "--nodes", "1", "--base-port", Integer.toString(BASE_PORT), "--wait", "180");
        admin = RunningConsole.start(context());
        serving = Instant.now();
        admin.post("/meshkit/clusters", """
                {"options": {"changeTicket": "T-1"}, "cluster": {"id": "eu-1", "region": "eu", "owners": ["a@b.example"], "ready": true}}""");
        admin.fill(1_000, i -> """
                {"registerPeer": {"peer": {"id": "peer-%04d", "role": "worker", "clusterId": "eu-1",
                  "region": "eu", "zone": "eu-%d"}}}""".formatted(i, i % 3));
        admin.post("/meshkit/shards", """
                {"shard": {"namespace": "orders", "shardId": "s-1", "ownerNodeId": "peer-0001", "strategyId": "rendezvous"}}""");
    }

    private static Path context() {
        return directory.resolve("state").resolve("quorum");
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

    /** The complaints include what the page's security policy or the registry has refused. */
    @AfterEach
    void nothingWasWrong() {
        List<String> complaints = List.copyOf(browser.complaints());
        browser.complaints().clear();
        assertThat(complaints).isEmpty();
    }

    private static void visit(RunningConsole proxy, String place) {
        browser.visit(proxy.address() + "/console" + place);
    }

    @Test
    void eachView_showsItsRecords_accessibly() throws Exception {
        Map<String, String> expected = Map.of(
                "#mesh",
                "peer-0002",
                "#shards?namespace=orders",
                "s-1",
                "#quorum",
                "What node-1 holds",
                "#replication",
                "Replication is not configured",
                "#approvals?q=nothing",
                "No approval matches",
                "#transport",
                "Calls by transport",
                "#audit?kind=shard",
                "saved shard",
                "#access",
                "mesh.admin everywhere");
        Map<String, List<String>> faults = new TreeMap<>();
        for (Map.Entry<String, String> view : expected.entrySet()) {
            visit(admin, view.getKey());
            browser.awaitText(view.getValue());
            faults.put(view.getKey(), Accessibility.faults(browser));
        }
        faults.values().removeIf(List::isEmpty);
        assertThat(faults).isEmpty();
    }

    @Test
    void thousandPeers_onlyRowsInSightExist() throws Exception {
        visit(admin, "#mesh");
        browser.awaitText("all 1,0");

        browser.eval("scrollTo(0, document.body.scrollHeight)");

        browser.awaitText("peer-0999");
        assertThat(Integer.parseInt(browser.eval("document.querySelectorAll('.row').length")))
                .isLessThan(100);
    }

    @Test
    void changeMadeElsewhere_appears() throws Exception {
        visit(admin, "#mesh?peer=peer-0005");
        browser.awaitText("Who changed it");

        cli.ok("mesh", "peers", "cordon", "peer-0005", "--reason", "it is hot");

        browser.awaitText("cordoned since");
        browser.awaitText("it is hot");
    }

    @Test
    void action_isRehearsedThenMade() throws Exception {
        visit(admin, "#mesh?peer=peer-0006");
        browser.press("Cordon");
        browser.awaitText("peer-0006 stops getting calls");
        assertThat(admin.send("GET", "/meshkit/peers/peer-0006", "").body()).contains("\"adminState\":\"active\"");

        browser.type("reason", "it's hot — 90 °C");

        browser.awaitText("omnirelay mesh peers cordon peer-0006 --reason 'it'\\''s hot — 90 °C'");
        browser.press("Cordon");
        browser.awaitText("Uncordon");
        assertThat(admin.send("GET", "/meshkit/audit?kind=peer&name=peer-0006&descending=true&pageSize=1", "")
                        .body())
                .contains("it's hot — 90 °C");
    }

    private static Path contextOf(String principal, String roleAndOptions) throws IOException {
        cli.ok(("mesh access bindings create --principal " + principal + " --role " + roleAndOptions).split(" "));
        Path context = Files.createDirectories(directory.resolve(principal));
        Files.writeString(
                context.resolve("token"), cli.ok("mesh", "access", "tokens", "create", principal, "--secret-only"));
        Files.writeString(
                context.resolve("client.yaml"),
                Files.readString(context().resolve("client.yaml"))
                                .replaceAll("(?m)^(certificate|key|tokenFile):.*\n", "")
                                .replace("\"tls/ca.pem\"", "\"" + context().resolve("tls/ca.pem") + "\"")
                        + "tokenFile: token\n");
        return context;
    }

    @Test
    void quarantine_isSetAndLifted() throws Exception {
        visit(admin, "#mesh?peer=peer-0008");
        browser.awaitText("Quarantine");
        assertThat(Accessibility.faults(browser)).isEmpty();

        browser.act("Quarantine", "it answers nonsense");
        browser.awaitText("Administration\nquarantined");
        assertThat(admin.send("GET", "/meshkit/peers/peer-0008", "").body()).contains("\"quarantined\":true");

        browser.act("Unquarantine", "mended");
        browser.awaitText("Quarantine\n");
        assertThat(admin.send("GET", "/meshkit/peers/peer-0008", "").body()).doesNotContain("\"quarantined\":true");
    }

    @Test
    void approval_isAskedForGivenAndUsed_orRejected() throws Exception {
        cli.ok("mesh", "policies", "put", "drains", "--rpc", "DrainPeer", "--require-approvals", "1");
        Path other = contextOf("colleague", "mesh.admin");
        visit(admin, "#mesh?peer=peer-0009");
        browser.press("Drain");
        browser.awaitText("--request-approval");
        browser.type("reason", "new disk");
        browser.press("Request approval");
        browser.awaitText("Requested approval");
        visit(admin, "#approvals");
        browser.awaitText("Reject");
        assertThat(browser.text())
                .contains("Needs 1 more approval", "Peer peer-0009")
                .doesNotContain("Approve");
        String mine = browser.eval("document.querySelector('.approval a').innerText");

        cli.ok("mesh", "approvals", "approve", mine, "--yes", "--context", other.toString());
        browser.press("Apply change");
        browser.awaitText("No changes are waiting");
        visit(admin, "#mesh?peer=peer-0009");
        browser.awaitText("Resume");

        visit(admin, "#approvals");
        browser.awaitText("No changes are waiting");
        cli.ok(
                "mesh",
                "peers",
                "drain",
                "peer-0010",
                "--reason",
                MARKUP,
                "--request-approval",
                "--yes",
                "--context",
                other.toString());
        browser.act("Approve", "seen the graphs");
        browser.awaitText("State\nApproved");
        assertThat(browser.text()).contains("<img src=x", "seen the graphs");
        assertThat(Accessibility.faults(browser)).isEmpty();
        browser.act("Reject", "not today after all");
        browser.awaitText("No changes are waiting");
    }

    @Test
    void leader_isShownSinceItsElection() throws Exception {
        visit(admin, "#quorum");
        browser.awaitText("Observed by node-1");

        assertThat(Instant.parse(browser.eval("document.querySelector('td time').dateTime")))
                .isBefore(serving);
    }

    @Test
    void ownCalls_areNoUndeclaredDowngrades() throws Exception {
        visit(admin, "#transport");
        browser.awaitText("are excluded");
        assertThat(browser.text()).doesNotContain("browser");
        browser.follow("Include them");
        browser.awaitText("A web page such as this console");
        String undeclared =
                "import(new URL('console/api.js', location)).then(api => api.get('omnirelay/control/transport'))"
                        + ".then(found => found.downgrades.find(each => each.reason === 'undeclared').calls)";
        long before = Long.parseLong(browser.eval(undeclared));

        visit(admin, "?anew#quorum");
        browser.awaitText("Certificates of this node");

        assertThat(Long.parseLong(browser.eval(undeclared))).isEqualTo(before);
    }

    @Nested
    class Roles extends ConsoleRoles {
        Roles() {
            super(browser, cli, admin, directory, BASE_PORT);
        }
    }

    @Test
    void audit_withOlderEntries_losesNoneWhenNewOnesArrive() throws Exception {
        String register = "{\"peer\": {\"id\": \"audited\", \"role\": \"r%d\"}, \"replace\": true}";
        for (int i = 0; i < 55; i++) {
            admin.post("/meshkit/peers", register.formatted(i));
        }
        String rowCount = "document.querySelectorAll('table.audit tbody tr').length";
        visit(admin, "#audit?kind=peer&name=audited");
        browser.press("Older");
        browser.await(rowCount + " === 55");

        // The page's requests wait, so that it finds more than a page of new entries at once.
        browser.run("""
                window.realFetch = fetch;
                window.gate = Promise.withResolvers();
                window.fetch = (...request) => gate.promise.then(() => realFetch(...request))""");
        for (int i = 55; i < 110; i++) {
            admin.post("/meshkit/peers", register.formatted(i));
        }
        browser.run("window.fetch = realFetch; gate.resolve()");

        browser.await(rowCount + " === 110");
        cli.ok("mesh", "peers", "delete", "audited", "--yes");
    }

    @Test
    void search_findsSeveralLabels_andAnExactNameAmongManyMatches() throws Exception {
        for (String name : List.of("a0-x", "a1-x", "a2-x", "a3-x", "a4-x", "a5-x", "a6-x", "x")) {
            admin.put("/meshkit/config/" + name, """
                    {"document": {}, "setLabels": {"team": "shop", "is": "%s"}}""".formatted(name));
            admin.post("/meshkit/shards", """
                    {"shard": {"namespace": "many", "shardId": "%s"}}""".formatted(name));
            admin.post("/meshkit/peers", """
                    {"peer": {"id": "%sy", "role": "r", "meta": {"labels": {"team": "web"}}}}""".formatted(name));
        }

        for (String text : List.of("team=shop is=x", "team=shop,is=x", "x", "team=shop x")) {
            assertThat(firstSearchResult(text)).as(text).isEqualTo("#config?name=x");
        }
        assertThat(firstSearchResult("many/x")).isEqualTo("#shards?namespace=many&q=x");
        assertThat(firstSearchResult("team=web xy")).isEqualTo("#mesh?peer=xy");
    }

    private static String firstSearchResult(String text) throws InterruptedException {
        visit(admin, "#access");
        browser.key("/");
        browser.await("document.activeElement.name === 'search'");
        browser.insert(text);
        browser.await(
                "/^(More records|Use the arrow)/.test(document.querySelector('#search [role=status]').innerText)");
        String link = browser.eval("document.querySelector('#search a').hash");
        browser.press("Close");
        return link;
    }

    @Test
    void audit_showsThatAValueChangedItsType() throws Exception {
        admin.put("/meshkit/config/typed", "{\"document\": {\"port\": 8080}}");
        admin.put("/meshkit/config/typed", "{\"document\": {\"port\": \"8080\"}}");

        visit(admin, "#audit?kind=config&name=typed");
        browser.awaitText("config document typed");
        browser.eval("document.querySelector('.audit tbody a').click()");

        browser.awaitText("\"port\": \"8080\"");
    }

    @Test
    void revokedCredential_isExplained_withoutATokenForm() throws Exception {
        RunningConsole former = RunningConsole.start(contextOf("former", "mesh.read"));
        try {
            cli.ok("mesh", "access", "end", "former", "--yes");
            visit(former, "");

            browser.awaitText("Restart that command with a valid one");
            browser.awaitText("revoked");
            assertThat(browser.eval("document.querySelectorAll('input').length"))
                    .isEqualTo("0");
        } finally {
            former.process().destroyForcibly();
        }
    }

    @Test
    void markupInRecords_isText() throws Exception {
        String quoted = MARKUP.replace("\"", "\\\"");
        admin.post("/meshkit/peers", """
                {"peer": {"id": "odd", "role": "%s", "region": "%s", "zone": "%s", "meta": {"labels": {"<i>": "%s"}}}}""".formatted(quoted, quoted, quoted, quoted));

        visit(admin, "#mesh?peer=odd");

        browser.awaitText("Role\n" + MARKUP);
        assertThat(browser.eval("document.querySelectorAll('img').length")).isEqualTo("0");
        assertThat(browser.eval("document.title")).isEqualTo("Peers · MeshKit");
    }

    @Test
    void instanceThatIsDown_showsWhy_butACleanStopIsNoProblem() throws Exception {
        String id = "billing-7d9f8c6b5d-eu-central-1a-10-0-0-7-";
        admin.fill(3, i -> """
                {"registerPeer": {"peer": {"id": "%s%d", "role": "billing",
                  "endpoints": [{"transport": "grpc", "address": "127.0.0.1:1"}]}}}""".formatted(id, i));
        admin.post("/meshkit/peers/" + id + "1:leave", "{}");
        admin.post("/meshkit/peers/" + id + "2:leave", """
                {"down": {"reason": "check-failed", "message": "http: status 503: <img src=x> no database"}}""");

        visit(admin, "#services?name=billing");
        browser.show(390, 844, false);
        try {
            browser.awaitText("ago: http: status 503: <img src=x> no database");
            assertThat(browser.text()).contains("1 of 2 instances gets traffic", "Check failed", "Stopped");
            assertThat(browser.eval("[...document.querySelectorAll('html, .rows span, .rows a')]"
                            + ".some(each => each.scrollWidth > each.clientWidth)"))
                    .isEqualTo("false");
            assertThat(Accessibility.faults(browser)).isEmpty();
        } finally {
            browser.show(1280, 900, false);
        }

        visit(admin, "#overview");
        browser.awaitText(id + "2 check failed");
        assertThat(browser.text()).doesNotContain(id + "1 stopped");
    }

    @Test
    void pageOfANode_asksForAToken() throws Exception {
        browser.visit("https://127.0.0.1:" + BASE_PORT + "/console#mesh");
        browser.awaitText("Bearer token");

        assertThat(Accessibility.faults(browser)).isEmpty();
        browser.type("token", Files.readString(context().resolve("admin.token")).strip());
        browser.press("Open");

        browser.awaitText("peer-0002");
        browser.eval("window.held = 'a document'");
        browser.press("Log out");
        browser.awaitText("Bearer token");
        assertThat(browser.eval("typeof window.held"))
                .as("the state of the page")
                .isEqualTo("undefined");
    }

    @Test
    void withoutTheSecret_nothingIsServed() throws Exception {
        URI address = URI.create(admin.address());
        HttpRequest request =
                HttpRequest.newBuilder(address.resolve("/meshkit/peers")).build();

        HttpResponse<String> response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("omnirelay console");
        assertThat(admin.send("GET", "/@node-1/meshkit/quorum", "").body()).contains("\"node\":\"node-1\"");
        assertThat(admin.send("GET", "/control/peers", "").statusCode()).isEqualTo(200);
        assertThat(admin.send("GET", "/console", "").headers().firstValue("content-security-policy"))
                .isPresent();
    }
}
