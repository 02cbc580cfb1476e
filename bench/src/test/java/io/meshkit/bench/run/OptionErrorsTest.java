package io.meshkit.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meshkit.api.ErrorCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Options that do not fit are refused by name, before any quorum is looked for. */
class OptionErrorsTest {
    private static String refusal(Callable<Integer> command, String... arguments) {
        StringWriter said = new StringWriter();
        CommandLine line = new CommandLine(command);
        line.setErr(new PrintWriter(said));
        assertThat(line.execute(arguments)).isEqualTo(ErrorCode.INVALID_REQUEST.exitCode());
        return said.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "--shards      | 1000,100     | --shards: 100 comes after 1000: each must be larger",
                "--shards      | 1000,1000    | --shards: 1000 comes after 1000",
                "--shards      | 0            | --shards: 0 is not between 1 and 1000000",
                "--shards      | 1000001      | --shards: 1000001 is not between",
                "--shards      | many         | 'many' is not an int",
                "--watchers    | 10,5         | --watchers: 5 comes after 10",
                "--watchers    | 0            | --watchers: 0 is not between 1 and 100000",
                "--work        | puts         | --work: 'puts' is not one of put",
                "--work        | put,failover | --work: failover is not supported by bench growth",
                "--work        | watch        | --work: watch is not supported by bench growth",
                "--work        | put,put      | --work: put appears twice",
                "--outstanding | 0            | --outstanding: 0 is not between",
                "--rate        | 0            | --rate: 0 is not between",
                "--value-bytes | 65537        | --value-bytes: 65537 is not between",
                "--duration    | soon         | --duration: 'soon' is not a duration",
                "--idle-within | later        | --idle-within: 'later' is not a duration"
            })
    void growth(String option, String value, String message) {
        assertThat(refusal(new GrowthCommand(), option, value)).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--scale | 0.01    | --scale: 0.01 is not between 0.05 and 40",
                "--scale | NaN     | --scale: NaN is not between",
                "--scale | 10,1    | --scale: each scale must be larger than the one before",
                "--only  | no-such | --only: no step contains 'no-such'"
            })
    void everyday(String option, String value, String message) {
        assertThat(refusal(new EverydayCommand(), option, value)).contains(message);
    }

    @Test
    void run_warmupRounds_belowNone() {
        assertThat(refusal(new RunBenchmarkCommand(), "--warmup-rounds", "-1"))
                .contains("--warmup-rounds: -1 is not between 0 and 1000");
    }

    @Test
    void run_untilWarm_needsATime_andNoFixedRounds() {
        assertThat(refusal(new RunBenchmarkCommand(), "--until-warm=0s")).contains("--until-warm");
        assertThat(refusal(new RunBenchmarkCommand(), "--until-warm=1m", "--warmup-rounds=1"))
                .contains("Remove --warmup-rounds");
    }

    @Test
    void run_trickle_needsSystemsARateAndTime(@TempDir Path out) {
        assertThat(refusal(new RunBenchmarkCommand(), "--work=trickle")).contains("it needs --systems meshkit");
        assertThat(refusal(new RunBenchmarkCommand(), "--work=fleet")).contains("it needs --systems meshkit");
        assertThat(refusal(
                        new RunBenchmarkCommand(), "--work=fleet", "--systems=etcd", "--instances=0", "--out=" + out))
                .contains("--instances: 0 is not between");
        assertThat(refusal(new RunBenchmarkCommand(), "--work=trickle", "--systems=etcd", "--rates=0", "--out=" + out))
                .contains("--rates: 0 is not between");
        assertThat(refusal(
                        new RunBenchmarkCommand(), "--work=trickle", "--systems=etcd", "--window=5ms", "--out=" + out))
                .contains("at least 1s");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--rtt=40ms                               | cannot be applied to a running quorum",
                "--via=follower                           | cannot be applied to a running quorum",
                "--systems=etcd --loss=0.01               | --loss: '0.01' is not valid",
                "--systems=etcd --rtt=40ms --via=nearest  | --via: 'nearest' is not one of",
                "--systems=etcd --via=leader,leader       | each once",
                "--arrivals=0                             | --arrivals: 0 is not between",
                "--values=xml                             | --values: 'xml' is not one of random, text",
                "--systems=consul --work=fleet,put        | consul is measured only with --work fleet",
                "--systems=meshkit --transports=tcp-plain | --transports: transport must be one of"
            })
    void run(String arguments, String message, @TempDir Path out) {
        assertThat(refusal(new RunBenchmarkCommand(), (arguments + " --out=" + out).split(" (?=--)")))
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource({
        "--systems, etcd",
        "--systems, ','",
        "--faults, ','",
        "--faults, slow",
        "--samples, 11",
        "--consul-interval, 0s"
    })
    void detection(String option, String value) {
        assertThat(refusal(new DetectionCommand(), option, value)).contains(option + ": ");
    }

    @Test
    void duration_forms() {
        assertThat(BenchOptionValues.parseDuration("500ms")).isEqualTo(Duration.ofMillis(500));
        assertThat(BenchOptionValues.parseDuration("10s")).isEqualTo(Duration.ofSeconds(10));
        assertThat(BenchOptionValues.parseDuration("2m")).isEqualTo(Duration.ofMinutes(2));
        assertThat(BenchOptionValues.parseDuration("0")).isEqualTo(Duration.ZERO);
        assertThatThrownBy(() -> BenchOptionValues.parseDuration("soon")).hasMessageContaining("'soon'");
    }
}
