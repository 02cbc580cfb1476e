package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two regions of one node each, from their start through both kinds of failover and back, as an operator types it. */
class RegionsIT {
    private static final int BASE_PORT = TestPorts.base(20);
    private static final String UP = "quorum up --regions eu,us --nodes 1 --wait 180 --base-port " + BASE_PORT;
    private static final String WHY = " --reason drill --ticket CHG-1";
    private static final String AT_EU = " --context @regions/eu";
    private static final String AT_US = " --context @regions/us";

    @TempDir
    Path directory;

    /** {@code @} stands for the test's directory. */
    private Cli.Result run(String line) {
        return new Cli(directory).run(line.replace("@", directory + "/").split(" "));
    }

    private String typed(int exitCode, String line) {
        Cli.Result result = run(line);
        assertThat(result.exitCode())
                .as("%s%n%s%s", line, result.out(), result.err())
                .isEqualTo(exitCode);
        return result.out() + result.err();
    }

    private void until(String line, String words) throws InterruptedException {
        Await.every(100).alias(line).until(() -> run(line), last -> last.out().contains(words));
    }

    private void write(String name, String where) {
        typed(
                0,
                "mesh config patch mesh --patch {\"last\":\"" + name + "\"} --reason why-" + name + " --ticket T"
                        + where);
    }

    private void kill(String region) throws IOException {
        Path pid = directory.resolve("regions/" + region + "/node-1/pid");
        ProcessHandle node =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        node.destroyForcibly();
        node.onExit().join();
    }

    @AfterEach
    void down() {
        run("quorum down --grace 1 --data @regions");
    }

    @Test
    void regions_failOver_andComeBack() throws Exception {
        start();
        refuseBadInput();
        shareCredentials();
        failOverAsPlanned();
        loseThePrimary();
        comeBack();
        restoreThePrimary();
        part();
    }

    private void restoreThePrimary() throws Exception {
        typed(0, "mesh backup save @primary.backup" + AT_US);
        write("mistake", "");
        until("mesh config get" + AT_EU, "mistake");
        String restore = "mesh backup restore @primary.backup --replace --former @former.backup" + WHY;
        assertThat(typed(6, restore + AT_EU)).contains("the primary is us");

        typed(0, restore + AT_US);

        until("mesh config get" + AT_EU, "fourth");
        write("fifth", "");
        until("mesh config get" + AT_EU, "fifth");
        typed(0, "mesh replication verify");
    }

    private void start() throws Exception {
        assertThat(typed(0, UP)).contains("eu is the primary", "clusters promote us");
        // As after an interruption just before its end.
        Files.delete(directory.resolve("regions/.joined"));
        typed(0, UP);
        assertThat(typed(0, "quorum status")).contains("Region eu", "Region us");
        write("first", "");
        until("mesh config get" + AT_US, "first");
        assertThat(typed(0, "mesh replication verify")).containsPattern("us +equal");
        assertThat(typed(0, "mesh replication status"))
                .containsPattern("eu +primary")
                .containsPattern("us +follower");
    }

    private void refuseBadInput() {
        assertThat(typed(6, "quorum up --regions eu,ap")).contains("was created with --regions eu,us");
        assertThat(typed(2, "quorum down --node node-1")).contains("Specify the region");
        assertThat(typed(6, "mesh replication add ap --from-context @regions/us"))
                .contains("already the region us");
        assertThat(typed(6, "mesh clusters failback --yes" + WHY)).contains("eu has always been the primary");
        assertThat(typed(6, "mesh clusters promote us --force --yes" + WHY)).containsPattern("primary +FAILED");
        assertThat(typed(4, "mesh clusters promote ap --force --yes" + WHY)).contains("Specify one of: eu, us");
        assertThat(typed(2, "mesh clusters promote us" + WHY)).contains("not confirmed");
        typed(6, "mesh replication rejoin eu --yes");
        typed(0, "mesh replication fence --yes" + AT_US);
        assertThat(typed(1, "mesh replication status")).contains("writes are fenced");
        typed(0, "mesh replication unfence");
    }

    private void shareCredentials() throws Exception {
        String preflight = "mesh clusters promote us --dry-run" + WHY;
        typed(0, "mesh access tokens create billing");
        assertThat(typed(6, preflight)).containsPattern("credentials +FAILED").contains("billing");
        assertThat(typed(0, preflight + " --allow-lockout")).containsPattern("credentials +WARN");

        typed(0, "mesh replication share-credentials");

        until("mesh access tokens list" + AT_US, "billing");
        assertThat(typed(0, preflight)).containsPattern("credentials +ok");
    }

    private void failOverAsPlanned() throws Exception {
        typed(0, "mesh policies put four-eyes --rpc PromoteCluster --require-approvals 1");
        assertThat(typed(6, "mesh clusters promote us --dry-run" + WHY)).containsPattern("approval +FAILED");
        String promote = "mesh clusters promote us --pause-max 1m --yes" + WHY;
        String approval =
                typed(0, promote + " --request-approval").replaceFirst("(?s).*approvals approve (\\S+).*", "$1");
        Path second = directory.resolve("regions/eu/second.yaml");
        Files.writeString(
                second,
                Files.readString(second.resolveSibling("client.yaml")).replace("tls/admin.", "../us/tls/admin."));
        typed(0, "mesh approvals approve " + approval + " --yes --context " + second);

        String planned = typed(0, promote + " --approval " + approval + AT_EU);

        assertThat(planned)
                .containsSubsequence(
                        "Writes have stopped in eu", "has handed over", "us is the primary", "Writes paused for");
        assertThat(planned.lines()).noneMatch(line -> line.length() > 80);
        assertThat(typed(0, promote)).contains("Nothing to do");
        write("second", AT_EU);
        typed(0, "mesh policies put four-eyes --rpc DrainPeer --require-reason --replace");
        write("third", "");
        until("mesh config get" + AT_EU, "third");
    }

    private void loseThePrimary() throws Exception {
        typed(0, "quorum down --grace 1 --data @regions/eu");
        write("unreplicated", "");
        kill("us");
        typed(0, "quorum up --wait 180 --data @regions/eu");

        assertThat(typed(0, "mesh clusters promote eu --force --yes" + WHY))
                .containsSubsequence("loss", "eu is the primary", "replication rejoin us");

        assertThat(typed(0, "mesh config get")).contains("third");
        write("fourth", "");
        assertThat(typed(1, "mesh replication status")).contains("us does not answer");
    }

    private void comeBack() throws Exception {
        assertThat(typed(0, UP)).contains("eu is the primary");
        until("mesh replication status", "us is invalidated: it stopped replicating because it has 1 change");
        assertThat(typed(0, "mesh replication lost"))
                .contains("why-unreplicated")
                .doesNotContain("why-third");
        Path taken = Files.writeString(directory.resolve("taken"), "mine");
        typed(5, "mesh replication rejoin us --yes --out @taken");
        assertThat(taken).hasContent("mine");

        assertThat(typed(0, "mesh replication rejoin us --yes --out @lost.yaml"))
                .containsSubsequence("lost.yaml", "us follows again");

        assertThat(directory.resolve("lost.yaml"))
                .content()
                .containsSubsequence(
                        "time:", "operator/admin", "why-unreplicated", "before:", "third", "after:", "unreplicated");
        assertThat(typed(0, "mesh clusters failback --pause-max 1m --yes" + WHY))
                .contains("us is the primary");
        assertThat(typed(0, "mesh config get" + AT_US)).contains("fourth");
        typed(0, "mesh replication verify");
    }

    private void part() {
        typed(0, "mesh audit verify" + AT_EU);
        typed(0, "mesh backup save @mesh.backup" + AT_EU);
        assertThat(typed(0, "mesh export")).contains("id: admin.eu").doesNotContain("id: local.", "id: region.");
        typed(0, "mesh replication remove eu --yes");
        typed(0, "mesh replication leave --yes" + AT_EU);
        typed(0, "mesh backup restore @mesh.backup --replace --former @former-eu.backup" + WHY + AT_EU);
        typed(0, "mesh replication start other" + AT_EU);
        assertThat(typed(6, "mesh replication add us --from-context @regions/us" + AT_EU))
                .contains("only one replication group");
        assertThat(typed(0, "quorum down --grace 1")).contains("eu/node-1 ", "us/node-1 ");
    }
}
