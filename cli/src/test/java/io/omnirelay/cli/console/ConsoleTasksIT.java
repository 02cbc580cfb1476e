package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tasks for which people open the console, done in Chromium against a quorum of three nodes. */
@Tag("nightly")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleTasksIT {
    private static final String SETTINGS = "# <b>Orders</b>\nport: 8080\nhost: a\nzone: b\nretries: 3\n";

    @TempDir
    static Path directory;

    private static Cli cli;
    private static Browser browser;
    private static RunningConsole console;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.open(directory.resolve("profile"));
        cli = new Cli(directory);
        cli.ok("quorum", "up", "--base-port", Integer.toString(TestPorts.base(3)), "--wait", "180");
        console = RunningConsole.start(directory.resolve("quorum"));
        visit("");
        browser.awaitText("The registry is empty");
        console.fill(12, i -> """
                {"registerPeer": {"peer": {"id": "orders-%d", "role": "orders", "meshVersion": "%s",
                  "endpoints": [{"transport": "grpc", "address": "10.7.0.%d:8443"}]}}}""".formatted(i, i < 9 ? "1.4" : "1.5", 12 - i));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (console != null) {
            console.process().destroyForcibly();
        }
        if (cli != null) {
            cli.run("quorum", "down");
        }
    }

    /** The complaints include whatever the content security policy has refused. */
    @AfterEach
    void noScriptFailed() {
        assertThat(browser.complaints()).isEmpty();
    }

    private static void visit(String place) {
        browser.visit(console.address() + "/console" + place);
    }

    private static void assertAccessible() throws Exception {
        assertThat(Accessibility.faults(browser)).isEmpty();
    }

    private static void store(String name, String content) throws Exception {
        Path file = Files.writeString(directory.resolve(name + ".yaml"), content);
        cli.ok("mesh", "config", "put", name, "-f", file.toString());
    }

    private static String stored(String name) {
        return cli.ok("mesh", "config", "get", name);
    }

    /** Selects a line of the editor, counted from 0, and types over it. */
    private static void typeOverLine(int line, String text) throws InterruptedException {
        browser.await("document.querySelector('.CodeMirror')?.CodeMirror.getOption('readOnly') === false");
        browser.eval("""
                (editor => {editor.focus(); editor.setSelection({line: %d, ch: 0}, {line: %d})})(
                    document.querySelector('.CodeMirror').CodeMirror)""".formatted(line, line));
        browser.insert(text);
    }

    @Test
    void serviceWithoutTraffic_isExplained() throws Exception {
        console.post("/meshkit/peers", """
                {"peer": {"id": "billing-1", "role": "billing", "endpoints": [{"transport": "grpc", "address": "10.8.0.1:80"}]}}""");
        console.post("/meshkit/peers", """
                {"peer": {"id": "billing-2", "role": "billing"}}""");
        console.post("/meshkit/peers/billing-1:cordon", "{}");

        visit("#overview");
        browser.awaitText("1 without traffic");
        browser.awaitText("on 3 nodes");
        assertAccessible();
        browser.follow("billing");

        browser.awaitText("This service gets no traffic");
        browser.awaitText("DNS is disabled on node-");
        browser.awaitText("connected to node-1, node-2, node-3");
        assertThat(browser.text()).contains("cordoned (1 instance)", "Excluded: no grpc");
        assertAccessible();
        console.post("/meshkit/peers/billing-1:uncordon", "{}");
        browser.awaitText("1 of 2 instances gets traffic");
    }

    @Test
    void tenPercent_isShiftedToACanary() throws Exception {
        cli.ok("mesh", "services", "put", "orders", "--split", "1.4=100,1.5=0", "--retries", "2", "--label", "a=b");
        visit("#services");
        browser.follow("orders");
        browser.awaitText("Its subset 1-5 has weight 0");

        browser.press("Edit split");
        browser.awaitText("Add subset");
        browser.type("weight-0", "90");
        browser.type("weight-1", "10");
        browser.awaitText("10 % of the traffic, on 3 instances");
        browser.press("Apply split");
        browser.awaitText("1-5\t3\t0 %\t10 %");
        assertAccessible();
        assertThat(console.send("GET", "/meshkit/services/orders", "").body()).contains("\"weight\":100");
        browser.confirm("Apply split", "canary");

        browser.awaitText("in 1-5, which gets 10 %");
        assertThat(console.send("GET", "/meshkit/services/orders", "").body())
                .contains("\"weight\":90}", "\"weight\":10}", "\"retries\":2", "\"a\":\"b\"");
    }

    @Test
    void configFile_isChangedAndRolledBack() throws Exception {
        String windows = SETTINGS.replace("\n", "\r\n");
        store("orders", windows);
        visit("#config");
        browser.follow("orders");

        typeOverLine(4, "port: 1");
        browser.awaitText("Line 5: duplicated mapping key");
        assertThat(browser.eval("document.querySelector('.cm-comment').innerText"))
                .isEqualTo("# <b>Orders</b>");
        // The check of the syntax merges nothing, so it does not notice that these numbers cannot be merged.
        assertThat(browser.eval(
                        "import('./console/editor.js').then(editor => editor.validate('yaml', '<<: 1\\n<<: 2'))"))
                .isEqualTo("null");
        typeOverLine(4, "retries: 5");
        browser.awaitText("You have unsaved changes");
        assertAccessible();
        browser.press("Save");
        browser.awaitText("+retries: 5");
        assertThat(stored("orders")).isEqualTo(windows);
        browser.confirm("Save", "retry more");
        assertThat(stored("orders")).isEqualTo(windows.replace("retries: 3", "retries: 5"));

        browser.awaitText("retry more");
        browser.follow("Version 1");
        browser.awaitText("+retries: 3");
        browser.act("Roll back", "too many retries");
        browser.awaitText("Version 3");
        assertThat(stored("orders")).isEqualTo(windows);
    }

    @Test
    void rejectedConfig_isShownWithItsReasonAsText() throws Exception {
        store("reported", SETTINGS);
        visit("#config?name=reported");
        browser.awaitText("No running instance has reported");
        String revision = console.send("GET", "/meshkit/config/reported", "")
                .body()
                .replaceAll("(?s).*\"modRevision\":(\\d+).*", "$1");

        console.post("/meshkit/config:report", """
                {"reports": [{"name": "reported", "instance": "a", "applied": {"revision": %1$s, "version": 1}},
                  {"name": "reported", "instance": "b", "rejected": {"revision": %1$s, "version": 1},
                   "reason": "<b>port</b> is taken"}]}""".formatted(revision));

        browser.awaitText("1 of 2 instances have version 1. 1 rejected it.");
        browser.eval("document.querySelector('.reports summary').click()");
        browser.awaitText("Rejected version 1. <b>port</b> is taken");
        assertAccessible();
    }

    @Test
    void configSavedBySomeoneElse_isNotOverwritten() throws Exception {
        store("shared", SETTINGS);
        visit("#config?name=shared");
        typeOverLine(4, "retries: 5");
        browser.press("Save");
        browser.awaitText("+retries: 5");

        String theirs = SETTINGS.replace("8080", "9090");
        store("shared", theirs);
        browser.type("reason", "retry more");
        browser.awaitText("Someone else changed this document first");
        browser.press("Cancel");

        browser.awaitText("saved version 2 while you were editing");
        assertThat(stored("shared")).isEqualTo(theirs);
        browser.press("Merge both changes");
        browser.act("Save", "retry more");
        assertThat(stored("shared")).isEqualTo(theirs.replace("retries: 3", "retries: 5"));
    }

    @Test
    void largeDocument_isComparedAndMergedLineByLine() throws Exception {
        visit("");
        browser.await("document.readyState === 'complete'");
        assertThat(browser.eval("""
                import(new URL('diff.js', document.querySelector('script[type=module]').src)).then(({diffLines, merge}) => {
                  const text = line => Array.from({length: 70000}, (_, i) => line(i) + '\\n').join('');
                  const changed = (old, now) => diffLines(text(old), text(now)).filter(line => /^[-+]/.test(line)).length;
                  const editing = (...rests) => text(i => (rests.includes(i % 4) ? 'new' + i : i));
                  return [
                    changed(i => i, i => ' ' + i),
                    changed(i => i, i => (i % 140 === 70 ? 'new' : i)),
                    changed(i => i, i => (i < 100 ? i : 70099 - i)),
                    merge(editing(), editing(0), editing(2)) === editing(0, 2),
                    merge(editing(), editing(0), editing(1))];
                }).catch(String)""")).isEqualTo("140000,1000,139800,true,false");
    }

    @Test
    void lockHolder_isFound() throws Exception {
        for (String candidate : List.of("reporter-a", "reporter-b")) {
            console.post("/meshkit/leaders/nightly-report:campaign", """
                    {"candidateId": "%s", "ttl": "3600s", "queue": true}""".formatted(candidate));
        }
        String token = console.send("GET", "/meshkit/leaders/nightly-report", "")
                .body()
                .replaceAll("(?s).*\"fencingToken\":(\\d+).*", "$1");
        visit("#workers");
        browser.follow("nightly-report");

        browser.awaitText("Held by\nreporter-a");
        assertThat(browser.text()).contains("Fencing token\n" + token, "reporter-b since");
        assertAccessible();
        console.post("/meshkit/leaders/nightly-report:resign", "{\"candidateId\": \"reporter-a\"}");
        browser.awaitText("Held by\nreporter-b");
    }

    @Test
    void peer_isFoundByItsIpAddress() throws Exception {
        visit("#access");

        browser.key("/");
        browser.await("document.activeElement.name === 'search'");
        browser.insert("10.7.0.1");
        browser.awaitText("10.7.0.12:8443");
        assertAccessible();
        browser.key("Enter");

        browser.await("document.getElementById('peer')?.innerText === 'orders-11'");
    }

    @Test
    void previews_nameTheShardsThatMove() throws Exception {
        console.post("/meshkit/rebalance-policies", """
                {"rebalancePolicy": {"namespace": "carts", "mode": "manual", "owners": "peers", "planPercentMax": 50}}""");
        console.fill(4, i -> """
                {"upsertShard": {"shard": {"namespace": "carts", "shardId": "cart-%d", "ownerNodeId": "orders-0"}}}""".formatted(i));

        visit("#shards");
        browser.press("Plan");
        browser.awaitText("orders-0\t4\t2");
        assertThat(browser.text()).containsPattern("cart-\\d\torders-0\torders-\\d+");
        browser.press("Cancel");

        visit("#mesh?peer=orders-0");
        browser.press("Drain");
        browser.awaitText("4 shards will move");
        assertThat(browser.text()).contains("carts\t4\t0");
        browser.press("Cancel");
    }

    @Test
    void audit_wrapsLongReasons_andKeepsTheLinesOfADiff() throws Exception {
        store("audited", SETTINGS);
        Path file = Files.writeString(directory.resolve("next.yaml"), SETTINGS.replace("8080", "81"));
        cli.ok("mesh", "config", "put", "audited", "-f", file.toString(), "--reason", "x".repeat(400));

        visit("#audit?kind=config&name=audited");
        browser.awaitText("xxxx");
        browser.eval("document.querySelector('.audit tbody a').click()");

        browser.awaitText("-port: 8080\n+port: 81\n");
        assertThat(browser.eval("(table => table.offsetWidth <= table.parentNode.offsetWidth)"
                        + "(document.querySelector('.audit'))"))
                .isEqualTo("true");
    }

    @Test
    void audit_findsAnEntryBehindAnEmptyPage() throws Exception {
        console.put("/meshkit/config/needle", """
                {"document": {}, "options": {"changeTicket": "T-OLD"}}""");
        Random random = new Random(1);
        byte[] bytes = new byte[250_000];
        for (int i = 0; i < 48; i++) {
            random.nextBytes(bytes);
            console.put("/meshkit/config/large", """
                    {"text": {"format": "text", "content": "%s"}}""".formatted(HexFormat.of().formatHex(bytes)));
        }
        String firstPage = console.send("GET", "/meshkit/audit?descending=true&changeTicket=T-OLD", "")
                .body();
        assertThat(firstPage).contains("nextCursor").doesNotContain("PutConfig");

        visit("#audit?ticket=T-OLD");

        browser.awaitText("config document needle");
    }

    @Test
    void pausedLeader_isLeftForTheOtherNodes() throws Exception {
        String node = console.send("GET", "/meshkit/quorum", "").body().replaceAll("(?s).*?\"node\":\"(.*?)\".*", "$1");
        cli.ok("quorum", "transfer-leadership", node);
        visit("#overview");
        browser.awaitText("led by " + node);
        signal("-STOP", node);
        try {
            cli.ok("mesh", "peers", "create", "during-the-pause", "--timeout", "60s");
            visit("#mesh?q=during");
            browser.awaitText("during-the-pause");
            browser.awaitText(node + " is unreachable. The registry still works");
        } finally {
            signal("-CONT", node);
        }
        browser.await("!document.querySelector('.banner')");
    }

    /** This test runs last, because it leaves no quorum. */
    @Test
    @Order(Integer.MAX_VALUE)
    void lostNode_isShownInEveryView() throws Exception {
        Endpoint own =
                ClientContext.load(directory.resolve("quorum")).endpoints().getLast();
        Viewer.logIn(browser, own.httpsPort(), Files.readString(directory.resolve("quorum/admin.token")));
        browser.awaitText("Healthy");
        kill("node-3");
        browser.awaitText("node-3, which serves this page, is unreachable");
        assertThat(browser.text()).contains("Open this page on node-1").doesNotContain("is down", "Failed to fetch");

        visit("");
        browser.await("document.querySelector('nav')");

        List<String> views = browser.eval("[...document.querySelectorAll('nav a')].map(link => link.hash).join('\\n')")
                .lines()
                .toList();
        assertThat(views).contains("#overview", "#mesh", "#access");
        for (String view : views) {
            visit(view);
            browser.awaitText("node-3 is unreachable. The registry still works");
        }
        visit("#quorum");
        browser.awaitText("node-3\t–\tunreachable\t–");
        assertAccessible();

        kill("node-1");
        browser.awaitText("No quorum.");
        assertThat(browser.text()).doesNotContain("connection lost");
        visit("?reloaded#mesh");
        browser.awaitText("No quorum.");
    }

    private static ProcessHandle processOf(String node) throws Exception {
        String pid = Files.readString(directory.resolve("quorum").resolve(node).resolve("pid"));
        return ProcessHandle.of(
                        Long.parseLong(pid.lines().findFirst().orElseThrow().strip()))
                .orElseThrow();
    }

    private static void signal(String signal, String node) throws Exception {
        String pid = Long.toString(processOf(node).pid());
        assertThat(new ProcessBuilder("kill", signal, pid).start().waitFor()).isZero();
    }

    private static void kill(String node) throws Exception {
        ProcessHandle process = processOf(node);
        process.destroyForcibly();
        process.onExit().join();
    }
}
