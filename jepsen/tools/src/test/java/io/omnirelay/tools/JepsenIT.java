package io.omnirelay.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.process.ExternalPrograms;
import io.meshkit.process.ExternalPrograms.Outcome;
import io.meshkit.process.Omnirelay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a quorum of real processes under load and faults. It needs network namespaces and a packet filter. */
class JepsenIT {
    private static final Omnirelay OMNIRELAY = Omnirelay.launcherIn(Path.of("../../cli/target/dist"));

    @TempDir
    Path directory;

    private static void assumePossible() throws IOException {
        boolean possible =
                ExternalPrograms.tryRun(List.of("unshare --net --mount --pid --fork nft list tables".split(" ")), "")
                                .succeeded()
                        || ExternalPrograms.tryRun(
                                        List.of("unshare --map-root-user --net --mount --pid --fork nft list tables"
                                                .split(" ")),
                                        "")
                                .succeeded();
        Assumptions.assumeTrue(
                possible,
                "no private namespaces with nftables can be made here"
                        + " (needs root or unprivileged user namespaces, util-linux, nftables)");
    }

    @Test
    @Timeout(600)
    void smoke_leaderCutOff_isJudged() throws Exception {
        assertJudged("partition:leader");
    }

    @Test
    @Tag("nightly")
    @Timeout(600)
    void smoke_leaderCutOffKilledPaused_isJudged() throws Exception {
        assertJudged("partition:leader", "kill", "pause");
    }

    private void assertJudged(String... faults) throws Exception {
        assumePossible();
        Path out = directory.resolve("run");
        String nemesis = String.join(",", faults);

        Outcome run = OMNIRELAY.tryRun(
                "jepsen",
                "run",
                "--workload=register",
                "--nemesis=" + nemesis,
                "--require=" + nemesis.replace(":leader", ""),
                "--time-limit=" + (3 + 7 * faults.length),
                "--quiet=3000",
                "--fault=2500",
                "--warm-up=4",
                "--rate=50",
                "--seed=42",
                "--out=" + out);

        // How much a busy machine could do is no matter of right and wrong; everything else is.
        List<String> unproved = run.output()
                .lines()
                .filter(line -> line.matches("[a-z-]+ is (UNKNOWN|INVALID).*"))
                .filter(line -> !line.startsWith("rate is UNKNOWN"))
                .toList();
        assertThat(unproved).as(run.output()).isEmpty();
        assertThat(run.output())
                .contains("linearizable is VALID")
                .contains("recovery is VALID")
                .contains("processes is VALID")
                .contains(faults.length + " of " + faults.length + " faults shown");
        assertThat(run.exitCode()).as(run.output()).isEqualTo(run.output().contains("rate is UNKNOWN") ? 2 : 0);
        assertThat(out.resolve("history.jsonl")).isNotEmptyFile();
        assertThat(out.resolve("junit.xml")).content().contains("failures=\"0\"");
        assertThat(out.resolve("logs/node-1/console.log")).exists();
        Outcome again = OMNIRELAY.tryRun(
                "jepsen",
                "check",
                "--workload=register",
                out.resolve("history.jsonl").toString());
        assertThat(again.exitCode()).as(again.output()).isZero();
    }

    @Test
    @Tag("core")
    @Timeout(60)
    void badInput_isRefusedBeforeAnythingStarts() throws Exception {
        Outcome refused =
                OMNIRELAY.tryRun("jepsen", "run", "--nemesis=partition:leadr", "--out=" + directory.resolve("run"));

        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.output())
                .contains("unknown nemesis 'partition:leadr'")
                .contains("partition:leader");
        assertThat(directory.resolve("run")).doesNotExist();
    }
}
