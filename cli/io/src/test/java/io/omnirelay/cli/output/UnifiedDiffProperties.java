package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.PatchFailedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class UnifiedDiffProperties {
    private static final int LINES = 70_000;

    @Provide
    Arbitrary<List<String>> texts() {
        return Arbitraries.of("a", "a", "b", "b", "c", "d", "e", "f", "").list().ofMaxSize(30);
    }

    private static List<String> lines(IntFunction<String> line) {
        return IntStream.range(0, LINES).mapToObj(line).toList();
    }

    private static String text(List<String> lines) {
        return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    }

    /** Checks that the diff turns one text into the other, and returns the number of its removed and added lines. */
    private static long changedLines(List<String> old, List<String> next) throws PatchFailedException {
        List<String> diff =
                UnifiedDiff.diff("a", text(old), "b", text(next)).lines().toList();
        assertThat(UnifiedDiffUtils.parseUnifiedDiff(diff).applyTo(old)).isEqualTo(next);
        return diff.stream()
                .skip(2)
                .filter(line -> line.startsWith("-") || line.startsWith("+"))
                .count();
    }

    @Property(seed = "129", tries = 1_000)
    void diff_isCorrectAndMinimal(@ForAll("texts") List<String> old, @ForAll("texts") List<String> next)
            throws PatchFailedException {
        int[][] common = new int[old.size() + 1][next.size() + 1];
        for (int i = 0; i < old.size(); i++) {
            for (int j = 0; j < next.size(); j++) {
                common[i + 1][j + 1] = old.get(i).equals(next.get(j))
                        ? common[i][j] + 1
                        : Math.max(common[i][j + 1], common[i + 1][j]);
            }
        }
        assertThat(changedLines(old, next)).isEqualTo(old.size() + next.size() - 2 * common[old.size()][next.size()]);
    }

    @Example
    void diff_hasTheFormatOfPatch() {
        assertThat(UnifiedDiff.diff("a", "1\n2\n3", "b", "1\nx\ny\n"))
                .isEqualTo("--- a\n+++ b\n@@ -1,3 +1,3 @@\n 1\n-2\n-3\n\\ No newline at end of file\n+x\n+y\n");
    }

    @Example
    void reindentedText_keepsItsEmptyLines() throws PatchFailedException {
        assertThat(changedLines(lines(i -> i % 10 == 0 ? "" : "k" + i), lines(i -> i % 10 == 0 ? "" : "  k" + i)))
                .isEqualTo(2 * 63_000);
    }

    @Example
    void scatteredChanges_ofRepeatedLines_areMinimal() throws PatchFailedException {
        assertThat(changedLines(lines(i -> "k" + i % 50), lines(i -> "k" + (i % 140 == 70 ? i + 25 : i) % 50)))
                .isEqualTo(2 * 500);
    }

    @Example
    void changesBeyondTheBound_areAlignedAtUniqueLines() throws PatchFailedException {
        assertThat(changedLines(
                        lines(i -> i % 2 == 0 ? "k" + i : "on: " + (i % 4 == 1)),
                        lines(i -> i % 2 == 0 ? "k" + i : "on: " + (i % 8 == 1))))
                .isEqualTo(2 * LINES / 8);
    }

    @Example
    void shuffledLines_areReplaced_betweenTheCommonStartAndEnd() throws PatchFailedException {
        List<String> old = lines(i -> "k" + i);
        List<String> shuffled = new ArrayList<>(old);
        Collections.shuffle(shuffled.subList(100, LINES - 100), new Random(129));
        assertThat(changedLines(old, shuffled)).isEqualTo(2 * (LINES - 200));
    }
}
