package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.v1.PatchConfigRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.CommandFixture;
import io.omnirelay.cli.input.StructReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigCommandTest extends CommandFixture {
    private static final String YAML = "\uFEFF# Grüße\r\nversion: 1.10\r\nport: 80\r\n---\r\nextra: yes";

    private String put(String name, String fileName, String text) throws IOException {
        return ok("put", name, "-f", file(fileName, text), "-o", "jsonpath={.result.revision}");
    }

    @Test
    void key_thatAProfileSets_saysSo_ifTheTextSelectsProfilesOrHasNoOtherValue() throws Exception {
        String profile = "db: shared\n---\nspring.profiles: dev\ndb: scratch\ndebug: true\n";
        String prod = "---\nspring.profiles: prod\ndb: live\n";
        ok("put", "plain", "-f", file("plain.yml", profile));
        ok("put", "selecting", "-f", file("selecting.yml", "spring.profiles.active: dev\n" + profile + prod));

        assertThat(config("get", "plain", "--key", "db").err()).isEmpty();
        assertThat(config("get", "plain", "--key", "debug").err()).contains("except for a Spring profile");
        assertThat(ok("get", "selecting", "--key", "db")).isEqualTo("scratch\n");
        assertThat(config("get", "selecting", "--key", "db").err()).contains("db may have another value");
    }

    @Test
    void text_comesBackByteForByte_alsoThroughAnExport() throws Exception {
        put("app", "application.yml", YAML);
        put("web", "nginx.conf", "events {}\n\nhttp {\n  # none\n}\n");
        String export = file("mesh.yaml", cli.ok("mesh", "export", "-o", "yaml", "--only", "config"));
        ok("delete", "app", "--yes");
        ok("delete", "web", "--yes");
        cli.ok("mesh", "import", "-f", export);

        assertThat(ok("get", "app")).isEqualTo(YAML);
        assertThat(ok("get", "web")).isEqualTo("events {}\n\nhttp {\n  # none\n}\n");
        assertThat(ok("get", "app", "--key", "version")).isEqualTo("1.10\n");
        assertThat(config("get", "app", "--key", "nothing").exitCode()).isEqualTo(4);
        cli.ok("mesh", "diff", export);
        assertThat(Path.of("yaml")).doesNotExist();
    }

    @Test
    void put_keepsTheFormatOfAnExistingDocument_unlessAnotherIsAskedFor() throws Exception {
        ok("patch", "flags", "--patch", "{\"old\": 1}");
        put("flags", "flags.json", "{\"new\": 2}");
        assertThat(ok("get", "flags", "-o", "jsonpath={.config.document}")).isEqualTo("{\"new\":2}");

        String properties = file("flags.properties", "new=3\n");
        assertThat(config("put", "flags", "-f", properties).err()).contains("add --format properties");
        ok("put", "flags", "-f", properties, "--format", "properties");
        assertThat(ok("get", "flags")).isEqualTo("new=3\n");
    }

    @Test
    void put_badInput_changesNothing_andSaysWhy() throws Exception {
        Path latin1 = Files.write(directory.resolve("a.properties"), "a=1\nb=é".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(config("put", "a", "-f", latin1.toString()).err()).contains("not valid UTF-8 in line 2");
        assertThat(config("put", "a", "-f", file("a.yml", "a:\n\tb: 1")).err()).contains("a.yml", "line 2");
        assertThat(config("put", "a", "-f", "-").err()).contains("standard input is empty");
        assertThat(config("put", "a", "-f", file("empty.yml", "\n")).err()).contains("empty.yml is empty");
        assertThat(config("put", "a", "-f", file("big.txt", "x".repeat((512 << 10) + 1)))
                        .err())
                .contains("512 KiB");
        assertThat(ok("list", "--no-headers")).isEmpty();
    }

    @Test
    void patch_admitsAFileOf199KB_andReportsAKeyWithoutValue() throws Exception {
        String flags = IntStream.range(0, 8000)
                .mapToObj(i -> "\"k" + i + "\":{\"v\":" + i % 10 + ",\"n\":true}")
                .collect(Collectors.joining(",", "{", "}"));
        ok("patch", "flags", "-f", file("flags.json", flags), "-o", "name");

        assertThat(config("patch", "flags", "-f", file("p.yaml", "k1:\n"), "-o", "name")
                        .err())
                .contains("line 1: k1 has no value, so the patch removes it");
    }

    @Test
    void import_keepsAKeyWithoutValue() throws Exception {
        String head =
                "apiVersion: meshkit.io/v1\nkind: Mesh\nconfig:\n  - name: gateway\n    document:\n      enabled: true\n";
        cli.ok("mesh", "import", file("mesh.yaml", head + "      hidden-headers:\n"));

        assertThat(ok("get", "gateway", "--json")).contains("\"hidden-headers\": null");
        assertThat(cli.run("mesh", "diff", file("mesh.yaml", head)).exitCode()).isEqualTo(1);
        cli.ok("mesh", "apply", file("mesh.yaml", head));
        assertThat(ok("get", "gateway", "--json")).doesNotContain("hidden-headers");
    }

    @Test
    void historyDiffAndRollback_workTogether_evenAfterADeletion() throws Exception {
        String first = put("app", "a.properties", "a=1\nb=2\n");
        String second = put("app", "a.properties", "a=1\nb=3");
        String change = "@@ -1,2 +1,2 @@\n a=1\n-b=2\n+b=3\n\\ No newline at end of file\n";

        assertThat(config("diff", "app"))
                .isEqualTo(new Cli.Result(1, "--- app@" + first + "\n+++ app@" + second + "\n" + change, ""));
        assertThat(config("diff", "app", first, second).out()).endsWith(change);
        assertThat(ok("diff", "app", first, "-f", file("b.properties", "a=1\nb=2\n")))
                .isEmpty();
        assertThat(ok("rollback", "app", "--to", first, "--dry-run")).contains("would change", "\n+b=2\n");
        assertThat(ok("get", "app", "--key", "b")).isEqualTo("3\n");

        ok("delete", "app", "--yes");
        ok("rollback", "app", "--to", first, "--reason", "undo");
        assertThat(ok("get", "app")).isEqualTo("a=1\nb=2\n");
        assertThat(ok("get", "app", "--revision", second)).isEqualTo("a=1\nb=3");
        assertThat(ok("history", "app", "--no-headers").lines())
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("undo"),
                        line -> assertThat(line).contains("deleted"),
                        line -> assertThat(line.strip()).startsWith(second + " "),
                        line -> assertThat(line.strip()).startsWith(first + " "));
    }

    /** An editor that replaces the text. */
    private void editor(String from, String to) throws IOException {
        String script = "sed 's/" + from + "/" + to + "/' \"$1\" >\"$1.new\" && mv \"$1.new\" \"$1\"";
        cli.with("EDITOR", "sh '" + file("editor", script) + "'");
    }

    private static String keptEdit(Cli.Result result) throws IOException {
        Path kept = Path.of(result.err().replaceFirst("(?s).*kept in (\\S+)\\. .*", "$1"));
        String text = Files.readString(kept);
        Files.delete(kept);
        return text;
    }

    @Test
    void edit_savesTheChange_andKeepsOneThatItCannotSave() throws Exception {
        put("app", "a.yaml", "port: 80 # http\n");
        editor("80", "81");
        ok("edit", "app");
        assertThat(ok("get", "app")).isEqualTo("port: 81 # http\n");
        assertThat(ok("edit", "app")).contains("cancelled");

        editor("81", "[");
        assertThat(keptEdit(config("edit", "app"))).isEqualTo("port: [ # http\n");
        assertThat(ok("get", "app")).isEqualTo("port: 81 # http\n");
    }

    @Test
    void edit_detectsAConcurrentChange() throws Exception {
        ok("patch", "app", "--patch", "{\"port\": 80}");
        registry.server().on("GetConfig", request -> {
            Message read = registry.answer(request);
            registry.answer(PatchConfigRequest.newBuilder()
                    .setName("app")
                    .setPatch(StructReader.parse("patch", "other: 1"))
                    .build());
            return read;
        });
        editor("80", "81");

        Cli.Result result = config("edit", "app");

        assertThat(result.err()).contains("someone else changed config app");
        assertThat(keptEdit(result)).isEqualTo("port: 81\n");
        assertThat(ok("get", "app", "--key", "port")).isEqualTo("80\n");
    }

    @Test
    void sync_reloadsOnlyAfterAChange_untilThatSucceeds_andKeepsTheFileIfTheCheckFails() throws Exception {
        Path out = Path.of(file("out.conf", "old"));
        Files.setPosixFilePermissions(out, PosixFilePermissions.fromString("rw-r-----"));
        Path log = directory.resolve("reloads");
        String[] sync = {
            "sync",
            "web",
            "--once",
            "--out",
            out.toString(),
            "--check",
            "! grep -q bad \"$CONFIG_FILE\"",
            "--exec",
            "cat \"$CONFIG_FILE\" >>'" + log + "' && test -e '" + directory.resolve("up") + "'"
        };
        put("web", "web.conf", "1");

        assertThat(config(sync).err()).contains("--exec exited with code 1");
        file("up", "");
        assertThat(ok(sync)).contains("reloaded").doesNotContain("written");
        assertThat(ok(sync)).contains("unchanged");
        put("web", "web.conf", "bad");
        assertThat(config(sync).err()).contains("--check exited with code 1");

        assertThat(log).hasContent("11");
        assertThat(out).hasContent("1");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
                .isEqualTo("rw-r-----");
        assertThat(directory).isDirectoryNotContaining("glob:**/.*");
    }

    @Test
    void sync_stopsACommandThatHangs() throws Exception {
        put("web", "web.conf", "1");

        assertThat(config(
                                "sync",
                                "web",
                                "--once",
                                "--out",
                                file("out", ""),
                                "--exec",
                                "sleep 600",
                                "--exec-timeout",
                                "1s")
                        .err())
                .contains("did not finish within 1 s");
    }
}
