package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.ListPeersRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A team whose credential covers only its own records lists, watches and exports those, and each result says so. */
class LimitedTeamTest extends GrantedCredentials {
    private static final String NOTE = "limited to the records that your rights cover";

    private Cli team;

    @BeforeAll
    void createTwoTeams() throws IOException {
        Path document = Files.writeString(state.resolve("document.yaml"), "retries: 3\n");
        for (String name : new String[] {"payments", "search"}) {
            admin.ok("mesh", "config", "put", name + "-api", "-f", document.toString());
            admin.ok("mesh", "peers", "create", name + "-1", "--role", name, "--label", "tier=web");
            admin.ok("mesh", "peers", "create", name + "-2", "--role", name, "--label", "tier=web");
            admin.ok("mesh", "peers", "create", name + "-db", "--role", name);
            admin.ok("mesh", "shards", "put", name, "s1", "--owner", name + "-db");
        }
        assertThat(grant("pay", "--as operator --config payments* --namespace payments")
                        .exitCode())
                .isZero();
        admin.ok("mesh access bindings create --principal pay --role mesh.operate --peer-role payments".split(" "));
        team = as("pay");
    }

    @Test
    void lists_showTheTeamsRecords_andSayThatTheyAreLimited() {
        for (String command : new String[] {
            "config list",
            "peers list",
            "shards list",
            "services list",
            "services status",
            "audit list",
            "shards rebalance status"
        }) {
            Cli.Result result = team.run(("mesh " + command).split(" "));
            assertThat(result.out()).as(result.toString()).contains("payments").doesNotContain("search");
            assertThat(result.err()).as(command).containsOnlyOnce(NOTE).doesNotContain("FORBIDDEN");
        }
        assertThat(team.ok("mesh", "config", "list", "--json")).contains("\"limited\": true");
    }

    @Test
    void completeLists_areNotMarked() {
        Cli.Result own = team.run("mesh", "shards", "list", "--namespace", "payments", "--json");
        Cli.Result all = admin.run("mesh", "export");

        assertThat(own.out() + own.err()).contains("s1").doesNotContain("limited");
        assertThat(all.out() + all.err()).contains("search-api").doesNotContain("limited");
    }

    @Test
    void export_isMarkedAtItsTop_andCanBeApplied() throws IOException {
        Path file = state.resolve("export.yaml");

        assertThat(team.run("mesh", "export", "-o", file.toString()).err()).contains(NOTE);

        assertThat(Files.readString(file))
                .contains("kind: Mesh\nlimited: true\n", "payments-api", "payments-1")
                .doesNotContain("search");
        assertThat(team.ok("mesh", "diff", "-f", file.toString())).contains("0 created, 0 changed");
    }

    @Test
    void limitedExport_cannotPrune_untilItsMarkIsRemoved() throws IOException {
        assertThat(grant("ci", "--as ci --config ci.*").exitCode()).isZero();
        Path file = Files.writeString(state.resolve("ci.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                config: [{name: ci.a, document: {x: 1}}, {name: ci.b, document: {x: 1}}]
                """);
        String[] apply = {"mesh", "apply", "-f", file.toString(), "--set", "ci", "--prune"};
        as("ci").ok(apply);
        assertThat(grant("narrow", "--as reader --config ci.a").exitCode()).isZero();
        Files.delete(file);
        as("narrow").ok("mesh", "export", "--for-git", "-o", file.toString());
        assertThat(Files.readString(file)).doesNotContain("peers");

        assertThat(as("ci").run(apply).err()).contains("is a limited export");
        admin.ok("mesh", "config", "get", "ci.b");

        Files.writeString(file, Files.readString(file).replace("limited: true\n", ""));
        assertThat(as("ci").ok(apply)).contains("- config ci.b");
    }

    @Test
    void exportForGit_isMarked_ifItOmitsABindingOfASet() throws IOException {
        assertThat(admin.ok("mesh", "export", "--for-git")).doesNotContain("limited");
        Path file = Files.writeString(state.resolve("rights.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                bindings: [{id: from-git, principal: dashboards, role: mesh.observe}]
                """);
        admin.ok("mesh", "apply", "-f", file.toString(), "--set", "rights");

        assertThat(admin.ok("mesh", "export", "--for-git"))
                .contains("limited: true")
                .doesNotContain("id: from-git");
    }

    @Test
    void application_exportsWhatItMayList_andIsNotShownAnEmptyHistory() {
        assertThat(grant("app", "--as service --role payments --calls payments").exitCode())
                .isZero();
        assertThat(as("app").ok("mesh", "export"))
                .contains("limited: true", "payments-1")
                .doesNotContain("clusters");
        assertThat(as("app").ok("mesh", "services", "list")).contains("payments");

        assertThat(grant("app", "--as reader --config payments* --add").exitCode())
                .isZero();
        assertThat(as("app").run("mesh", "peers", "history", "payments-1").exitCode())
                .isEqualTo(3);
        assertThat(as("app")
                        .run("mesh", "events", "--kind", "peer", "--until-synced")
                        .exitCode())
                .isEqualTo(3);
    }

    @Test
    void backup_isStillRefused() {
        assertThat(team.run("mesh", "backup", "save", state.resolve("backup").toString())
                        .err())
                .contains("FORBIDDEN");
    }

    @Test
    void selector_drainsAndResumesOnlyTheTeamsPeers() {
        team.ok("mesh", "peers", "drain", "-l", "tier=web", "--yes", "--timeout", "1m");
        assertThat(admin.ok("mesh", "peers", "list").lines().filter(line -> line.contains("drain")))
                .hasSize(2)
                .allMatch(line -> line.startsWith("payments-"));

        team.ok("mesh", "peers", "resume", "-l", "tier=web", "--yes");
        assertThat(admin.ok("mesh", "peers", "list")).doesNotContain("drain");
    }

    @Test
    void programWithoutTheOption_isStillRefused() {
        try (MeshKitClient client = MeshKitClient.open(ClientContext.load(state.resolve("pay/client.yaml")))) {
            assertThatThrownBy(() -> client.peers()
                            .list(ListPeersRequest.getDefaultInstance())
                            .toList())
                    .isInstanceOfSatisfying(
                            RegistryException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
        }
    }
}
