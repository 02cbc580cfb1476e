package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A page drops what is no longer true, and what its viewer may no longer see. {@link ConsoleChangesIT} runs these tests. */
abstract class ConsoleFreshness {
    private final ConsoleSite site;
    private final Browser browser;

    ConsoleFreshness(ConsoleSite site) {
        this.site = site;
        this.browser = site.browser;
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "rollback", "entry", "draft", "conflict"})
    void purgedContent_leavesEveryScreen(String screen) throws Exception {
        String name = "leak-" + screen;
        String leaked = site.store(name, "password: hunter2\nhost: a\nport: 1\nzone: b\n");
        boolean isDraft = List.of("draft", "conflict").contains(screen);
        try (Viewer viewer = site.logIn(site.grant(name, "--as operator --config " + name))) {
            if (isDraft) {
                viewer.open("config?name=" + name);
                browser.awaitText("hunter2");
                browser.eval("document.querySelector('.CodeMirror').CodeMirror.setCursor(%d, 0)"
                        .formatted(screen.equals("draft") ? 3 : 0));
                viewer.edit("mine-");
                browser.press("Save");
            }
            site.store(name, "password: $SECRET\nhost: a\nport: 1\nzone: b\n");
            if (!isDraft) {
                viewer.open(
                        screen.equals("entry")
                                ? "audit?revision=" + site.field("config/" + name, "modRevision")
                                : "config?name=" + name + "&revision=" + leaked);
            }
            if (screen.equals("rollback")) {
                browser.press("Roll back");
                browser.await("document.querySelector('dialog').innerText.includes('hunter2')");
            }
            browser.awaitText("hunter2");

            site.admin.post(
                    "/meshkit/config/" + name + ":purge", "{\"all\": true, \"options\": {\"reason\": \"leak\"}}");
            browser.awaitText("was purged");
            site.awaitGone("hunter2");
            assertThat(browser.text()).doesNotContain("+password");
            if (screen.equals("draft")) {
                browser.press("Cancel");
                browser.awaitText("mine-zone");
                browser.press("Discard my changes");
            }
        }
    }

    @Test
    void logout_asksAboutUnsavedText_andLeavesNoAddress() throws Exception {
        site.store("private", "first");
        Viewer viewer = site.logIn(site.grant("first-person", "--as operator --config private"));
        viewer.open("config?name=private");
        viewer.edit("unsaved-");
        browser.press("Log out");
        browser.awaitText("You have unsaved text");
        browser.press("Cancel");
        browser.awaitText("unsaved-first");
        browser.await("!document.querySelector('dialog')");

        // Another tab has no unsaved text of its own.
        browser.call(
                "Runtime.evaluate", "{\"userGesture\":true,\"expression\":\"window.other = open(location.href), 0\"}");
        browser.await("other.document.body?.innerText.includes('Log out')");
        browser.eval(
                "[...other.document.querySelectorAll('button')].find(button => button.innerText === 'Log out').click()");
        browser.await("other.document.querySelector('dialog')?.open");
        browser.eval("other.close()");
        browser.call("Page.bringToFront", "{}");

        browser.press("Log out");
        browser.press("Discard and log out");
        browser.awaitText("Bearer token");
        assertThat(browser.eval("location.hash")).isEmpty();
    }

    @Test
    void reducedRights_andARevokedToken_reachAnOpenPage_whoseAddressTheNextPersonDoesNotGet() throws Exception {
        site.register("seen-0", "seen", "", "");
        String next = site.grant("next-person", "--as reader");
        Viewer viewer = site.logIn(site.grant("demoted", "--as reader"));
        site.run("mesh access bindings create --id more --principal demoted --role mesh.operate");
        viewer.open("mesh?peer=seen-0");
        browser.press("Cordon");
        browser.awaitText("seen-0 stops getting calls");

        site.run("mesh access bindings delete more --yes");
        browser.awaitText("your access has changed");
        assertThat(viewer.buttons()).isEmpty();

        site.run("mesh access tokens delete " + site.field("access/tokens?principal=demoted", "id") + " --yes");
        browser.awaitText("Bearer token");
        assertThat(browser.text()).doesNotContain("seen-0");
        browser.type("token", next.strip());
        browser.press("Open");
        browser.awaitText("Recent changes");
        assertThat(browser.eval("location.hash")).isEmpty();
        viewer.close();
        browser.complaints().removeIf(complaint -> complaint.contains("status of 403"));
    }

    @Test
    void menu_showsTheFilterThatIsInForce() throws Exception {
        site.admin.fill(2, i -> """
                {"registerPeer": {"peer": {"id": "far-%d", "role": "far", "region": "far-%1$d"}}}""".formatted(i));
        site.admin.fill(2, i -> """
                {"upsertShard": {"shard": {"namespace": "far-%d", "shardId": "s", "ownerNodeId": "far-0"}}}""".formatted(i));
        for (String filter : List.of("mesh?region", "shards?namespace")) {
            site.visit(filter + "=far-0");
            for (String linked : List.of("far-0", "", "gone")) {
                browser.await("document.querySelector('option[value=far-1]')");
                browser.eval(
                        "(menu => [menu.value = 'far-1', menu.dispatchEvent(new Event('change'))])(document.querySelector('select'))");
                browser.await("location.hash.includes('far-1')");
                browser.eval("location.hash = '" + filter + "=" + linked + "'");
                browser.await("document.querySelector('select').value === '" + linked + "'");
            }
            // A choice that is undone before the page is drawn again.
            browser.eval("[document.querySelector('select').value = 'far-1', location.hash += '&q=far']");
            browser.await("document.querySelector('select').value === 'gone'");
        }
    }
}
