package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.console.EveryState.Combination;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The pages show the states that {@link StateAgreementTest} compares with the command line. The node runs in this JVM
 * and is not shared, because the test moves its clock and counts all of its peers.
 */
@Timeout(120)
class ConsoleStatesIT {
    private EveryState registry;
    private Browser browser;
    private RunningConsole console;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        browser = Browser.open(directory.resolve("profile"));
        registry = new EveryState(directory);
        console = RunningConsole.start(registry.context);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (console != null) {
            console.process().destroyForcibly();
        }
        if (registry != null) {
            registry.close();
        }
    }

    @Test
    void everyState_isShownAsTheServerReportsIt() throws Exception {
        // These peers arrive in the watch's initial state, and all others as changes.
        checkFivePeersOutOfService();
        registry.fill();
        checkPeers();
        checkServices();
        checkExpiry();
        assertThat(browser.complaints()).isEmpty();
    }

    private void checkFivePeersOutOfService() throws Exception {
        for (String state : List.of("active", "cordoned", "draining", "drained", "quarantined")) {
            registry.addPeer(registry.peer("first-" + state, "first"), "alive", state);
        }
        registry.addPeer(registry.peer("first-failed", "first"), "failed", "quarantined");
        registry.commit();

        visit("#overview");

        browser.awaitText("5 out of service");
        browser.awaitText("first is degraded, 1 of 6 healthy");
        assertThat(browser.text())
                .contains("first-quarantined quarantined", "first-drained drained", "first-cordoned cordoned")
                .containsPattern("first-failed process exited .*; quarantined")
                .doesNotContain("first-active alive");
    }

    private void checkPeers() throws Exception {
        // The service "every" has 58 peers out of service and 20 stopped ones. The other services have 11 and 2.
        browser.awaitText("69 out of service, 22 stopped");
        browser.awaitText("1 without traffic, 5 degraded");
        browser.awaitText("draining-unready is draining");
        assertThat(browser.text()).doesNotContain("not ready");

        visit("#mesh?q=every");
        browser.awaitText("quarantined, suspect");
        Map<String, List<String>> rows = rows("peers");
        for (Combination each : EveryState.PEERS) {
            boolean isExcluded = each.shown().equals("alive")
                    && List.of("draining", "maintenance").contains(each.cluster());
            assertThat(rows.get(each.id()))
                    .as(each.id())
                    .contains(isExcluded ? "excluded, cluster " + each.cluster() : each.shown());
        }
        assertThat(rows.get("alive.quarantined.active").getLast())
                .isNotEqualTo(rows.get("alive.drained.active").getLast());

        visit("#workers?tab=workers");
        browser.awaitText("well-0 active");
    }

    private void checkServices() throws Exception {
        visit("#services");
        browser.awaitText(EveryState.SERVICES.get("every"));
        Map<String, List<String>> rows = rows("services");
        EveryState.SERVICES.forEach((name, shown) -> {
            assertThat(rows.get(name)).contains(shown);
            assertThat(rows.get(name).getLast().equals("sign alive")).as(name).isEqualTo(name.equals("well"));
        });

        visit("#services?name=every");
        browser.awaitText("Standby at priority 1: its cluster passive is passive");
        assertThat(browser.text()).contains(EveryState.SERVICES.get("every"), "Excluded: quarantined");
    }

    private void checkExpiry() throws Exception {
        // The node's clock is ahead of the browser's, and it is the one that counts.
        visit("#access");
        browser.await("/former.*mesh.read.*expired /.test(document.body.innerText)");
        assertThat(browser.text()).containsPattern("current.*mesh.read.*in (29|30) d");

        browser.eval("(now => Date.now = () => now() + 365.5 * 86_400_000)(Date.now)");
        visit("#workers");
        visit("#access");
        browser.await("/former.*mesh.read.*expired 365 d ago/.test(document.body.innerText)");
        assertThat(browser.text()).doesNotContain("in 0 s");
    }

    private void visit(String place) {
        browser.visit(console.address() + "/console" + place);
    }

    /** Returns the cells of each row of a table, followed by the classes of its sign, by the first cell. */
    private Map<String, List<String>> rows(String table) {
        return browser.eval("""
                        [...document.querySelectorAll('#%s .rows .row')].map(row =>
                            [...[...row.children].map(cell => cell.textContent.trim()), row.querySelector('.sign').classList].join('|')).join('\\n')
                        """.formatted(table))
                .lines()
                .map(line -> List.of(line.split("\\|")))
                .collect(Collectors.toMap(List::getFirst, cells -> cells));
    }
}
