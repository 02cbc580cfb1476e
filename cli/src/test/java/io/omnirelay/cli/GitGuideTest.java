package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the commands of the page on managing a mesh from git, for two teams with the page's limited credential. */
class GitGuideTest extends GrantedCredentials {
    private static final Path PAGE = Path.of("../docs/operations/managing-from-git.md");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|yaml)\\n(.*?)^```");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    @Test
    void twoTeams_followThePage_andCannotTouchEachOthersRecords() throws IOException {
        assertThat(follow("orders"))
                .anyMatch(diff -> diff.exitCode() == 1 && diff.out().contains("would be: 5 created"));
        follow("billing");
        assertThat(admin.ok("mesh", "audit", "list", "--outcome", "denied")).doesNotContain("GetQuorumStatus");
        Path file = state.resolve("orders/mesh/orders.yaml");
        String records = Files.readString(file);
        String billing = admin.ok("mesh", "export", "--for-git").replaceAll("(?m)^.*orders.*\n", "");

        admin.ok("mesh", "peers", "cordon", "orders-db-1");
        assertThat(job("orders", "diff").exitCode()).isZero();

        Files.writeString(file, records.replace("name: orders,", "name: billing,"));
        Cli.Result refused = job("orders", "apply");
        assertThat(refused.out()).contains("failed: service billing: FORBIDDEN", "orders.yaml, line 5)");
        assertThat(refused.err()).contains("Nothing was applied");
        assertThat(admin.ok("mesh", "export", "--for-git").replaceAll("(?m)^.*orders.*\n", ""))
                .isEqualTo(billing);

        // This credential can list none of the kinds without a filter.
        Files.writeString(file, records.replaceAll("(?s)services:.*config:", "config:"));
        Cli.Result pruned = job("orders", "apply");
        assertThat(pruned.out())
                .startsWith("- service orders\n- rebalance policy orders\n- shard orders/s-1\n- peer orders-db-1\n");
        assertThat(pruned.exitCode()).isZero();
        assertThat(job("orders", "diff").err()).isEmpty();
        assertThat(job("billing", "diff").out()).startsWith("would be: 0 created, 0 changed, 5 unchanged, 0 failed");
    }

    /** Writes the page's files and runs its commands, with the team's name in place of "orders". */
    private List<Cli.Result> follow(String team) throws IOException {
        Files.createDirectories(state.resolve(team + "/mesh"));
        for (MatchResult block : blocks(team, "yaml")) {
            String name = block.group(2).lines().findFirst().orElseThrow().substring("# ".length());
            Files.writeString(state.resolve(team).resolve(name), block.group(2));
        }
        return commands(team).stream()
                .map(command -> {
                    Cli.Result result = run(team, command);
                    assertThat(result.exitCode())
                            .as("%s: %s", command, result)
                            .isIn(0, command.endsWith("|| test $? -eq 1") ? 1 : 0);
                    return result;
                })
                .toList();
    }

    private Cli.Result job(String team, String verb) throws IOException {
        return run(
                team,
                commands(team).stream()
                        .filter(command -> command.startsWith("omnirelay mesh " + verb))
                        .findFirst()
                        .orElseThrow());
    }

    private Cli.Result run(String team, String command) {
        return admin.run(WORD.matcher(command.replaceFirst(" \\|\\|.*", ""))
                .results()
                .skip(1)
                .map(word -> word.group().replaceAll("['\"]", ""))
                .map(word -> word.startsWith("./")
                        ? state.resolve(team).resolve(word).normalize() + ""
                        : word)
                .toArray(String[]::new));
    }

    private static List<String> commands(String team) throws IOException {
        return blocks(team, "sh").stream()
                .flatMap(block -> block.group(2).lines())
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static List<MatchResult> blocks(String team, String language) throws IOException {
        return BLOCK.matcher(Files.readString(PAGE).replace("\r\n", "\n").replace("orders", team))
                .results()
                .filter(block -> block.group(1).equals(language))
                .toList();
    }
}
