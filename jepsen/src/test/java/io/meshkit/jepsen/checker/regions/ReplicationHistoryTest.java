package io.meshkit.jepsen.checker.regions;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.jepsen.checker.Judgement;
import io.meshkit.jepsen.checker.Verdict;
import io.meshkit.jepsen.checker.suite.Checkers;
import io.meshkit.jepsen.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A valid history with a planned and a forced failover, in which one event at a time is made wrong. */
class ReplicationHistoryTest {
    private static final Path GOOD = Path.of("src/test/resources/histories/mirror/good/planned-and-forced.jsonl");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            18 | "value":2            | "value":9        | target-is-prefix      | that its origin does not have
            18 | ."rev":2.*?}]},      | ''               | target-is-prefix      | skipped or repeated
            18 | (."rev":2.*?}]},)    | $1$1             | target-is-prefix      | skipped or repeated
            5  | "a":1                | "a":1,"b":2      | target-is-prefix      | do not match its replication position
            20 | "b":2                | "b":2,"c":4      | target-is-prefix      | do not match its replication position
            11 | true                 | false            | old-epochs-refused    | under an old epoch
            16 | "entries":.*]        | "entries":[]     | old-epochs-refused    | under an old epoch
            7  | "us"                 | "eu"             | old-epochs-refused    | was not the primary
            11 | "epoch":31           | "epoch":22       | old-epochs-refused    | did not increase the epoch
            18 | "before":.11,2]      | "before":[11,1]  | planned-loses-nothing | without a forced failover
            3  | w2                   | w9               | planned-loses-nothing | in no region
            4  | "ok"                 | "fail"           | planned-loses-nothing | rejected write was applied
            17 | w5                   | w3               | planned-loses-nothing | applied twice
            16 | "entries":.*]        | "entries":[]     | losses-are-listed     | missing from the loss report
            17 | "before":.22,3]      | "before":[22,4]  | losses-are-listed     | was not lost
            16 | "records":1          | "records":2      | losses-are-listed     | count does not match
            14 | sdk                  | eu               | writes-resume         | never wrote
            """)
    void violation_isFoundByItsChecker(int index, String pattern, String wrong, String checker, String what)
            throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(GOOD));
        lines.set(index, lines.get(index).replaceFirst(pattern, wrong));
        History history = History.read(Files.write(directory.resolve("history.jsonl"), lines));

        assertThat(Checkers.check("mirror", history))
                .filteredOn(judgement -> judgement.checker().equals(checker))
                .flatExtracting(Judgement::counterexamples)
                .anyMatch(example -> example.what().contains(what));
    }

    @Test
    void times_areThoseThatTheOneClientSaw() throws IOException {
        assertThat(new WritesResumeChecker().check(History.read(GOOD)).evidence())
                .containsEntry("epoch 022 (failover) ms of pause", 5L)
                .containsEntry("epoch 031 (link:cut) ms from force to a write", 5L);
    }

    @Test
    void withoutTheLogs_nothingIsKnown() throws IOException {
        History cut = new History(History.read(GOOD).events().subList(0, 17));

        assertThat(Checkers.check("mirror", cut)).extracting(Judgement::verdict).containsOnly(Verdict.UNKNOWN);
    }
}
