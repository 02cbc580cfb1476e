package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.omnirelay.cli.output.Streams.Rows;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TextTableTest {
    private record Row(String id, String state, String place, String why) {}

    private static final TextTable<Row> TABLE = TextTable.<Row>builder()
            .name("ID", Row::id)
            .text("PLACE", Row::place)
            .state("STATE", Row::state)
            .prose("WHY", Row::why)
            .build();

    private static final List<Row> ROWS = List.of(
            new Row("eu-central-1-gateway-001", "active", "東京-中央", "because it was asked for"),
            new Row("b", "cordoned", "x", "a\nb  active  x"));

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private List<String> shown(int width, boolean terminal, Rows kind) {
        Streams streams = new Streams(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8),
                        terminal,
                        terminal,
                        terminal,
                        Map.of("COLUMNS", Integer.toString(width), "NO_COLOR", "1"))
                .withRows(kind);
        TextTable<Row>.Printer printer = TABLE.printer(streams);
        ROWS.forEach(printer::add);
        printer.finish();
        streams.flush();
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void narrow_leavesWholeColumnsOut_andSaysWhich() {
        assertThat(shown(40, true, Rows.FITTING))
                .containsExactly(
                        "ID                        STATE",
                        "eu-central-1-gateway-001  active",
                        "b                         cordoned");
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("PLACE, WHY").contains("-o wide");
    }

    @Test
    void prose_takesWhatRemains() {
        assertThat(shown(65, true, Rows.FITTING))
                .allMatch(line -> Width.of(line) <= 65)
                .anyMatch(line -> line.endsWith("…"));
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    @Test
    void wide_hasEverything_andNoCellBeginsALine() {
        assertThat(shown(40, true, Rows.WIDE))
                .hasSize(3)
                .contains("b                         x          cordoned  a\\nb  active  x")
                .contains("eu-central-1-gateway-001  東京-中央  active    because it was asked for");
        assertThat(err.size()).isZero();
    }

    @Test
    void names_areNothingElse() {
        assertThat(shown(40, false, Rows.NAMES)).containsExactly("eu-central-1-gateway-001", "b");
    }
}
