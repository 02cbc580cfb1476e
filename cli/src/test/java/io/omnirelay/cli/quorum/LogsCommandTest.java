package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.Cli;
import io.omnirelay.cli.quorum.files.Layout;
import io.omnirelay.cli.quorum.process.LogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogsCommandTest {
    @TempDir
    Path directory;

    private Path log(String node, String text) throws IOException {
        Layout layout = Layout.of(directory.resolve("quorum"));
        Files.createDirectories(layout.consoleLog(node).getParent());
        Files.writeString(layout.config(node), "");
        return Files.writeString(layout.consoleLog(node), text);
    }

    private Cli.Result logs(String more) {
        return new Cli(directory).run(("quorum logs --data " + directory.resolve("quorum") + more).split(" "));
    }

    @Test
    void logs_printsTheLastLinesOfEachNode_withoutControlCharacters() throws IOException {
        assertThat(logs("").err()).contains("journalctl");
        log("node-1", "a\nb\nc\n");
        log("node-2", "\u001b[2Jd\n");

        assertThat(logs(" -n 2").out())
                .startsWith("node-1 | b\nnode-1 | c\nnode-2 | ")
                .doesNotContain("\u001b");
        assertThat(logs(" node-1").out()).isEqualTo("a\nb\nc\n");
        assertThat(logs(" --node node-1 --tail 0").out()).isEmpty();
        assertThat(logs(" node-3").err()).contains("Specify one of node-1, node-2");
    }

    @Test
    void reader_waitsForTheEndOfALine_andLosesNothingInARotation() throws IOException {
        Path file = log("node-1", "first\nsecond\nthi");
        LogReader reader = LogReader.ofLastLines(file, 1);
        List<String> lines = new ArrayList<>();

        reader.readNew(lines::add);
        Files.writeString(file, "rd\n", StandardOpenOption.APPEND);
        Files.copy(file, file.resolveSibling("console.log.1"));
        Files.writeString(file, "fourth\n");
        reader.readNew(lines::add);

        assertThat(lines).containsExactly("second", "third", "fourth");
    }
}
