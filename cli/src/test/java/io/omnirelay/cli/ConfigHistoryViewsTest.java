package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** What the command line shows of a restored release, and of purges and releases that need an approval. */
@Slow
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConfigHistoryViewsTest extends GrantedCredentials {
    private String ok(String command) {
        return admin.ok(("mesh " + command.replace("@", state + "/")).split(" "));
    }

    private void write(String command, String content) throws IOException {
        Files.writeString(state.resolve("new.yml"), content);
        ok("config " + command + " -f @new.yml");
    }

    @Test
    void reviewOfAPurge_namesItsVersions() throws Exception {
        for (String content : List.of("a: 1", "a: 2", "a: 3")) {
            write("put purged", content);
        }
        ok("policies put purges --rpc PurgeConfig --config purged --require-approvals 1");
        String requested = ok("config purge purged --all --reason leak --request-approval --yes");

        assertThat(requested).doesNotContain("STATE");
        assertThat(List.of(requested, ok("approvals review " + approvalIn(requested))))
                .allSatisfy(text -> assertThat(text)
                        .contains("versions that would lose their content: 1, 2", "versions that would keep it: 3"));
        assertThat(ok("approvals review " + approvalIn(requested))).contains("older versions");
    }

    @Test
    void reviewOfASecondPurge_omitsWhatTheFirstHasRemoved() throws Exception {
        write("put twice", "a: 1");
        write("put twice", "a: 2");
        ok("config purge twice --all --reason leak --yes");
        write("put twice", "a: 3");
        ok("policies put twice --rpc PurgeConfig --config twice --require-approvals 1");

        assertThat(ok("approvals review "
                        + approvalIn(ok("config purge twice --all --reason leak --request-approval"))))
                .contains("versions that would lose their content: 2\n")
                .doesNotContain("older versions");
    }

    @Test
    void fileThatNeedsAnApproval_namesTheCommandThatReleasesItByItsPlan() throws Exception {
        write("put planned", "a: 1");
        ok("policies put planned --rpc ReleaseConfig --config planned --require-approvals 1");
        Files.writeString(state.resolve("content.yml"), "a: 2");
        Files.writeString(state.resolve("planned.yaml"), """
                apiVersion: meshkit.io/v1
                kind: Mesh
                config:
                  - name: planned
                    text: {format: yaml, content: "a: 2"}
                    release: {plan: {instances: [b, a], labels: {tier: x}, percentages: [10, 50], wait: 90s, progressDeadline: 0s}}
                """);
        String refusal = admin.run("mesh", "apply", state + "/planned.yaml").toString();
        assertThat(refusal).contains("without a final newline");
        String command = refusal.replaceFirst("(?s).*omnirelay mesh (config release .*?) --request-approval.*", "$1")
                .replace("FILE", "@content.yml")
                .replace("'", "");

        String id = approvalIn(ok(command + " --request-approval"));
        grant("bea", "--as operator --config planned");
        as("bea").ok("mesh", "approvals", "approve", id, "--yes");
        ok(command + " --approval " + id);

        assertThat(ok("apply @planned.yaml")).contains("1 unchanged");
    }

    private static String approvalIn(String output) {
        return output.replaceFirst("(?s).*?(ap-\\d+).*", "$1");
    }

    /** Runs first, because a policy that requires approvals may also cover a restore. */
    @Order(1)
    @Test
    void releaseThatARestoreHasEnded_isNotShownAsRunning() throws Exception {
        write("put restored", "a: 1");
        ok("backup save @before.backup");
        write("release restored --instance none", "a: 2");
        assertThat(ok("config history restored --release 2")).contains("Version 2 is being released");

        ok("backup restore @before.backup --replace --former @former.backup");

        assertThat(ok("config history restored --release 2")).contains("ended when the document was restored");
    }
}
