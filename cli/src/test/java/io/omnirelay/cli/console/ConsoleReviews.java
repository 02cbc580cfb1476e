package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Changes are shown so that people can judge them and find them again. {@link ConsoleChangesIT} runs these tests. */
abstract class ConsoleReviews {
    private final ConsoleSite site;
    private final Browser browser;

    ConsoleReviews(ConsoleSite site) {
        this.site = site;
        this.browser = site.browser;
    }

    @Test
    void release_isRequestedRejectedApprovedWidenedAbortedAndPurged() throws Exception {
        site.store("shop", "host: a\nport: 1\n");
        String ana = site.grant("ana", "--as operator --config shop");
        site.run("mesh policies put shop --rpc PutConfig --config shop --require-approvals 1");
        try (Viewer viewer = site.logIn(ana)) {
            viewer.open("config?name=shop");
            viewer.edit("password: hunter2\n");
            browser.awaitText("Saving gives them to all instances at once");
            request("Save");
            browser.awaitText("is waiting for 1 approval");
            browser.press("Save");
            browser.awaitText("reject that one first");
            browser.type("reason", "again");
            browser.awaitText("--reason again");
            site.assertCannotBeSent();
            browser.press("Cancel");

            site.run("mesh approvals reject " + site.field("approvals?requester=ana", "id")
                    + " --reason gradually --yes");
            browser.await("/was rejected by operator.admin .* ago: gradually/.test(document.body.innerText)");
            browser.press("Release step by step");
            browser.awaitText("5, 25 and 100 % of the instances");
            browser.type("steps", "ten");
            browser.awaitText("The steps must be whole percentages");
            browser.type("steps", "10");
            browser.type("first", "tier=canary");
            browser.awaitText("It goes to the instances tier=canary, and then to 10 %");
            assertThat(Accessibility.faults(browser)).isEmpty();
            browser.confirm("Request approval", "carefully");
            browser.press("Log out");
            browser.awaitText("You have unsaved text");
            browser.press("Cancel");
            browser.press("Discard my changes");
        }

        site.visit("approvals?q=shop");
        browser.awaitText("A release of version 2 begins");
        assertThat(browser.text())
                .contains("+password: hunter2", " host: a")
                .doesNotContain("+host", "release.", "candidateText");
        browser.act("Approve", "agreed");
        try (Viewer viewer = site.logIn(ana)) {
            browser.awaitText("was rejected by");
            viewer.open("approvals");
            browser.press("Apply change");
            browser.awaitText("Applied ap-");
        }
        site.run("mesh policies delete shop --yes");

        site.visit("config?name=shop");
        browser.press("Widen");
        browser.awaitText("That is the present plan");
        browser.type("steps", "10, 50");
        browser.awaitText("After: It goes to the instances tier=canary, and then to 10 and 50 %");
        browser.confirm("Widen", "it works");
        assertThat(site.read("config/shop")).contains("[10,50]", "canary");
        browser.act("Abort", "a password");
        browser.awaitText("The release of version 2 was aborted by operator/admin");
        site.visit("overview");
        browser.awaitText("The release of shop was aborted");

        site.visit("config?name=shop");
        browser.follow("Version 2");
        browser.act("Purge", "a password");
        browser.awaitText("The content of version 2 was purged");
        site.awaitGone("hunter2");
        Await.until(() -> !site.read("audit?kind=approval").contains("hunter2"));
    }

    @Test
    void requestedText_leavesTheEditorOnceItIsApplied_andARejectedOneCanBePurged() throws Exception {
        site.store("asked", "first");
        site.run("mesh policies put asked --rpc PutConfig --config asked --require-approvals 1");
        String token = site.grant("asker", "--as operator --config asked");
        try (Viewer viewer = site.logIn(token)) {
            viewer.open("config?name=asked");
            viewer.edit("hunter3-");
            request("Save");
            site.run("mesh approvals reject " + site.field("approvals?requester=asker", "id") + " --yes");
            browser.press("Discard my changes");

            viewer.edit("released-");
            request("Release step by step");
            String id = site.field("approvals?requester=asker", "id");
            site.run("mesh approvals approve " + id + " --yes");
            // As another tab would.
            browser.eval("import(new URL('console/api.js', location)).then(api => api.post('meshkit/approvals/" + id
                    + ":apply', {}))");
            browser.act("Abort", "it is wrong");
            browser.await("document.querySelector('.CodeMirror')?.CodeMirror.getValue() === 'first'");
        }

        assertThat(site.read("audit?kind=approval")).contains("hunter3");
        site.run("mesh policies delete asked --yes");
        site.visit("config?name=asked");
        browser.act("Purge all earlier content", "a password");
        Await.until(() -> !site.read("audit?kind=approval").contains("hunter3"));
    }

    @Test
    void requestedPurge_namesItsVersions() throws Exception {
        for (String text : List.of("first", "second", "third")) {
            site.store("leaked", text);
        }
        site.run("mesh policies put leaked --rpc PurgeConfig --config leaked --require-approvals 1");
        site.run("mesh config purge leaked --all --reason leak --request-approval");

        site.visit("approvals?q=leaked");
        browser.await(
                "/would lose their content\\s+1, 2\\s+Versions that would keep it\\s+3/.test(document.body.innerText)");
        assertThat(browser.text()).doesNotContain("salt");

        site.run("mesh approvals reject " + site.field("approvals?search=leaked", "id") + " --yes");
        site.run("mesh policies delete leaked --yes");
    }

    @Test
    void requestedText_staysInTheEditor_ifItsAuthorSavesAnotherOne() throws Exception {
        String first = site.store("kept", "first");
        site.store("kept", "second");
        site.run("mesh policies put kept --rpc PutConfig --config kept --require-approvals 1");
        try (Viewer viewer = site.logIn(site.grant("keeper", "--as operator --config kept"))) {
            viewer.open("config?name=kept");
            viewer.edit("requested-");
            request("Save");
            site.run("mesh approvals reject " + site.field("approvals?requester=keeper", "id") + " --yes");
            site.run("mesh policies delete kept --yes");
            // As another tab would.
            browser.eval("import(new URL('console/api.js', location)).then(api => api.call("
                    + "'PUT', 'meshkit/config/kept', {body: {fromRevision: '" + first + "'}}))");
            browser.awaitText("Version 3");
            browser.awaitText("saved version 3 while you were editing");
            browser.await("document.querySelector('.CodeMirror')?.CodeMirror.getValue().includes('requested-')");
            browser.press("Discard my changes");
        }
    }

    private void request(String label) throws InterruptedException {
        browser.press(label);
        browser.confirm("Request approval", "please");
    }

    @Test
    void longDiff_canBeReadInFull() throws Exception {
        site.store("long", "first\n");
        String revision = site.store(
                "long",
                IntStream.range(0, 2_200).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining()));
        site.visit("audit?revision=" + revision);
        browser.press("Show 202 more lines");
        browser.awaitText("+line 2199");
    }

    @Test
    void history_namesRollbacksAndAborts_alsoForAnAuditor() throws Exception {
        site.store("told", "first");
        site.store("told", "second");
        site.run("mesh config rollback told --yes");
        site.admin.post("/meshkit/config/told:release", ConsoleSite.text("third", """
                , "plan": {"percentages": [100], "wait": "0s", "progressDeadline": "1s"}"""));
        Await.until(() -> site.read("config/told").contains("\"aborted\""));

        try (Viewer viewer = site.logIn(site.grant("auditor", "--as auditor"))) {
            viewer.open("audit?kind=config&name=told");
            browser.awaitText("The registry aborted the release of config document told");
            browser.awaitText("operator/admin rolled back config document told");

            viewer.open("access");
            browser.eval("document.querySelector('[name=verb]').value = 'ListAudit'");
            browser.press("Check");
            browser.awaitText("Yes, without the contents of records");
        }
    }

    @Test
    void history_findsAWholeName_inALargeTransaction_byItsActorAndItsDay() throws Exception {
        site.admin.fill(40, i -> """
                {"registerPeer": {"peer": {"id": "many-%d", "role": "many"}}}""".formatted(39 - i));
        site.admin.post("/meshkit/peers/many-30:cordon", "{}");
        try (Viewer viewer = site.logIn(site.grant("finder", "--as reader"))) {
            viewer.open("audit?kind=peer&q=many-3&actor=operator/admin");
            browser.awaitText("cordoned peer many-30");
            browser.eval("document.querySelector('[name=exact]').click()");
            browser.follow("operator/admin created peer many-3 and 39 more");
            browser.await("document.querySelector('.side h3')?.innerText === 'Peer many-3'");
            assertThat(browser.text()).doesNotContain("cordoned peer");
            browser.press("Show 20 more records");
            browser.awaitText("Peer many-0\n");

            String day = browser.eval(
                    "new Date('" + site.field("peers/many-3", "updatedAt") + "').toLocaleDateString('sv')");
            LocalDate today = LocalDate.parse(day);
            viewer.open("audit?kind=peer&name=many-3&first=" + today + "&last=" + today);
            browser.awaitText("created peer many-3");
            for (String range : List.of("first=" + today.plusDays(1), "last=" + today.minusDays(1), "actor=min")) {
                viewer.open("audit?kind=peer&name=many-3&" + range);
                browser.awaitText("Nothing matches");
            }
        }
    }

    @Test
    void links_leadToWhatTheyHaveCounted_andTheKeyboardToAPeersActions() throws Exception {
        site.admin.fill(300, i -> """
                {"registerPeer": {"peer": {"id": "w-%d", "role": "w"}}}""".formatted(i));
        site.admin.fill(8, i -> "{\"cordonPeer\": {\"id\": \"w-9" + i + "\"}}");
        site.admin.fill(3, i -> """
                {"upsertShard": {"shard": {"namespace": "w", "shardId": "of-%d", "ownerNodeId": "%s"}}}""".formatted(i, List.of("w-1", "w-10", "").get(i)));
        site.visit("overview");
        browser.awaitText("Shards of w include 1 without an owner");
        browser.await("document.querySelector('.more a[href^=\"#mesh\"]')");
        browser.eval("document.querySelector('.more a[href^=\"#mesh\"]').click()");
        browser.await("document.getElementById('peers')?.innerText.includes('w-97')");
        assertThat(browser.eval("document.getElementById('peers').innerText")).doesNotContain("alive");

        site.visit("access");
        browser.awaitText("Check access");
        browser.key("/");
        browser.await("document.activeElement.name === 'search'");
        browser.insert("w-1");
        browser.await("document.querySelector('#search a')?.hash === '#mesh?peer=w-1'");
        browser.key("Enter");
        // Each button appears when the registry has confirmed the right to use it.
        browser.await("document.querySelector('[aria-label=\"Cordon w-1\"]')");
        browser.await("document.activeElement.matches('.side.open')");
        browser.key("Tab");
        browser.key("Tab");
        browser.await("document.activeElement.ariaLabel === 'Cordon w-1'");

        browser.follow("1 shard");
        browser.awaitText("of-0");
        assertThat(browser.text()).doesNotContain("of-1");
    }
}
