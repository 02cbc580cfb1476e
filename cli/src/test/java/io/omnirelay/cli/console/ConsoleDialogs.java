package io.omnirelay.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A dialog acts on what it has shown, and only once. {@link ConsoleChangesIT} runs these tests. */
abstract class ConsoleDialogs {
    private final ConsoleSite site;
    private final Browser browser;

    ConsoleDialogs(ConsoleSite site) {
        this.site = site;
        this.browser = site.browser;
    }

    @Test
    void approvedChange_isAppliedOnce_despiteADoubleClickAndALostAnswer() throws Exception {
        site.store("twice", "first");
        String approver = site.grant("twice-approver", "--as operator --config twice");
        site.run("mesh policies put twice --rpc PutConfig --config twice --require-approvals 1");
        for (String content : List.of("clicked", "lost")) {
            site.admin.put(
                    "/meshkit/config/twice", ConsoleSite.text(content, ", \"options\": {\"requestApproval\": true}"));
            try (Viewer viewer = site.logIn(approver)) {
                viewer.open("approvals");
                browser.act("Approve", "agreed");
            }
            site.visit("approvals?q=twice");
            browser.awaitText("Apply change");
            if (content.equals("clicked")) {
                browser.eval(
                        "(button => [button.click(), button.click()])(document.querySelector('main button.main'))");
            } else {
                site.loseNextAnswer();
                browser.press("Apply change");
                browser.press("Send again");
            }
            browser.awaitText("Applied ap-");
            browser.awaitText("No approval matches");
            assertThat(browser.text()).doesNotContain("was not applied", "It is unknown");
            assertThat(site.read("config/twice")).contains(content);
        }
        assertThat(site.field("config/twice", "version")).isEqualTo("3");
    }

    @Test
    void abort_doesNotReachALaterRelease() throws Exception {
        site.store("again", "current");
        site.release("again", "first-candidate");
        site.visit("config?name=again");
        browser.press("Abort");
        browser.awaitText("The release of version 2 is aborted");
        site.admin.post("/meshkit/config/again:abort", "{}");
        site.release("again", "second-candidate");
        browser.awaitText("That release has ended");
        browser.type("reason", "it is slow");
        site.assertCannotBeSent();
        browser.press("Cancel");

        // The request is already on its way.
        browser.press("Abort");
        site.holdChanges();
        browser.awaitText("The release of version 3 is aborted");
        browser.type("reason", "it is slow");
        browser.press("Abort");
        site.admin.post("/meshkit/config/again:abort", "{}");
        site.release("again", "third-candidate");
        browser.run("gate.resolve()");
        browser.awaitText("That release has ended");
        assertThat(site.read("config/again")).contains("third-candidate", "\"state\":\"running\"");
    }

    @Test
    void slowSave_isNeitherCancelledNorSentTwice() throws Exception {
        site.store("slow", "first");
        site.visit("config?name=slow");
        new Viewer(browser, "").edit("edited-");
        browser.press("Save");
        site.holdChanges();
        browser.awaitText("+edited-first");
        browser.type("reason", "slowly");
        browser.press("Save");
        browser.awaitText("Sending…");

        browser.eval("[...document.querySelectorAll('dialog footer button')].map(button => button.click())");
        browser.eval(
                "[document.querySelector('dialog form').requestSubmit(), document.querySelector('dialog').close()]");
        browser.await("document.querySelector('dialog')?.open");
        browser.run("gate.resolve()");
        browser.awaitText("Save slow: done");
        assertThat(browser.eval("sent")).isEqualTo("1");
        new Viewer(browser, "").edit("more-");
        browser.awaitText("edited-more-first");
        browser.press("Discard my changes");
    }

    @Test
    void peerThatChangesWhileTheRequestIsOnItsWay_isLeftAlone() throws Exception {
        site.register("moved-0", "moved", "", "");
        site.visit("mesh?peer=moved-0");
        browser.press("Cordon");
        site.holdChanges();
        browser.awaitText("moved-0 stops getting calls");
        browser.type("reason", "it is hot");
        browser.press("Cordon");
        site.run("mesh peers update moved-0 --label rack=7");
        browser.run("gate.resolve()");

        browser.awaitText("The record has changed since it was shown");
        assertThat(site.field("peers/moved-0", "adminState")).isEqualTo("active");
        browser.press("Cordon");
        browser.awaitText("Cordon moved-0: done");
    }

    /** Returns the id of a plan that moves the given number of shards from the first peer to the second. */
    private String plan(String namespace, int moves) throws Exception {
        site.register(namespace + "-0", namespace, "", "");
        site.register(namespace + "-1", namespace, "", "");
        site.admin.post("/meshkit/rebalance-policies", """
                {"rebalancePolicy": {"namespace": "%s", "mode": "manual", "owners": "peers"}}""".formatted(namespace));
        site.admin.fill(moves, i -> """
                {"upsertShard": {"shard": {"namespace": "%s", "shardId": "s-%d", "ownerNodeId": "%1$s-0"}}}""".formatted(namespace, i));
        site.admin.post(
                "/meshkit/rebalance-plans",
                IntStream.range(0, moves)
                        .mapToObj(i -> "{\"shardId\": \"s-%d\", \"toNodeId\": \"%s-1\"}".formatted(i, namespace))
                        .collect(Collectors.joining(",", "{\"namespace\": \"" + namespace + "\", \"moves\": [", "]}")));
        return site.field("rebalance-plans?namespace=" + namespace, "id");
    }

    @Test
    void impossibleMoves_areMarked_andALongPlanCanBeReadInFull() throws Exception {
        String id = plan("carts", 105);
        site.visit("shards?namespace=carts&plan=" + id);
        browser.press("Approve");
        browser.awaitText("105 moves. The shards begin to move");
        browser.press("Show 5 more moves");
        browser.await("document.querySelector('dialog table').tBodies[0].rows.length === 105");

        site.admin.post("/meshkit/peers/carts-1:cordon", "{}");
        browser.awaitText("105 moves are impossible now");
        browser.type("reason", "uneven");
        browser.awaitText("--reason uneven");
        site.assertCannotBeSent();
        site.admin.post("/meshkit/peers/carts-1:uncordon", "{}");
        browser.confirm("Approve", "uneven");
        browser.awaitText("105 of 105 moved");

        site.admin.post("/meshkit/rebalance-plans/" + id + ":rollback", "{}");
        browser.await("document.body.innerText.split('105 of 105 moved').length > 3");
        browser.press("Roll back");
        browser.awaitText("105 moves are impossible now");
        browser.awaitText("No shard would move");
    }

    @Test
    void cancellingARunningPlan_showsTheCurrentCount() throws Exception {
        String id = plan("slowly", 8);
        String policy = """
                {"rebalancePolicy": {"namespace": "slowly", "mode": "manual", "owners": "peers", "movesPerHourMax": %d}}""";
        site.admin.post("/meshkit/rebalance-policies", policy.formatted(1));
        site.admin.post("/meshkit/rebalance-plans/" + id + ":approve", "{}");
        site.visit("shards?namespace=slowly");
        browser.press("Cancel plan");
        browser.awaitText("7 moves. The remaining moves are dropped");

        site.admin.post("/meshkit/rebalance-policies", policy.formatted(4));
        browser.awaitText("4 moves. The remaining moves are dropped");
        browser.confirm("Cancel plan", "enough");
        browser.awaitText("4 of 8 moved, 4 cancelled");
    }

    @Test
    void failover_namesTheServicesWhoseCallsStay_andSoDoTheOverviewAndTheHistory() throws Exception {
        site.run("mesh clusters create old --region r --owner ops --state active --ticket T-1");
        site.run("mesh clusters create new --region r --owner ops --ticket T-1");
        for (String role : List.of("follows", "split", "sick")) {
            site.register(role + "-old", role, "old", "v1");
            site.register(role + "-new", role, "new", "v2");
        }
        site.run("mesh services put split --split v1=30,v2=70");
        site.admin.post("/meshkit/peers/sick-new:cordon", "{}");

        site.visit("mesh?cluster=new&from=old");
        browser.press("Promote");
        browser.awaitText("For service split, 30 % of the calls go to the passive cluster old");
        assertThat(browser.eval("document.querySelector('dialog').innerText"))
                .contains(
                        "For service sick, 100 % of the calls go to the passive cluster old",
                        "apart from those named above")
                .doesNotContain("service follows");
        browser.type("ticket", "T-2");
        browser.confirm("Promote", "old is slow");

        site.visit("overview");
        browser.awaitText("failed over from cluster old to new");
        browser.awaitText("sick is degraded, 1 of 2 healthy; 100 % of the calls go to the passive cluster old");
        site.visit("services?state=attention");
        browser.awaitText("30 % of the calls go to the passive cluster old");
        assertThat(browser.text()).doesNotContain("follows");
    }

    @Test
    void lastInstance_isNotTakenOutOfServiceUnnoticed() throws Exception {
        site.register("last-0", "last", "", "");
        site.register("last-1", "last", "", "");
        site.visit("mesh?peer=last-0");
        browser.press("Cordon");
        browser.awaitText("last-0 stops getting calls");
        assertThat(browser.text()).doesNotContain("would get no calls");
        site.admin.post("/meshkit/peers/last-1:cordon", "{}");

        for (String next : List.of("Drain", "Quarantine", "Cordon")) {
            browser.awaitText("Service last would get no calls");
            browser.press("Cancel");
            browser.await("!document.querySelector('dialog')");
            browser.press(next);
        }
        assertThat(site.cli
                        .run("mesh", "peers", "cordon", "last-0", "--dry-run")
                        .err())
                .contains("service last would get no calls");
    }
}
