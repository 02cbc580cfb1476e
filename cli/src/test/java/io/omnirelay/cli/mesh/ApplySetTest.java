package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.Cli;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApplySetTest extends ApplyFixture {
    private static final String PRUNE = "apply --set a --prune";

    private static String services(String... names) {
        return "services: [{name: " + String.join("}, {name: ", names) + "}]\n";
    }

    private List<String> storedServices() {
        return mesh("services list -o name").lines().toList();
    }

    @Test
    void prune_removesEveryKindInOrder_andDiffListsTheSame() {
        assertThat(piped(PRUNE, services("kept", "old") + """
                        clusters:
                          - {id: base, region: r, owners: [o]}
                          - {id: top, region: r, owners: [o], dependencies: [base]}
                        peers: [{id: p, clusterId: base}]
                        shards: [{namespace: n, shardId: s, ownerNodeId: p}]
                        config: [{name: c, meta: {annotations: {a: b}}}]
                        quotas: [{namespace: "*", shardsMax: 9}]
                        rebalancePolicies: [{namespace: n, mode: manual}]
                        roles: [{name: r, permissions: [{scope: read}]}]
                        bindings: [{id: b, principal: x, role: r}]
                        issuingPolicies: [{name: i, spiffeIds: ["spiffe://mesh/workload/*"]}]
                        policies: [{id: a, verbs: [DrainPeer], requireReason: true}]
                        """).out()).contains("13 created");
        String removals = """
                - issuing policy i
                - service old
                - rebalance policy n
                - quota *
                - config c
                - shard n/s
                - peer p
                - cluster top
                - cluster base
                - binding b
                - role r
                - policy a
                """;

        assertThat(piped("apply --set a", services("kept")).err()).contains("12 records have left the files");
        assertThat(piped("diff --only services --set a --prune", services("kept"))
                        .out())
                .startsWith("- service old\nwould be");
        Cli.Result diff = piped("diff --set a --prune", services("kept"));
        assertThat(diff.out()).startsWith(removals);
        assertThat(diff.exitCode()).isEqualTo(1);
        assertThat(piped(PRUNE, services("kept")).out()).startsWith(removals).contains("12 removed");
        assertThat(storedServices()).containsExactly("kept");
    }

    @Test
    void prune_leavesWhatTheSetDidNotApply_orNoLongerOwns() {
        piped(PRUNE, services("kept", "moved", "recreated") + "peers: [{id: taken}]");
        piped("apply", "services: [{name: copy, meta: {labels: {meshkit.io/set: a}}}]");
        mesh("services delete recreated --yes");
        mesh("services put recreated");
        mesh("peers create taken --label meshkit.io/set=a --lease-ttl 10m");
        assertThat(piped("apply --set b", services("moved")).out()).contains("belongs to the set a");
        assertThat(piped("apply --set b --override set", services("moved")).exitCode())
                .isZero();

        Cli.Result result = piped(PRUNE, services("kept"));

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("service moved is not pruned", "a process has taken it over");
        assertThat(storedServices()).containsExactly("copy", "kept", "moved", "recreated");
        assertThat(mesh("peers list -o name")).contains("taken");
    }

    @Test
    void runThatStopsHalfway_prunesNothing_andForgetsNothing() {
        piped(PRUNE, services("old"));
        before("PutQuota", () -> {
            throw RegistryException.of(ErrorCode.INTERNAL, "broken", "");
        });
        assertThat(piped(PRUNE, services("half") + "quotas: [{namespace: n}]").err())
                .contains("nothing is pruned");
        assertThat(storedServices()).containsExactly("half", "old");

        piped(PRUNE, services("last"));
        assertThat(storedServices()).containsExactly("last");
    }

    @Test
    void jobThatIsOvertaken_prunesNothing() {
        piped(PRUNE, services("one", "two"));
        before("PutQuota", () -> piped(PRUNE, services("one", "two", "three") + "quotas: [{namespace: n}]"));

        Cli.Result overtaken = piped(PRUNE, services("one") + "quotas: [{namespace: n}]");

        assertThat(overtaken.out()).contains("another apply has changed the set a");
        assertThat(overtaken.exitCode()).isEqualTo(ErrorCode.REVISION_MISMATCH.exitCode());
        assertThat(storedServices()).containsExactly("one", "three", "two");
    }

    @Test
    void recordsThatAnOverlappingJobForgets_areStillPruned() {
        piped(PRUNE, services("one"));
        before("PutQuota", () -> piped(PRUNE, services("one")));

        Cli.Result slowJob = piped(PRUNE, services("one") + "quotas: [{namespace: n}]");

        assertThat(slowJob.out()).contains("another apply has changed the set a");
        assertThat(piped(PRUNE, services("one")).out()).startsWith("- quota n");
    }

    @Test
    void recordThatAppearsJustBeforeItsNameIsDropped_isStillPruned() {
        piped(PRUNE, services("one", "late"));
        mesh("services delete late --yes");
        before("PutConfig", () -> piped(PRUNE, services("one", "late")));

        assertThat(piped(PRUNE, services("one")).out()).contains("another apply has changed the set a");
        assertThat(piped(PRUNE, services("one")).out()).startsWith("- service late");
    }

    @Test
    void bindings_stayOutOfGit_unlessAskedFor_andARevokedOneStaysRevoked() {
        piped(
                PRUNE,
                "bindings: [{id: b, principal: carol, role: mesh.operate}, {id: c, principal: carol, role: mesh.read}]");

        assertThat(mesh("export --for-git")).doesNotContain("carol");
        assertThat(mesh("export --for-git --only bindings")).contains("carol");
        mesh("access bindings delete b --yes");
        Cli.Result again = piped(PRUNE, "bindings: [{id: b, principal: carol, role: mesh.operate}]");
        assertThat(again.exitCode()).isEqualTo(6);
        assertThat(again.out()).contains("binding b", "it was deleted by ops");
        assertThat(mesh("export")).doesNotContain("mesh.operate");
    }

    @Test
    void recordThatMovesJustBeforeItsRemoval_stays() {
        piped(PRUNE, services("one", "two"));
        before("DeleteService", () -> piped("apply --set b --override set", services("two")));

        assertThat(piped(PRUNE, services("one")).out()).contains("failed: service two: REVISION_MISMATCH");
        assertThat(storedServices()).containsExactly("one", "two");
    }

    @Test
    void badInput_isRefusedBeforeAnythingIsWritten() throws Exception {
        piped(PRUNE, services("one"));
        String before = mesh("export");
        String good = file("good.yaml", HEAD + services("two"));
        Path empty = Files.createDirectory(directory.resolve("empty"));

        assertRefused("is empty", "-f", good, "-f", file("blank.yaml", "# nothing\n---\n"));
        assertRefused("has no records", "-f", file("none.yaml", HEAD + "services: []"));
        assertRefused("has no files", "-f", good, "-f", empty.toString());
        assertRefused(
                "cannot be read", "-f", good, "-f", empty.resolve("missing").toString());
        assertRefused("empty", "-f", good, "-f", "");
        assertRefused(
                "twice.yaml: line 3, column 12: services[0]: 'two' is already defined in " + good + ", line 3",
                good,
                file("twice.yaml", HEAD + services("two")));
        assertRefused(
                "line 7, column 13: services[0].nmae",
                file("typo.yaml", HEAD + services("x") + "---\n" + HEAD + "services: [{nmae: y}]"));
        assertThat(cli.run("mesh", "apply", good, "--set", "").exitCode()).isEqualTo(2);
        assertThat(cli.run("mesh", "apply", good, "--prune").err()).contains("--prune requires --set");
        assertThat(mesh("export")).isEqualTo(before);
    }

    private void assertRefused(String message, String... files) {
        Cli.Result result = cli.run(Stream.concat(Stream.of(("mesh " + PRUNE).split(" ")), Stream.of(files))
                .toArray(String[]::new));
        assertThat(result.err()).contains(message);
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void directoriesDocumentsAndStandardInput_areAppliedInTheOrderOfTheirKinds() throws Exception {
        Files.createDirectories(directory.resolve("mesh/sub"));
        Files.createDirectories(directory.resolve("mesh/.github"));
        file("mesh/.github/job.yaml", "on: push");
        file("mesh/README.md", "Not records.");
        String documents = "\uFEFF---\n" + HEAD + "peers: [{id: p, clusterId: eu}]\n"
                + "shards: [{namespace: n, shardId: s, ownerNodeId: q}]\n---\n" + HEAD + "peers: [{id: q}]\n---\n";
        file("mesh/a.yml", documents.replace("\n", "\r\n"));
        file(
                "mesh/sub/b.json",
                "{\"apiVersion\": \"meshkit.io/v1\", \"kind\": \"Mesh\", \"services\": [{\"name\": \"s\"}]}");

        Cli.Result result =
                piped("apply -f " + directory.resolve("mesh"), "clusters: [{id: eu, region: r, owners: [o]}]");

        assertThat(result.out().lines().filter(line -> line.startsWith("+")))
                .containsExactly("+ cluster eu", "+ peer p", "+ peer q", "+ shard n/s", "+ service s");
        assertThat(result.out()).contains("\n5 created");
    }
}
