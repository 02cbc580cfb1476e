package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.CommandFixture;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConfigRollbackTest extends CommandFixture {
    private void put(String name, String text) throws IOException {
        ok("put", name, "-f", file("source.conf", text));
    }

    @Test
    void withoutATarget_undoesTheLastChangeOrDeletion() throws Exception {
        assertThat(config("rollback", "app").exitCode()).isEqualTo(4);
        put("app", "first");
        assertThat(config("rollback", "app").err()).contains("has no previous version");
        put("app", "second");
        put("app", "third");

        assertThat(config("rollback", "app").err()).contains("the previous version is 2");
        assertThat(ok("get", "app")).isEqualTo("second");
        ok("rollback", "app");
        assertThat(ok("get", "app")).isEqualTo("third");

        ok("delete", "app", "--yes");
        ok("rollback", "app");
        assertThat(ok("get", "app")).isEqualTo("third");
        assertThat(config("rollback", "app").exitCode()).isEqualTo(6);
    }

    @Test
    void revision_thatIsAlsoTheNumberOfAnotherVersion_getsANote() throws Exception {
        put("other", "a");
        put("app", "first");
        String revision = ok("get", "app", "-o", "jsonpath={..modRevision}");
        for (int version = 2; version <= Integer.parseInt(revision); version++) {
            put("app", "version " + version);
        }

        assertThat(config("rollback", "app", "--to", revision).err()).contains("is version 1;", "--to-version");
        assertThat(ok("get", "app")).isEqualTo("first");
    }

    @Test
    void versionNumber_selectsTheVersion_alsoOneFromBeforeADeletion() throws Exception {
        put("other", "a");
        put("other", "b");
        put("app", "first");
        put("app", "second");

        assertThat(config("rollback", "app", "--to", "1").err()).contains("--to-version 1");
        assertThat(config("rollback", "app", "--to", "3", "--to-version", "1").exitCode())
                .isEqualTo(2);
        assertThat(config("rollback", "app", "--to-version", "9").exitCode()).isEqualTo(4);
        ok("rollback", "app", "--to-version", "1");
        assertThat(ok("get", "app")).isEqualTo("first");

        ok("delete", "app", "--yes");
        put("app", "again");
        assertThat(ok("get", "app", "-o", "jsonpath={.config.meta.version}")).isEqualTo("4");
        ok("rollback", "app", "--to-version", "2");
        assertThat(ok("get", "app")).isEqualTo("second");
    }
}
