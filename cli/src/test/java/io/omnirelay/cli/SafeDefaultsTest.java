package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.v1.Binding;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An ordinary command does what its name says, or refuses before it changes anything. */
class SafeDefaultsTest extends GrantedCredentials {
    private static final int FORBIDDEN = 3;
    private static final int NOT_FOUND = 4;
    private static final int EXISTS = 5;
    private static final int REFUSED = 6;

    @BeforeAll
    void createDocument() throws Exception {
        Files.writeString(state.resolve("doc.yaml"), "password: secret\n");
        ok("config put doc -f STATE/doc.yaml");
    }

    private Cli.Result run(Cli cli, String command) {
        return cli.run(Stream.of(("mesh " + command).split(" "))
                .map(word -> word.replace("STATE", state.toString()))
                .toArray(String[]::new));
    }

    private String ok(String command) {
        Cli.Result result = run(admin, command);
        assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private String fails(int exitCode, String command) {
        Cli.Result result = run(admin, command);
        assertThat(result.exitCode()).as("%s: %s", command, result).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    @Test
    void end_ofAWorkload_takesTheRightsOfItsGroup_untilItIsUnblocked() {
        String id = join("gw-1");
        ok("access bindings create --role mesh.operate --group " + id.replace("gw-1", "*"));
        assertThat(run(as("gw-1"), "peers create by-gw").exitCode()).isZero();

        assertThat(ok("access end --yes " + id)).contains("1 certificate", "blocked " + id);

        assertThat(run(as("gw-1"), "peers list").exitCode()).isEqualTo(FORBIDDEN);
        assertThat(ok("access show " + id)).contains("(blocked)");
        assertThat(fails(
                        FORBIDDEN,
                        "access can-i RegisterPeer --principal " + id + " --group " + id.replace("gw-1", "*")))
                .contains("was ended");
        ok("access end --yes " + id);
        assertThat(fails(REFUSED, "access grant " + id + " --as reader --context-out STATE/again"))
                .contains("its groups");

        assertThat(fails(FORBIDDEN, joinCommand("gw-1", "again"))).contains("was ended");

        String bind = "access bindings create --role mesh.read --principal " + id;
        assertThat(fails(REFUSED, bind)).contains("access unblock");
        ok("access unblock --yes " + id);
        ok(bind);
        assertThat(bindings(id)).extracting(Binding::getRole).containsExactly("mesh.read");
        ok("access can-i ListPeers --principal " + id);
        assertThat(run(as("gw-1"), "peers list").exitCode())
                .as("the revoked certificate")
                .isEqualTo(FORBIDDEN);
    }

    private String join(String name) {
        ok(joinCommand(name, name));
        return run(as(name), "whoami -o jsonpath={.principal}").out().strip();
    }

    private String joinCommand(String name, String directory) {
        int port = ClientContext.load(state.resolve("quorum"))
                .endpoints()
                .getFirst()
                .httpsPort();
        String token = ok("bootstrap issue-token --role gateway --secret-only").strip();
        return "bootstrap join --server 127.0.0.1:%d --token %s --spiffe-id workload/gateway/%s --out STATE/%s"
                .formatted(port, token, name, directory);
    }

    @Test
    void end_ofAnUnknownName_isAnError_unlessForced() {
        fails(NOT_FOUND, "access end jwt:dvae --yes");
        assertThat(bindings("jwt:dvae")).isEmpty();

        ok("access end jwt:dvae --yes --force");
        assertThat(bindings("jwt:dvae")).singleElement().matches(Binding::getBlocked);
    }

    @Test
    void end_ofADisplayName_blocksNobodyAndFails_evenIfForced() {
        fails(NOT_FOUND, "access end gina@example.com --yes --force");
        fails(NOT_FOUND, "access end Gina --yes --force");
        assertThat(bindings("Gina")).isEmpty();

        ok("access bindings create --principal gina@example.com --role mesh.read");
        fails(NOT_FOUND, "access end gina@example.com --yes --force");
        assertThat(bindings("gina@example.com")).singleElement().matches(binding -> !binding.getBlocked());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                services | s | --retries 2 | --tls-san kept.example | --retries 0 | kept.example | tls
                shards | n s | --capacity 1 | --label kept=yes | --capacity 2 | kept | meta.labels.kept
                shards rebalance policy | p | --tolerance 20 | --window 02:00+4h | --tolerance 30 | 02:00 | windows
                quotas | q | --shards-max 5 | --description kept | --shards-max 0 | kept | description
                access roles | r | --permission mesh.read | --label kept=yes | --permission mesh.observe | kept | meta
                policies | a | --rpc DemoteCluster --require-reason | --cluster kept | --rpc DeleteCluster --require-reason | kept | clusters
                bootstrap policies | b | --role gateway --uses-max 5 | --description kept | --role gateway --uses-max 6 | kept | description
                """)
    void update_keepsTheRest_andPutRefusesToDropIt(
            String group, String name, String base, String extra, String change, String kept, String field) {
        String command = group + " %s " + name + " %s";
        String get = command.formatted("get", "-o yaml");
        fails(NOT_FOUND, command.formatted("update", change));
        ok(command.formatted("put", base + " " + extra));
        String before = ok(get);

        assertThat(fails(REFUSED, command.formatted("put", change))).contains("update", "--replace");
        assertThat(ok(get)).isEqualTo(before);

        assertThat(ok(command.formatted("update", change))).contains(": changed");
        assertThat(ok(get)).contains(kept);
        ok(command.formatted("update", "--remove " + field));
        assertThat(ok(get)).doesNotContain(kept);

        ok(command.formatted("update", extra));
        ok(command.formatted("put", base + " --replace"));
        assertThat(ok(get)).doesNotContain(kept);
        ok(command.formatted("delete", "--yes"));
    }

    @Test
    void update_ofAServicesSelector_keepsItsRole() {
        ok("services put web --retries 1");
        ok("services update web --selector tier=gold");

        assertThat(ok("services get web -o yaml")).contains("role: web", "tier=gold");
    }

    @Test
    void update_ofABinding_keepsItsRestriction() {
        ok("access bindings create --id limited --principal p --role mesh.read --namespace kept");

        fails(REFUSED, "access bindings create --id limited --principal p --role mesh.operate");
        ok("access bindings update limited --role mesh.operate");

        assertThat(ok("access bindings get limited")).contains("mesh.operate", "kept");
    }

    @ParameterizedTest
    @CsvSource({"peers, --endpoint, --zone z", "clusters, --replication-endpoint, --region r --owner o"})
    void update_mergesLabelsAndEndpoints(String group, String endpoint, String required) {
        String command = group + " %s merged --ticket t %s";
        ok(command.formatted(
                "create", required + " --label a.b/c=1 " + endpoint + " grpc=h:1 " + endpoint + " http2=h:2"));

        ok(command.formatted("update", "--label d=2 " + endpoint + " http2=h:3"));
        assertThat(ok(group + " get merged"))
                .contains("a.b/c=1", "d=2", "h:1", "h:3")
                .doesNotContain("h:2");

        ok(command.formatted("update", "--remove-label a.b/c --remove-endpoint grpc"));
        assertThat(ok(group + " get merged")).contains("d=2", "h:3").doesNotContain("a.b/c", "h:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                bindings | access bindings create --id old --principal eve --role mesh.operate | access bindings delete old --yes | apply
                bindings | access bindings create --id older --principal eve --role mesh.operate | access bindings delete older --yes | import
                roles | access roles put old --permission mesh.operate | access roles put old --permission mesh.read | apply --set s
                services | services put old --retries 1 | services update old --tls | apply
                services | services put older --retries 1 | services delete older --yes | apply
                quotas | quotas put old --shards-max 9 | quotas update old --shards-max 1 | import --upsert
                """)
    void oldExport_doesNotUndoALaterDecision(String kind, String create, String decide, String load) {
        ok(create);
        ok("export -o STATE/old.yaml --only " + kind);
        ok(decide);
        String decided = ok("export --only " + kind);

        assertThat(fails(REFUSED, load + " STATE/old.yaml")).contains("would undo a later decision");
        assertThat(ok("export --only " + kind)).isEqualTo(decided);

        ok(load + " STATE/old.yaml --override operator");
        assertThat(ok("export --only " + kind)).isNotEqualTo(decided);
    }

    @Test
    void fileThatRevertsAnEarlierFile_isApplied() throws Exception {
        for (int retries : List.of(1, 2, 1)) {
            Files.writeString(
                    state.resolve("revert.yaml"),
                    "{apiVersion: meshkit.io/v1, kind: Mesh, services: [{name: revert, retries: %d}]}"
                            .formatted(retries));
            ok("apply STATE/revert.yaml");
        }
        assertThat(ok("services get revert -o yaml")).contains("retries: 1");
    }

    @Test
    void resume_returnsOnlyWhatTheDrainTookOut() {
        Stream.of("cordoned", "drained", "host", "healthy", "later")
                .forEach(id -> ok("peers create z-" + id + " --zone z1 --role " + id));
        ok("peers cordon z-cordoned");
        ok("peers drain z-drained --yes");
        ok("peers drain -l role=host --yes");

        ok("peers drain -l zone=z1 --yes");
        ok("peers drain z-later --yes");
        ok("peers resume -l zone=z1 --yes");

        assertThat(ok("peers list --search z- -o jsonpath={.peers[*].adminState}")
                        .strip())
                .isEqualTo("cordoned drained active drained drained");
        fails(REFUSED, "peers resume -l zone=z1 --yes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"export", "whoami", "services bootstrap grpc", "peers create p"})
    void emptyContext_isAnError(String command) {
        for (Cli.Result result : List.of(
                run(admin, command + " --context="), run(new Cli(state).with("OMNIRELAY_CONTEXT", ""), command))) {
            assertThat(result.exitCode()).isEqualTo(2);
            assertThat(result.err()).contains("is empty");
        }
    }

    @Test
    void backupWithoutTokens_mustBeAskedFor_andNeverPassesForAWholeOne() {
        grant("saver", "--as reader");
        ok("backup save STATE/whole/");
        ok("backup verify STATE/whole");

        assertThat(run(as("saver"), "backup save STATE/part.backup").exitCode()).isEqualTo(FORBIDDEN);
        assertThat(run(as("saver"), "backup save STATE/whole --without-tokens").exitCode())
                .isEqualTo(EXISTS);
        assertThat(run(as("saver"), "backup save STATE/part.backup --without-tokens")
                        .exitCode())
                .isZero();

        fails(REFUSED, "backup verify STATE/part.backup");
        fails(REFUSED, "backup status STATE/part.backup");
        ok("backup verify STATE/part.backup --without-tokens");
    }

    @Test
    void restore_toATimeAfterTheLastBackup_isRefused() {
        ok("backup save STATE/hourly/");

        assertThat(fails(
                        REFUSED,
                        "backup restore STATE/hourly --replace --time "
                                + Instant.now().plusSeconds(1)))
                .contains("backup save", "--revision");
    }

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "json"})
    void partialExport_isMarked_andDoesNotReplaceAFullOne(String format) throws Exception {
        String export = "export --output " + format + " -f STATE/%s." + format;
        ok(export.formatted("full"));

        fails(EXISTS, export.formatted("full") + " --only config");
        fails(EXISTS, export.formatted("full") + " --for-git");
        ok(export.formatted("git") + " --for-git");
        ok(export.formatted("git") + " --for-git");
        ok(export.formatted("part") + " --only config");
        ok(export.formatted("part") + " --only config");

        assertThat(Files.readString(state.resolve("part." + format))).contains("limited");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file modes")
    void output_isPrivate_andReplacesOnlyItsOwnKind() throws Exception {
        List<String> writers =
                List.of("export -o ", "audit export -o ", "backup save ", "config sync doc --once --out ");
        grant("team", "--as reader");
        for (int i = 0; i < writers.size(); i++) {
            ok(writers.get(i) + "STATE/out-" + i);
            ok(writers.get(i) + "STATE/out-" + i);
            assertThat(mode("out-" + i)).isEqualTo("rw-------");
        }
        for (int i = 0; i < writers.size(); i++) {
            for (String file : List.of(
                    "out-0",
                    "out-1",
                    "out-2",
                    "team/token",
                    "team/client.yaml",
                    "quorum/tls/admin.key",
                    "quorum/access.yaml")) {
                if (!file.equals("out-" + i)) {
                    fails(EXISTS, writers.get(i) + "STATE/" + file);
                }
            }
        }
        fails(EXISTS, "export -o STATE/out-3");
        fails(EXISTS, "access grant other --as reader --context-out STATE/quorum");

        ok("config sync doc --once --out STATE/out-3 --mode 640");
        ok("config sync doc --once --out STATE/out-3");
        assertThat(mode("out-3")).isEqualTo("rw-r-----");
    }

    private String mode(String file) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(state.resolve(file)));
    }

    @Test
    void grantWithoutAToken_whenRepeated_setsTheExpiryAnew() {
        String principal = "jwt.corp:contractor";
        String grant = "access grant " + principal + " --as operator --config doc --allow-unknown-subject";
        ok(grant);

        ok(grant + " --for 2h");
        assertThat(bindings(principal)).isNotEmpty().allMatch(Binding::hasExpiresAt);
        ok(grant + " --add");
        assertThat(bindings(principal)).isNotEmpty().noneMatch(Binding::hasExpiresAt);
    }
}
