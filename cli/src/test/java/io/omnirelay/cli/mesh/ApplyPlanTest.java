package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.SimulateMutationsRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The plan that diff prints and apply carries out. */
class ApplyPlanTest extends ApplyFixture {
    private static final String SET = " --set a --prune";

    private static String list(String key, String format, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "  - {" + format.replace("#", Integer.toString(i)) + "}\n")
                .collect(Collectors.joining("", key + ":\n", ""));
    }

    private static String shards(String prefix, int count) {
        return list("shards", "namespace: n, shardId: " + prefix + "#", count);
    }

    /** Returns what both commands have printed. */
    private String diffAndApply(String records) {
        Cli.Result diff = piped("diff" + SET, records);
        assertThat(diff.exitCode()).as(diff.toString()).isOne();
        Cli.Result apply = piped("apply" + SET, records);
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        String changes = diff.out().substring(0, diff.out().indexOf("would be: "));
        assertThat(apply.out()).startsWith(changes);
        assertThat(piped("diff" + SET, records).exitCode()).isZero();
        return changes;
    }

    private Cli.Result refused(String command, String records, ErrorCode code) {
        long revision = registry.revision();
        Cli.Result result = piped(command, records);
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(code.exitCode());
        assertThat(registry.revision()).isEqualTo(revision);
        return result;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "text: {format: yaml, content: ''}",
                "text: {format: yaml, content: ' '}, release: {plan: {percentages: [50, 100]}}",
                "document: null"
            })
    void emptyContent_replacesADocumentOnlyWithAnOverride(String content) {
        assertThat(piped("apply", "config: [{name: c, text: {format: yaml, content: 'v: 1'}}]")
                        .exitCode())
                .isZero();
        String emptied = "config: [{name: c, " + content + "}]";

        for (String command : List.of("apply", "diff", "import --upsert")) {
            assertThat(refused(command, emptied, ErrorCode.PRECONDITION_FAILED).out())
                    .contains("--override empty:config/c");
        }
        assertThat(piped("apply --override empty:config/c", emptied).out()).contains("1 changed");
    }

    @Test
    void removalThatTheRegistryRefuses_stopsTheWholeCommit() {
        diffAndApply("clusters: [{id: old, region: r, owners: [o], state: active}]\nconfig: [{name: c}]");
        String next = "config: [{name: c, document: {rps: 2}}]";

        assertThat(refused("diff" + SET, next, ErrorCode.PRECONDITION_FAILED).out())
                .contains("failed: cluster old");
        assertThat(refused("apply" + SET, next, ErrorCode.PRECONDITION_FAILED).err())
                .contains("Nothing was applied");
    }

    @Test
    void changesThatNeedALaterKind_waitForIt() {
        diffAndApply(shards("s", 1) + "quotas: [{namespace: n, shardsMax: 1}]");
        assertThat(diffAndApply(shards("s", 2) + "quotas: [{namespace: n, shardsMax: 2}]"))
                .containsSubsequence("~ quota n", "+ shard n/s1");
        String policy = "\npolicies: [{id: p, verbs: [UpsertShard], requiredApprovals: 1}]";
        assertThat(diffAndApply(shards("t", 2) + "quotas: [{namespace: n, shardsMax: 2}]" + policy))
                .containsSubsequence("- shard n/s1", "+ shard n/t0");
    }

    @Test
    void changeThatAPolicyForbids_isRefusedByDiff_unlessTheCommitRemovesThePolicy() {
        String policy = "policies: [{id: p, verbs: [UpsertShard], requiredApprovals: 1}]";
        diffAndApply(shards("s", 1) + policy);
        refused("diff" + SET, shards("s", 2) + policy, ErrorCode.FORBIDDEN);
        assertThat(diffAndApply(shards("s", 2))).containsSubsequence("- policy p", "+ shard n/s1");
    }

    @Test
    void policyThatWouldBlockTheSetsOwnInventory_isRefused() {
        String policy = "policies: [{id: p, verbs: [PutConfig], requiredApprovals: 1}]";
        for (String command : List.of("diff", "apply")) {
            assertThat(refused(command + SET, policy, ErrorCode.FORBIDDEN).err())
                    .contains("a.applyset", "policy p");
        }
    }

    @Test
    void planThatIsSimulatedInParts_knowsItsEarlierSteps() {
        registry.server().on("SimulateMutations", request -> {
            if (((SimulateMutationsRequest) request).getMutationsCount() > 12) {
                throw RegistryException.of(ErrorCode.LIMIT_EXCEEDED, "too large", "");
            }
            return registry.answer(request);
        });
        diffAndApply("clusters: [{id: c, region: r, owners: [o]}]\n"
                + list("peers", "id: p#, clusterId: c", 10)
                + list("shards", "namespace: n, shardId: s#, ownerNodeId: p#", 10));
        assertThat(diffAndApply("clusters: [{id: c, region: r, owners: [o]}]").lines())
                .hasSize(20);
    }

    @Test
    void quota_countsTheShardsOfAllParts() {
        registry.server().on("SimulateMutations", request -> {
            if (((SimulateMutationsRequest) request).getMutationsCount() > 6) {
                throw RegistryException.of(ErrorCode.LIMIT_EXCEEDED, "too large", "");
            }
            return registry.answer(request);
        });
        mesh("quotas put n --shards-max 15");

        assertThat(refused("apply" + SET, shards("s", 20), ErrorCode.LIMIT_EXCEEDED)
                        .out())
                .contains("5 failed");
        diffAndApply(shards("s", 12));
        assertThat(diffAndApply(shards("t", 15))).containsSubsequence("+ shard n/t2", "- shard n/s", "+ shard n/t3");
    }

    @Test
    void createdRecord_isShownWithItsFields() {
        assertThat(piped("diff", "bindings: [{id: dashboards, principal: contractor, role: mesh.admin}]")
                        .out())
                .startsWith("""
                        + binding dashboards
                            + principal: "contractor"
                            + role: "mesh.admin"
                        """);
    }

    @Test
    void advisedOverride_undoesTheFieldsThatItsErrorNames_andKeepsACordon() {
        String records = "peers: [{id: a}]";
        piped("apply", records);
        mesh("peers label a x=1");
        mesh("peers label a y=1");
        mesh("peers cordon a");

        assertThat(refused("apply", records, ErrorCode.PRECONDITION_FAILED).out())
                .contains("meta.labels.x, meta.labels.y were changed", "--override decision:peer/a");
        String active = "peers: [{id: a, adminState: active}]";
        assertThat(refused(
                                "import --upsert --dry-run --override decision:peer/a",
                                active,
                                ErrorCode.PRECONDITION_FAILED)
                        .out())
                .contains("adminState", "--override operator:peer/a");
        assertThat(piped("apply --override decision:peer/a", records).out()).contains("1 changed");
        assertThat(mesh("export")).contains("cordoned").doesNotContain("labels");
    }

    @Test
    void override_liftsOneCheck_forTheRecordThatItNames() {
        String records =
                "peers: [{id: a}, {id: b}]\npolicies: [{id: all, verbs: [RegisterWorker], requireReason: true}]";
        piped("apply", "peers: [{id: a}, {id: b}]");
        mesh("peers delete a --yes");
        mesh("peers delete b --yes");

        assertThat(refused("apply --override decision:peer/a", records, ErrorCode.PRECONDITION_FAILED)
                        .out())
                .contains("--override decision:peer/b", "--override lockout:policy/all")
                .doesNotContain("decision:peer/a");
        assertThat(refused("apply --override operator", records, ErrorCode.PRECONDITION_FAILED)
                        .out())
                .contains("1 failed");
        refused("apply --override lockout", records, ErrorCode.INVALID_REQUEST);
        refused("apply --override operator:pear/a", records, ErrorCode.INVALID_REQUEST);
        assertThat(piped("apply --override operator:peer/*,lockout:policy/all", records)
                        .out())
                .contains("3 created");
    }

    @Test
    void unchangedRecords_areListed_andNotWritten() {
        String records = shards("s", 600);
        piped("import", records);
        int earlierCalls = registry.server().calls().size();

        assertThat(piped("apply", records).out()).contains("600 unchanged");
        List<FakeRegistry.Call> calls = registry.server().calls();
        assertThat(calls.subList(earlierCalls, calls.size()))
                .hasSizeLessThan(6)
                .allMatch(call -> call.method().startsWith("List"));
    }

    @Test
    void moreRecordsThanTheLimit_areRefusedBeforeAnyIsCreated() {
        assertThat(refused("import", list("config", "name: c#", 10_001), ErrorCode.LIMIT_EXCEEDED)
                        .err())
                .contains("no room for 10001 more", "10000");
    }

    @Test
    void renameThatOverfillsTheInventory_saysThatOldNamesCount() {
        String name = "x".repeat(120);
        diffAndApply(shards("s" + name, 2_200));
        assertThat(refused("diff" + SET, shards("t" + name, 2_200), ErrorCode.LIMIT_EXCEEDED)
                        .err())
                .contains("the 2200 old names count together with the new ones");
    }

    @Test
    void consulInstanceThatIsCritical_isNotPruned() throws IOException {
        String instance =
                "{'Node': {'Node': 'host-%s', 'Address': '127.0.0.1'}, 'Service': {'ID': 'cart', 'Service': 'cart',"
                        + " 'Port': 80}, 'Checks': [{'Status': '%s'}]}";
        for (String status : List.of("passing", "critical")) {
            String json = ("[" + instance + ", " + instance + "]")
                    .formatted("a", "passing", "b", status)
                    .replace('\'', '"');
            assertThat(mesh("apply" + SET + " -f " + file("health.json", json))).doesNotContain("removed");
        }
        assertThat(mesh("peers list")).contains("host-a.cart", "host-b.cart");
    }

    @Test
    void changedText_isShownLineByLine() {
        String text = IntStream.range(0, 60).mapToObj(i -> "k" + i + ": 1\\n").collect(Collectors.joining());
        String document = "config: [{name: c, text: {content: \"" + text + "\"}}]";
        diffAndApply(document);

        assertThat(diffAndApply(document.replace("k37: 1", "k37: 9"))).isEqualTo("""
                ~ config c
                    ~ text.content:
                      @@ -35,7 +35,7 @@
                       k34: 1
                       k35: 1
                       k36: 1
                      -k37: 1
                      +k37: 9
                       k38: 1
                       k39: 1
                       k40: 1
                """);
    }
}
