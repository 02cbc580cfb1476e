package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.storage.DurableFiles;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.PageRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.DomainRegistry;
import io.omnirelay.cli.adapters.RecordAdapters;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.statistics.Statistics;

/** Whatever files follow each other, apply does what diff has shown, or nothing. */
class ApplyPlanProperties {
    private static final int COMMITS = 5;

    @Property(seed = "1", tries = 12, shrinking = ShrinkingMode.OFF)
    void apply_doesWhatDiffShows_orWritesNothing(@ForAll long seed) throws Exception {
        Random random = new Random(seed);
        Path directory = Files.createTempDirectory("apply-plan");
        try (DomainRegistry registry = new DomainRegistry(directory)) {
            String story = "";
            for (int commit = 0; commit < COMMITS; commit++) {
                String files = new FileSet(random).text();
                story += files + "\n";
                String options = random.nextInt(4) == 0 ? "--prune --override operator" : "--prune";
                check(
                        registry,
                        verb -> registry.cli(directory)
                                .reading(files.getBytes(StandardCharsets.UTF_8))
                                .run(("mesh " + verb + " -f - --set team " + options).split(" ")),
                        story + options);
            }
        } finally {
            DurableFiles.deleteTree(directory);
        }
        Statistics.coverage(coverage -> {
            coverage.check(true).percentage(percent -> percent > 30);
            coverage.check(false).count(count -> count > 0);
        });
    }

    private static void check(DomainRegistry registry, Function<String, Cli.Result> run, String story) {
        long revision = registry.revision();
        Cli.Result diff = run.apply("diff");
        assertThat(registry.revision()).isEqualTo(revision);
        Cli.Result apply = run.apply("apply");
        Statistics.collect(diff.exitCode() <= 1);
        String description = story + "\n" + diff + "\n" + apply;
        if (diff.exitCode() > 1) {
            assertThat(apply.exitCode()).as(description).isEqualTo(diff.exitCode());
            assertThat(registry.revision()).as(description).isEqualTo(revision);
            return;
        }
        assertThat(apply.exitCode()).as(description).isZero();
        assertThat(changes(apply)).as(description).isEqualTo(changes(diff));
        assertThat(changedRecords(registry, revision))
                .as(description)
                .containsExactlyInAnyOrderElementsOf(changes(diff).stream()
                        .filter(line -> line.matches("[-+~] .*"))
                        .map(line -> line.substring(2))
                        .toList());
        Cli.Result after = run.apply("diff");
        assertThat(after.exitCode()).as(description + "\n" + after).isZero();
    }

    private static List<String> changes(Cli.Result result) {
        return result.out().lines().filter(line -> !line.contains("import id")).toList();
    }

    private static List<String> changedRecords(DomainRegistry registry, long afterRevision) {
        ListAuditRequest request = ListAuditRequest.newBuilder()
                .setDescending(true)
                .setPage(PageRequest.newBuilder().setSize(500))
                .build();
        return ((ListAuditResponse) registry.answer(request))
                .getEntriesList().stream()
                        .filter(entry -> entry.getRevision() > afterRevision)
                        .map(AuditEntry::getChangesList)
                        .flatMap(List::stream)
                        .filter(change -> !change.getName().equals("team.applyset"))
                        .map(change -> noun(change.getKind()) + " " + change.getName())
                        .distinct()
                        .toList();
    }

    private static String noun(String kind) {
        return RecordAdapters.ALL.stream()
                .filter(adapter -> adapter.kind().name().equals(kind))
                .findFirst()
                .orElseThrow()
                .noun();
    }

    /** Records with few names that refer to each other, and now and then to one that the files lack. */
    private static final class FileSet {
        private final Random random;
        private final StringBuilder text = new StringBuilder(ApplyFixture.HEAD);

        FileSet(Random random) {
            this.random = random;
        }

        String text() {
            List<String> clusters = new ArrayList<>();
            list("clusters", "c", name -> {
                String fields = "id: %s, region: r, owners: [o], state: %s, dependencies: [%s]"
                        .formatted(
                                name,
                                any("passive", "passive", "passive", "passive", "passive", "maintenance", "active"),
                                reference(clusters, "c"));
                clusters.add(name);
                return fields;
            });
            List<String> peers = list(
                    "peers",
                    "p",
                    name -> "id: %s, clusterId: '%s', zone: %s, adminState: %s"
                            .formatted(
                                    name,
                                    reference(clusters, "c"),
                                    any("a", "b"),
                                    any("active", "active", "cordoned", "drained")));
            int shards = list(
                            "shards",
                            "s",
                            name -> "namespace: n, shardId: %s, ownerNodeId: '%s', capacityHint: %s"
                                    .formatted(name, reference(peers, "p"), any("0", "2")))
                    .size();
            text.append(any("", "quotas: [{namespace: n, shardsMax: " + Math.max(1, shards) + "}]\n"));
            text.append(any("", "rebalancePolicies: [{namespace: n, mode: " + any("manual", "automatic") + "}]\n"));
            list(
                    "config",
                    "d",
                    name -> "name: " + name
                            + any(
                                    ", document: {a: 1}",
                                    ", text: {content: \"a\\nb\\n\"}",
                                    ", text: {format: yaml, content: \"a: 1\\n\"}"));
            text.append("services: [{name: always, retries: ")
                    .append(any("0", "1"))
                    .append("}]\n");
            List<String> roles = list(
                    "roles",
                    "r",
                    name -> "name: %s, permissions: [{scope: %s}]".formatted(name, any("read", "operate")));
            list(
                    "bindings",
                    "b",
                    name -> "id: %s, principal: %s, role: %s"
                            .formatted(
                                    name,
                                    any("x", "y"),
                                    Stream.of(reference(roles, "r"), "mesh.read")
                                            .filter(role -> !role.isEmpty())
                                            .findFirst()
                                            .orElseThrow()));
            text.append(any(
                    "",
                    "",
                    "policies: [{id: a, verbs: [" + any("DeleteShard", "PutService", "UpdatePeer")
                            + "], requiredApprovals: 1}]\n"));
            return text.toString();
        }

        private List<String> list(String key, String prefix, Function<String, String> fields) {
            List<String> names = new ArrayList<>(List.of(prefix + 0, prefix + 1, prefix + 2));
            Collections.shuffle(names, random);
            names.removeIf(_ -> random.nextInt(3) == 0);
            text.append(names.stream()
                    .map(name -> "{" + fields.apply(name) + "}")
                    .collect(Collectors.joining(", ", key + ": [", "]\n")));
            return names;
        }

        private String reference(List<String> names, String prefix) {
            if (random.nextInt(60) == 0) {
                return prefix + 3;
            }
            return names.isEmpty() || random.nextBoolean() ? "" : names.get(random.nextInt(names.size()));
        }

        private String any(String... choices) {
            return choices[random.nextInt(choices.length)];
        }
    }
}
