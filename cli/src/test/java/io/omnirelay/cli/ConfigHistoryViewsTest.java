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

/** What the command line shows of a restored release and of a requested purge. */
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
        String id = ok("config purge purged --all --reason leak --request-approval --yes")
                .replaceFirst("(?s).*?(ap-\\d+).*", "$1");

        assertThat(ok("approvals review " + id))
                .contains("versions that lose their content: 1, 2", "versions that keep it: 3", "Older versions");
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
