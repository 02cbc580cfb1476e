package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ConfigReleases;
import io.meshkit.client.LiveConfig;
import io.meshkit.testing.Await;
import io.meshkit.testing.Slow;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.GetConfigStatusRequest;
import io.omnirelay.internal.config.InstanceIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases, copies and purges from the command line, on a real node. */
@Slow
class ConfigReleaseTest extends GrantedCredentials {
    record Settings(int port) {}

    record Letter(int a) {}

    private Cli.Result run(String command) {
        return admin.run(("mesh " + command.replace("@", state + "/")).split(" "));
    }

    private String ok(String command) {
        Cli.Result result = run(command);
        assertThat(result.exitCode()).as("%s: %s", command, result.err()).isZero();
        return result.out();
    }

    private void write(String command, String content) throws IOException {
        Files.writeString(state.resolve("new.yml"), content);
        ok("config " + command + " -f @new.yml");
    }

    @Test
    void chosenInstances_getTheCandidate_untilOneRejectsIt() throws Exception {
        write("put shop", "port: 1\n");
        try (LiveConfig<Settings> live = operator.config().watch("shop", Settings.class)) {
            Await.until(() -> ok("config status shop").contains("1 of 1 instance"));
            String instance = ok("config status shop -o name").strip();
            write("release shop --instance-label tier=canary --instance " + instance, "port: 2\n");

            Await.until(() -> ok("config status shop").contains("and 1 the candidate"));
            assertThat(live.get().port()).isEqualTo(2);
            assertThat(ok("config get shop")).isEqualTo("port: 1\n");
            assertThat(run("config diff shop").out()).contains("-port: 1", "+port: 2");
            ok("config sync shop --once --out @canary.yml --instance-label tier=canary");
            ok("config sync shop --once --out @other.yml");
            assertThat(state.resolve("canary.yml")).hasContent("port: 2");
            assertThat(state.resolve("other.yml")).hasContent("port: 1");
            assertThat(run("config rollback shop").err()).contains("config abort shop");
            assertThat(ok("config promote shop")).contains("Version 2 was promoted.");

            write("release shop --instance " + instance, "port: none\n");
            Await.until(() -> ok("config status shop").contains("rejected version 3: config shop does not bind"));
            assertThat(ok("config status shop"))
                    .contains("Version 3 was aborted: instance " + instance + " rejected the candidate.");
            Await.until(() -> live.problem().isEmpty());
            assertThat(live.get().port()).isEqualTo(2);
        }
        assertThat(ok("config history shop")).containsSubsequence("aborted", "promoted");
        assertThat(operator.config().history("shop"))
                .as("a program that knows no releases must not take the aborted candidate for an earlier version")
                .extracting(ConfigVersion::getVersion)
                .containsExactly(2L, 1L);
        ok("config rollback shop");
        assertThat(ok("config get shop")).isEqualTo("port: 1\n");
    }

    @Test
    void badCandidate_doesNotKeepAnInstanceFromStarting() throws Exception {
        write("put late", "port: 1\n");
        write("release late --instance init --instance " + InstanceIdentity.processName(), "port: none\n");

        admin.ok(
                "mesh",
                "config",
                "sync",
                "late",
                "--once",
                "--out",
                state + "/late.yml",
                "--instance",
                "init",
                "--check",
                "grep -q 1 $CONFIG_FILE");
        assertThat(state.resolve("late.yml")).hasContent("port: 1");
        try (LiveConfig<Settings> live = operator.config().watch("late", Settings.class)) {
            assertThat(live.get().port()).isEqualTo(1);
            Await.until(() -> ok("config status late").contains("was aborted"));
        }
    }

    @Test
    void export_keepsARunningRelease_andApplyLeavesItAlone() throws Exception {
        write("put cart", "a: 1\n");
        Files.writeString(state.resolve("before.yaml"), ok("export --only config"));
        write("release cart --steps 50,100 --wait 1h", "a: 2\n");
        Files.writeString(state.resolve("during.yaml"), ok("export --only config"));
        ConfigDocument during = operator.config().get("cart");

        ok("apply @before.yaml");
        ok("apply @during.yaml");
        assertThat(operator.config().get("cart")).isEqualTo(during);
        ok("config abort cart");
        ok("apply @during.yaml");
        assertThat(ConfigReleases.isRunning(operator.config().get("cart").getRelease()))
                .isFalse();

        ok("config delete cart --yes");
        ok("import @during.yaml");
        assertThat(operator.config().get("cart").getCandidateText()).isEqualTo(during.getCandidateText());
        assertThat(operator.config().get("cart").getRelease().getPlan())
                .isEqualTo(during.getRelease().getPlan());
        ok("config abort cart");
    }

    @Test
    void candidate_isAppliedWhenTheListenersHaveReturned_andFollowFailsIfOneThrows() throws Exception {
        write("put slow", "port: 1\n");
        CompletableFuture<Void> listener = new CompletableFuture<>();
        try (LiveConfig<Settings> live = operator.config().watch("slow", Settings.class)) {
            live.onChange(settings -> {
                if (settings.port() == 2) {
                    listener.join();
                }
            });
            write("release slow --instance " + InstanceIdentity.processName(), "port: 2\n");
            Await.until(() -> live.get().port() == 2
                    && ok("config history slow --release 2").contains(InstanceIdentity.processName()));
            assertThat(ok("config status slow")).contains("and 0 the candidate");

            listener.completeExceptionally(new IllegalStateException());
            Cli.Result followed = run("config release slow --follow");
            assertThat(followed.exitCode()).isEqualTo(6);
            assertThat(followed.err()).contains("was not promoted", "rejected the candidate");
        }
        write("put slow", "port: 3\n");
        assertThat(ok("config history slow --release 2"))
                .contains("by the registry", InstanceIdentity.processName(), "failed");
    }

    @Test
    void instanceThatHangsInACandidate_isOutdatedAfterTheAbort() throws Exception {
        write("put stuck", "port: 1\n");
        GetConfigStatusRequest status =
                GetConfigStatusRequest.newBuilder().setName("stuck").build();
        CompletableFuture<Void> listener = new CompletableFuture<>();
        try (LiveConfig<Settings> live = operator.config().watch("stuck", Settings.class)) {
            live.onChange(_ -> listener.join());
            write("release stuck --instance " + InstanceIdentity.processName(), "port: 2\n");
            Await.until(() -> live.get().port() == 2);
            ok("config abort stuck");
            Await.until(() ->
                    live.get().port() == 1 && operator.config().status(status).getOutdated() == 1);

            listener.complete(null);
            Await.until(() -> operator.config().status(status).getApplied() == 1);
        }
    }

    @Test
    void apply_releasesAChangeByItsPlan_once() throws Exception {
        String file = """
                apiVersion: meshkit.io/v1
                kind: Mesh
                config:
                  - name: planned
                    meta: {labels: {commit: c%1$d}}
                    text: {format: yaml, content: "a: %1$d"}
                    release: {plan: {percentages: [10, 100], wait: 60s}}
                """;
        Files.writeString(state.resolve("planned.yaml"), file.formatted(1));
        ok("apply @planned.yaml");
        assertThat(ok("apply @planned.yaml")).contains("1 unchanged");

        Files.writeString(state.resolve("planned.yaml"), file.formatted(2));
        assertThat(run("diff @planned.yaml").out()).contains("planned is released step by step", "a: 2");
        ok("apply @planned.yaml");
        ConfigDocument record = operator.config().get("planned");
        assertThat(List.of(
                        record.getText().getContent(), record.getCandidateText().getContent()))
                .containsExactly("a: 1", "a: 2");
        assertThat(ok("apply @planned.yaml")).contains("1 unchanged");

        ok("config copy planned --from planned --wait 1s --revision "
                + record.getRelease().getCandidate().getModRevision());
        assertThat(operator.config().get("planned").getRelease().getPlan().getPercentagesList())
                .containsExactly(10, 100);

        assertThat(run("apply @planned.yaml").toString())
                .contains("the plan of the running release was not set by a file");
        assertThat(run("apply @planned.yaml --set planned").exitCode()).isEqualTo(6);
        ok("apply @planned.yaml --override decision:config/planned");
        Files.writeString(state.resolve("wider.yaml"), file.formatted(2).replace("[10, 100], wait: 60s", "[50, 100]"));
        assertThat(run("diff @wider.yaml").out()).contains("percentages").doesNotContain("a: 2");
        ok("apply @wider.yaml");
        assertThat(operator.config().get("planned").getRelease().getPercentage())
                .isEqualTo(50);
        assertThat(ok("apply @wider.yaml")).contains("1 unchanged");

        Files.writeString(state.resolve("reverted.yaml"), file.formatted(1).replace("c1", "c2"));
        assertThat(run("apply @reverted.yaml --set planned").toString()).contains("is being released");
        assertThat(run("apply @reverted.yaml").toString()).contains("is being released");

        ok("config abort planned");
        write("put planned", "a: 0");
        assertThat(run("apply @planned.yaml").toString()).contains("was aborted", "--override decision:config/planned");
        ok("apply @planned.yaml --override decision:config/planned");
        ok("config abort planned");
        Files.writeString(state.resolve("planned.yaml"), file.formatted(3));
        ok("apply @planned.yaml");
        ok("config promote planned");
        ok("config release planned --follow");
        assertThat(ok("apply @planned.yaml")).contains("1 unchanged");
    }

    @Test
    void apply_ofAFileWithoutLabels_changesNothingTheSecondTime() throws Exception {
        write("put bare", "a: 1");
        Files.writeString(state.resolve("bare.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                config:
                  - {name: bare, text: {format: yaml, content: "a: 2"}, release: {plan: {percentages: [10]}}}
                """);
        ok("apply @bare.yaml");

        assertThat(ok("apply @bare.yaml")).contains("1 unchanged");
        ok("config promote bare");
        assertThat(ok("apply @bare.yaml")).contains("1 unchanged");
    }

    @Test
    void copy_writesTheVersionThatTheDiffShowed() throws Exception {
        write("put pay-prod", "a: 1\n");
        write("put pay-staging", "a: 2\n");
        Cli.Result diff = run("config diff pay-prod --from pay-staging --from-context @quorum");
        String copy = diff.err().substring(diff.err().indexOf("config copy")).strip();
        write("put pay-staging", "a: 3\n");

        assertThat(diff.out()).contains("-a: 1", "+a: 2");
        assertThat(run("config copy pay-prod --from pay-staging").err())
                .contains("config diff pay-prod --from pay-staging");
        ok(copy);
        assertThat(ok("config get pay-prod")).isEqualTo("a: 2\n");
        assertThat(run(copy).err())
                .as("the target has changed since the review")
                .contains("REVISION_MISMATCH");
    }

    @ParameterizedTest
    @CsvSource({"all,*", "some,some-*"})
    void operatorOfDocuments_reviewsAndApprovesTheirChanges_butNoOthers(String team, String documents)
            throws Exception {
        assertThat(grant(team, "--as operator --config " + documents).exitCode())
                .isZero();
        ok("policies put " + team + " --rpc PatchConfig --config " + team + "-prod --require-approvals 1");
        ok("policies put " + team + "-roles --rpc DeleteActionPolicy --require-approvals 1");
        Files.writeString(state.resolve("new.yml"), "a: reviewed\n");
        String own = requestApproval("config put " + team + "-prod -f @new.yml");
        String other = requestApproval("policies delete " + team + " --yes");

        assertThat(as(team).ok("mesh", "approvals", "review", own)).contains("a: reviewed");
        as(team).ok("mesh", "approvals", "approve", own, "--yes");
        ok("config put " + team + "-prod -f @new.yml --approval " + own);

        assertThat(as(team).run("mesh", "approvals", "review", other).err()).contains("NOT_FOUND");
        assertThat(as(team).run("mesh", "approvals", "approve", other, "--yes").err())
                .contains("FORBIDDEN");
        assertThat(as(team).run("mesh", "approvals", "reject", other, "--yes").err())
                .contains("FORBIDDEN");
    }

    private String requestApproval(String command) {
        Cli.Result result = run(command + " --request-approval");
        return Pattern.compile("ap-\\d+")
                .matcher(result.out() + result.err())
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    @Test
    void restore_isANewVersion_andWhatItHasUndoneIsNeitherRolledBackToNorCopied() throws Exception {
        write("put again", "a: 0\n");
        write("put again", "a: 1\n");
        write("release again", "a: 2\n");
        ok("backup save @releasing.backup");
        ok("config promote again");
        write("put again", "a: 3\n");

        ok("backup restore @releasing.backup --replace --skip-lease-wait --former @former.backup");
        assertThat(ok("config history again")).contains("undone", "restored from a backup");
        assertThat(run("config diff again").out()).contains("-a: 3", "+a: 1");
        assertThat(run("config rollback again").err()).contains("a restore has undone it", "--allow-withdrawn");
        String undone =
                ok("config history again -o jsonpath={.versions[1].revision}").strip();
        assertThat(run("config copy copied --from again --revision " + undone).err())
                .contains("--allow-withdrawn");
        ok("config rollback again --to-version 1");
        assertThat(ok("config get again")).isEqualTo("a: 0\n");
        ok("config rollback again --allow-withdrawn --to " + undone);
        assertThat(ok("config get again")).isEqualTo("a: 3\n");
    }

    @Test
    void earlierExportsAndBackups_doNotBringAPurgedVersionBack() throws Exception {
        write("put mail", "a: swordfish\n");
        Files.writeString(state.resolve("mail.yaml"), exportOf("mail", "swordfish"));
        ok("backup save @leaked.backup");
        write("put mail", "a: fixed\n");
        ok("config purge mail --versions 1 --reason leak --yes");

        assertThat(run("apply @mail.yaml").toString())
                .contains("this content was purged", "--override purged:config/mail");
        assertThat(run("backup restore @leaked.backup --replace --dry-run").err())
                .contains("purged version of config mail");
        assertThat(ok("config get mail")).isEqualTo("a: fixed\n");
        ok("backup restore @leaked.backup --replace --dry-run --restore-purged");
        assertThat(run("backup restore @leaked.backup --replace --dry-run --restore-purged --former @leaked.backup")
                        .err())
                .contains("already exists");

        Files.writeString(state.resolve("mail.yaml"), exportOf("mail", "checked"));
        ok("apply @mail.yaml");
    }

    @Test
    void restore_putsOneDocumentBack_unlessItWasPurged() throws Exception {
        write("put one", "a: saved\n");
        ok("backup save @single/");
        write("put one", "a: broken\n");
        write("put another", "a: later\n");

        assertThat(run("config restore one @single").toString()).contains("-a: broken", "+a: saved", "--yes");
        assertThat(ok("config restore one @single --yes")).contains("-a: broken");
        assertThat(operator.config().get("one").getMeta().getVersion()).isEqualTo(3);
        assertThat(ok("config get one") + ok("config get another")).isEqualTo("a: saved\na: later\n");
        assertThat(run("config restore another @single --yes").exitCode()).isEqualTo(4);

        ok("config rollback one");
        ok("config purge one --versions 1 --reason leak --yes");
        assertThat(run("config restore one @single --yes").toString())
                .contains("was purged")
                .doesNotContain("a: saved");
        assertThat(run("backup save @single").err()).contains("content was purged since the last backup");
    }

    @Test
    void diff_skipsAnAbortedCandidate_andTheRollbackOfADeletionCanBeRepeated() throws Exception {
        write("put undo", "a: 1\n");
        write("put undo", "a: 2\n");
        write("release undo", "a: 3\n");
        ok("config abort undo");
        assertThat(run("config diff undo").out()).contains("-a: 1", "+a: 2");

        ok("config delete undo --yes");
        ok("config rollback undo --request-id again");
        ok("config rollback undo --request-id again");
        assertThat(operator.config().get("undo").getMeta().getVersion()).isEqualTo(4);
        assertThat(ok("config get undo")).isEqualTo("a: 2\n");
    }

    @Test
    void earlierExport_doesNotUndoAReleaseThatWasPromotedByItself() throws Exception {
        write("put auto", "a: 1\n");
        Files.writeString(state.resolve("auto.yaml"), exportOf("auto", "1"));
        try (LiveConfig<Letter> live = operator.config().watch("auto", Letter.class)) {
            write("release auto --steps 100 --wait 0s", "a: 2\n");
            Await.until(() -> ok("config history auto").contains("promoted"));

            assertThat(run("apply @auto.yaml").toString()).contains("would undo a later decision");
            assertThat(live.get().a()).isEqualTo(2);
        }
    }

    private static String exportOf(String name, String value) {
        return "apiVersion: meshkit.io/v1\nkind: Mesh\nconfig: [{name: %s, text: {format: yaml, content: \"a: %s\\n\"}}]\n"
                .formatted(name, value);
    }

    @Test
    void purge_keepsTheAuditChainValid_andLaterBackupsCannotRestoreThePurgedVersion() throws Exception {
        write("put db", "a: clean\n");
        write("put db", "a: hunter2\n");
        long leaked = operator.config().get("db").getMeta().getModRevision();
        write("put db", "a: hunter2 again\n");
        write("put db", "a: fixed\n");

        assertThat(run("config purge db --versions 2 --reason leak").err()).contains("--yes");
        assertThat(run("config purge db --versions 2 --reason leak --yes").err())
                .contains("Change the password", "earlier backups");
        ok("config purge db --versions 3 --reason leak --yes");

        assertThat(ok("audit list --json")).doesNotContain("hunter2").contains("a: clean");
        assertThat(ok("audit verify")).containsPattern("content was purged from [3-9] of them");
        ok("backup save @after.backup");
        assertThat(run("backup restore @after.backup --dry-run --revision " + leaked)
                        .err())
                .contains("was purged");
    }
}
