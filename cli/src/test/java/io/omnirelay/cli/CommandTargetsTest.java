package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.testing.Slow;
import io.omnirelay.cli.EveryCommand.Sample;
import io.omnirelay.cli.mesh.BulkChange;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every command that changes something reports a missing target, and is careful with many records. */
@Slow
class CommandTargetsTest extends GrantedCredentials {
    /** The commands that create what they name, or whose target is the whole quorum or a local file. */
    private static final Pattern WITHOUT_TARGET = Pattern.compile(
            "quorum (up|down|init|join|link|restart|recover|train|snapshot|repair-clock|upgrade finalize|members add)"
                    + "|quorum ca (fetch|renew-admin|rotate)|console|probe run|context (create|refresh)|server reload"
                    + "|mesh (run|agent|lock|import|apply|config import|backup save|backup restore|experiments start)"
                    + "|mesh (replication (start|add|fence)|access restore|bootstrap (join|renew|issue-token))"
                    + "|mesh .* (create|put|patch|campaign|grant)");

    /** The arguments that name a missing target, for the commands whose sample does not. */
    private static final Map<String, String> MISSING_TARGET = Map.of(
            "quorum scrub", "node-9",
            "quorum members replace", "node-8 node-9 --host 127.0.0.1 --yes",
            "mesh config copy", "a --from b --revision 1",
            "mesh config purge", "a --all --reason r --yes",
            "mesh clusters delete", "a --ticket t --yes",
            "mesh clusters demote", "a --reason r --ticket t --yes",
            "mesh clusters promote", "a --reason r --ticket t --yes",
            "mesh bootstrap revoke-certificate", "4a".repeat(16) + " --yes");

    /** The arguments by which a command can select many records. */
    private static final Set<String> SELECTING =
            Set.of("--selector", "--batch", "--count", "--spiffe-id", "--all", "PRINCIPAL", "BATCH");

    /** These commands change one record, which stores such an argument. */
    private static final Pattern STORING = Pattern.compile(
            "mesh (config purge|services (create|put|update|restrict)|access (unblock|(bindings|tokens) (create|update))"
                    + "|bootstrap (issue-token|join|policies (create|put|update)))");

    /**
     * A command that changes many records.
     *
     * @param command selects the records named many
     * @param inverse restores them with the same selector; a revoked credential can only be replaced by a new one
     * @param list prints a line for each of them that the command has not changed
     */
    private record Bulk(String command, String count, String inverse, String list) {}

    private static final List<Bulk> BULK = List.of(
            new Bulk(
                    "mesh peers drain -l zone=many",
                    "2 peers: p-1, p-2",
                    "mesh peers resume -l zone=many --yes",
                    "mesh peers list --search p- --state active"),
            new Bulk(
                    "mesh peers resume -l role=many",
                    "1 peer: d-1",
                    "mesh peers drain -l role=many --yes",
                    "mesh peers list --search d-1 --state drained"),
            new Bulk(
                    "mesh shards delete many --count 2",
                    "2 shards in many",
                    "mesh shards create many --count 2",
                    "mesh shards list -n many"),
            new Bulk(
                    "mesh access end many",
                    "1 binding and 1 token of many",
                    "mesh access grant many --as reader --context-out STATE/many",
                    "mesh access bindings list --principal many"),
            new Bulk(
                    "mesh access tokens revoke-batch many",
                    "1 token of the batch many",
                    "mesh access tokens create ci --batch many",
                    "mesh access tokens list --batch many"),
            new Bulk("mesh bootstrap revoke-token --batch many", "1 join token of the batch many", "", ""),
            new Bulk("mesh bootstrap revoke-certificate --spiffe-id workload/web/many", "1 certificate of", "", ""),
            new Bulk(
                    "mesh bootstrap revoke-certificate --batch many-more",
                    "1 certificate and 1 join token of the batch many-more",
                    "",
                    ""));

    private List<Sample> changingCommands;

    @BeforeAll
    void createRecords() throws Exception {
        changingCommands = EveryCommand.in(Files.createDirectory(state.resolve("files"))).stream()
                .filter(sample -> EmptyValues.changesSomething(sample.spec()))
                .toList();
        Stream.of(
                        "mesh peers create p-1 --zone many",
                        "mesh peers create p-2 --zone many",
                        "mesh peers create p-3 --zone other",
                        "mesh peers create d-1 --role many",
                        "mesh peers drain -l role=many --yes",
                        "mesh peers create q-1 --role many",
                        "mesh peers quarantine q-1 --yes",
                        "mesh shards create many --count 3",
                        "mesh access grant many --as reader --context-out STATE/many",
                        "mesh access tokens create ci --batch many")
                .forEach(this::ok);

        int port = ClientContext.load(state.resolve("quorum"))
                .endpoints()
                .getFirst()
                .httpsPort();
        for (String name : List.of("many", "many-more")) {
            String token = ok("mesh bootstrap issue-token --role web --secret-only --batch " + name)
                    .strip();
            ok(
                    "mesh bootstrap join --server 127.0.0.1:%d --token %s --spiffe-id workload/web/%s --out STATE/joined-%3$s"
                            .formatted(port, token, name));
        }
    }

    private String[] words(String command) {
        return Stream.of(command.split(" "))
                .map(word -> word.replace("STATE", state.toString()))
                .toArray(String[]::new);
    }

    private String ok(String command) {
        return admin.ok(words(command));
    }

    @Test
    void everyCommand_withAMissingTarget_fails_orIsIdempotentAndSaysSo() {
        admin.with("EDITOR", "true");
        List<String> wrong = new ArrayList<>();
        for (Sample sample : changingCommands) {
            List<String[]> variants = new ArrayList<>();
            if (!WITHOUT_TARGET.matcher(sample.path()).matches()) {
                String arguments = MISSING_TARGET.get(sample.path());
                variants.add(arguments == null ? sample.with() : words(sample.path() + " " + arguments));
            }
            BULK.stream()
                    .filter(bulk -> bulk.command().startsWith(sample.path() + " "))
                    .forEach(bulk -> variants.add(words(bulk.command().replace("many", "none") + " --yes")));
            for (String[] variant : variants) {
                Cli.Result result = admin.run(variant);
                if (!reportsMissingTarget(sample, result)) {
                    wrong.add(String.join(" ", variant) + ": " + result);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static boolean reportsMissingTarget(Sample sample, Cli.Result result) {
        return switch (result.exitCode()) {
            case 0 ->
                result.err().contains("note: found no ")
                        && String.join(" ", sample.spec().usageMessage().footer())
                                .contains(BulkChange.IDEMPOTENT_HELP);
            case 2 -> result.err().matches("(?s).* is not a (voting )?member.*");
            case 4, 6 -> true;
            default -> false;
        };
    }

    @Test
    void everyCommand_thatSelectsManyRecords_isTestedBelow_andHasADryRun() {
        assertThat(changingCommands)
                .filteredOn(sample -> !STORING.matcher(sample.path()).matches()
                        && sample.spec().args().stream().map(EmptyValues::name).anyMatch(SELECTING::contains))
                .isNotEmpty()
                .allSatisfy(sample -> {
                    assertThat(sample.spec().optionsMap()).containsKey("--dry-run");
                    assertThat(BULK)
                            .flatMap(Bulk::command, Bulk::inverse)
                            .anyMatch(command -> command.toString().startsWith(sample.path() + " "));
                });
    }

    static List<Bulk> bulkCommands() {
        return BULK;
    }

    @ParameterizedTest
    @MethodSource("bulkCommands")
    void bulkCommand_saysHowManyFirst_andCanBeUndone(Bulk bulk) {
        String announcement = "This affects " + bulk.count();
        long before = unchangedRecords(bulk);

        Cli.Result unconfirmed = admin.run(words(bulk.command()));
        assertThat(unconfirmed.err()).containsSubsequence(announcement, "was not confirmed");
        // The second count also shows that the dry run has changed nothing.
        for (String option : List.of(" --dry-run", " --yes")) {
            Cli.Result result = admin.run(words(bulk.command() + option));
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.err()).contains(announcement);
        }

        if (!bulk.inverse().isEmpty()) {
            assertThat(unchangedRecords(bulk))
                    .isEqualTo(before - Long.parseLong(bulk.count().split(" ")[0]));
            ok(bulk.inverse());
            assertThat(unchangedRecords(bulk)).isEqualTo(before);
        }
    }

    private long unchangedRecords(Bulk bulk) {
        return bulk.list().isEmpty() ? 0 : ok(bulk.list() + " -o name").lines().count();
    }

    @Test
    void releaseGuard_dryRun_onlyCounts() {
        Cli.Result result = admin.run(words("mesh leases release-guard --reason r --dry-run -v"));

        assertThat(result.exitCode()).isZero();
        assertThat(result.err())
                .contains("This affects 0 overdue leases", "GetLeaseSummary")
                .doesNotContain("ReleaseExpiryGuard");
    }

    @Test
    void grant_toAFormerOperator_isRefused_unlessItAddsOrReplaces() {
        grant("colleague", "--as operator");
        String[] write = words("mesh peers create by-colleague");

        Cli.Result refused = grant("colleague", "--as reader");
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err()).contains("(mesh.operate)", "--replace", "--add");
        assertThat(bindings("colleague")).hasSize(1);

        Cli.Result added = grant("colleague", "--as reader --add");
        assertThat(added.out()).contains("mesh.operate", "mesh.read");

        Cli.Result dryRun = grant("colleague", "--as auditor --replace --dry-run");
        assertThat(dryRun.err()).contains("This affects 2 earlier bindings");
        assertThat(dryRun.out()).contains("auditor").doesNotContain("mesh.operate");
        as("colleague").ok(write);

        Cli.Result replaced = grant("colleague", "--as reader --replace");
        assertThat(replaced.out()).contains("mesh.read").doesNotContain("mesh.operate");
        assertThat(bindings("colleague"))
                .singleElement()
                .matches(binding -> binding.getRole().equals("mesh.read"));
        assertThat(as("colleague").run(write).exitCode()).isEqualTo(3);
    }

    @Test
    void grant_forAllConfigDocuments_givesAccessToThoseAndNothingElse() {
        for (String kind : List.of("reader", "operator", "service --role settings")) {
            String name = "config-" + kind.split(" ")[0];
            Cli.Result granted = grant(name, "--config * --as " + kind);
            assertThat(granted.exitCode()).as(granted.err()).isZero();

            assertThat(as(name).run(words("mesh config get missing")).exitCode())
                    .isEqualTo(4);
            assertThat(as(name).run(words("mesh config patch any --patch {}")).exitCode())
                    .isEqualTo(kind.equals("operator") ? 0 : 3);
            assertThat(as(name).run(words("mesh shards get many shard-2")).exitCode())
                    .isEqualTo(3);
        }
        assertThat(admin.run(words("mesh access bindings create --principal p --role mesh.read --config *"))
                        .err())
                .contains("needs the start of a name");
    }

    @Test
    void grant_repeated_warnsOfNothing_andKeepsItsOwnBindings() {
        for (String options : List.of("--as reader", "--as service --role shop")) {
            String name = options.split(" ")[1];
            grant(name, options);
            int count = bindings(name).size();

            assertThat(grant(name, options).err()).isEmpty();
            assertThat(grant(name, options + " --replace").exitCode()).isZero();
            assertThat(bindings(name)).hasSize(count).isNotEmpty();
        }
    }
}
