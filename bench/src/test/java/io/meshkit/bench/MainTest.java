package io.meshkit.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {
    @ParameterizedTest
    @ValueSource(strings = {"--rounds=many", "--warmup-rounds=-1", "--zzz"})
    void badOption_printsTheErrorAndPointsToTheHelp(String option) {
        StringWriter err = new StringWriter();

        int exitCode = Main.commandLine().setErr(new PrintWriter(err)).execute("run", option);

        assertThat(exitCode).isEqualTo(ErrorCode.INVALID_REQUEST.exitCode());
        assertThat(err.toString())
                .hasLineCount(2)
                .startsWith("error: ")
                .contains(option.replaceFirst("=.*", ""), "For usage, run: omnirelay bench run --help");
    }
}
