package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What each kind of user has in the console. {@link ConsoleIT} runs these tests with its node and its browser. */
abstract class ConsoleRoles {
    private static final List<String> ALL_VIEWS =
            List.of("overview services mesh config shards workers quorum replication transport audit approvals access"
                    .split(" "));

    private final Browser browser;
    private final Cli cli;
    private final RunningConsole admin;
    private final Path directory;
    private final int port;

    ConsoleRoles(Browser browser, Cli cli, RunningConsole admin, Path directory, int port) {
        this.browser = browser;
        this.cli = cli;
        this.admin = admin;
        this.directory = directory;
        this.port = port;
    }

    private Viewer logIn(String principal, String... grants) throws Exception {
        return Viewer.logIn(browser, port, Viewer.grant(cli, directory, principal, grants));
    }

    private void store(String name, String content) throws Exception {
        admin.put("/meshkit/config/" + name, """
                {"text": {"format": "text", "content": "%s"}, "setLabels": {"owner": "them"}}""".formatted(content));
    }

    private String stored(String name) throws Exception {
        return admin.send("GET", "/meshkit/config/" + name, "").body();
    }

    private void registerCordoned(String role) throws Exception {
        admin.post("/meshkit/peers", """
                {"peer": {"id": "%s-1", "role": "%1$s", "endpoints": [{"transport": "grpc", "address": "127.0.0.1:2"}]}}""".formatted(role));
        admin.post("/meshkit/peers/" + role + "-1:cordon", "{}");
    }

    @Test
    void administrator_hasEverything_andReadsWhoGotWhichAccess() throws Exception {
        Viewer.grant(cli, directory, "newcomer", "--as operator --config new*");
        String token = Files.readString(directory.resolve("state/quorum/admin.token"));
        try (Viewer viewer = Viewer.logIn(browser, port, token)) {
            browser.awaitText("gave newcomer operator access to documents new*");
            assertThat(viewer.views()).isEqualTo(ALL_VIEWS);
            assertThat(viewer.tour("mesh?peer=peer-0011&map=yes")).isEmpty();
            browser.await("document.querySelectorAll('main button').length === 3");
            assertThat(viewer.buttons()).containsExactly("Cordon", "Drain", "Quarantine");
            viewer.open("config");
            assertThat(viewer.buttons()).containsExactly("New document");
        }
    }

    @Test
    void reader_hasEveryView_butNoChange_andSeesADocumentChange() throws Exception {
        store("read-only", "first-text");
        try (Viewer viewer = logIn("reader", "--as reader")) {
            assertThat(viewer.views()).isEqualTo(ALL_VIEWS);
            assertThat(viewer.tour()).isEmpty();
            for (String place : List.of("mesh?peer=peer-0007", "shards", "config", "config?name=read-only")) {
                viewer.open(place);
                assertThat(viewer.buttons()).as(place).isEmpty();
            }
            browser.awaitText("You may read this document, but not change it");
            browser.awaitText("first-text");

            store("read-only", "second-text");

            browser.awaitText("second-text");
        }
    }

    @Test
    void auditor_followsARecentChange_withoutSeeingItsContent() throws Exception {
        store("audited", "private-text");
        try (Viewer viewer = logIn("auditor", "--as auditor")) {
            assertThat(viewer.views()).containsExactly("overview", "audit", "access");
            browser.follow("operator/admin saved config document audited");
            browser.await("document.getElementById('entry')");
            assertThat(browser.text()).doesNotContain("private-text");
            assertThat(browser.eval("document.querySelectorAll('button.search').length"))
                    .isEqualTo("0");

            assertThat(viewer.tour("audit?revision=3", "mesh?peer=peer-0001")).isEmpty();
            assertThat(browser.text()).contains("Your access does not include this view");
        }
    }

    @Test
    void teamWithOnlyDocuments_findsChangesAndCreatesThem() throws Exception {
        store("payments", "first-text");
        store("foreign", "other-text");
        String revision = stored("payments").replaceAll("(?s).*\"modRevision\":(\\d+).*", "$1");
        admin.post("/meshkit/config:report", """
                {"reports": [{"name": "payments", "instance": "a", "rejected": {"revision": %s, "version": 1}, "reason": "no"}]}""".formatted(revision));
        try (Viewer viewer = logIn("pay-config", "--as operator --config payments*")) {
            browser.awaitText("payments has a version that 1 instance rejected");
            assertThat(viewer.views()).containsExactly("overview", "config", "audit", "approvals", "access");
            assertThat(viewer.tour("config?name=foreign")).containsExactly("overview", "config", "audit", "approvals");
            assertThat(browser.text()).contains("Your access does not include this document");

            viewer.open("config");
            assertThat(browser.text()).doesNotContain("foreign");
            browser.follow("payments");
            viewer.edit("changed-");
            browser.act("Save", "a change");
            assertThat(stored("payments")).contains("changed-first-text");

            viewer.open("config");
            browser.press("New document");
            browser.awaitText("The name must begin with “payments”");
            viewer.edit("retries: 3");
            // On a busy machine, the last key and the click can arrive before the next frame.
            browser.eval("""
                    (name => {
                      name.value = 'payments-eu';
                      name.dispatchEvent(new Event('input'));
                      document.querySelector('main button.main').click();
                    })(document.querySelector('[name=document]'))""");
            browser.confirm("Save", "a new document");
            assertThat(stored("payments-eu")).contains("retries: 3");
        }
    }

    @Test
    void deletedDocument_isSavedWithItsLabels() throws Exception {
        store("shop", "first-text");
        try (Viewer viewer = logIn("shop", "--as operator --config shop")) {
            viewer.open("config?name=shop");
            viewer.edit("edited-");
            cli.ok("mesh", "config", "delete", "shop", "--yes");
            browser.awaitText("it is created again");

            browser.act("Save", "still needed");

            assertThat(stored("shop")).contains("edited-first-text", "\"owner\":\"them\"");
        }
    }

    @Test
    void developer_findsOutWhyItsInstanceGetsNoCalls() throws Exception {
        registerCordoned("invoices");
        try (Viewer viewer = logIn(
                "developer", "--as service --role invoices --calls invoices", "--as operator --config invoices*")) {
            assertThat(viewer.views())
                    .containsExactly("overview", "services", "mesh", "config", "audit", "approvals", "access");
            browser.awaitText("An operator can uncordon it");
            assertThat(Accessibility.faults(browser)).isEmpty();
            browser.follow("invoices");
            browser.awaitText("Excluded: cordoned");
            assertThat(viewer.buttons()).isEmpty();

            assertThat(viewer.tour("services?name=invoices", "services?name=worker", "mesh?peer=invoices-1"))
                    .contains("services", "mesh", "config");
            assertThat(browser.text()).contains("cordoned").doesNotContain("peer-0001");
        }
    }

    @Test
    void service_findsItsDocument_andOnlyItsOwnProblems() throws Exception {
        registerCordoned("mail");
        registerCordoned("print");
        store("mail", "first-text");
        try (Viewer viewer = logIn("mail", "--as service --role mail --config mail*")) {
            assertThat(viewer.views()).containsExactly("overview", "services", "mesh", "config", "access");
            browser.awaitText("mail-1 cordoned");
            assertThat(browser.text()).doesNotContain("print-1");
            viewer.tour("services?name=mail", "config");
            assertThat(viewer.buttons()).isEmpty();

            browser.key("/");
            browser.await("document.activeElement.name === 'search'");
            browser.insert("mail");
            browser.await("document.querySelector('#search a[href=\"#config?name=mail\"]')");
            browser.eval("document.querySelector('#search a[href=\"#config?name=mail\"]').click()");
            browser.awaitText("first-text");
        }
    }

    @Test
    void changedRights_reachAnOpenPage_whichKeepsUnsavedText() throws Exception {
        store("growing", "first-text");
        try (Viewer viewer = logIn("growing", "--as operator --config growing")) {
            viewer.open("config?name=growing");
            viewer.edit("unsaved-");

            cli.ok("mesh access bindings create --principal growing --role mesh.read --peer-role growing".split(" "));

            browser.await("document.querySelector('nav a[href=\"#services\"]')");
            browser.awaitText("unsaved-first-text");
            browser.press("Discard my changes");
        }
    }

    @Test
    void teamWithANamespace_seesItsShards() throws Exception {
        try (Viewer viewer = logIn("orders", "--as operator --namespace orders --lock orders-*")) {
            assertThat(viewer.tour("workers?tab=workers", "shards")).contains("shards", "workers");
            assertThat(viewer.views()).doesNotContain("config", "quorum");
            browser.awaitText("s-1");
        }
    }
}
