package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.testing.Slow;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.startup.HeadStart;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names of records are completed in the shell, and suggested when one is not found. */
@Slow
class RecordNamesTest extends GrantedCredentials {
    @BeforeAll
    void createRecords() {
        Stream.of(
                        "mesh peers create web-1 --role web",
                        "mesh peers create web-2 --role web",
                        "mesh peers create db-1 --role db",
                        "mesh shards create orders --count 2",
                        "mesh shards create payments --count 600",
                        "mesh shards put payments the-last-one",
                        "mesh quotas put * --shards-max 1000",
                        "mesh config patch shop-prices --patch {\"a\":1}",
                        "mesh config patch shot-secrets --patch {\"a\":1}",
                        "context create prod " + state.resolve("quorum"))
                .forEach(command -> admin.ok(command.split(" ")));
        grant("team", "--as operator --namespace orders --config shop*");
        grant("service", "--as service --role web --calls web");
        grant("worker", "--as worker --namespace orders");
        grant("auditor", "--as auditor");
        grant("reader", "--as reader");
    }

    /** Completes at ^ or at the end. Throws if a call fails, and therefore also if one is denied. */
    private List<String> complete(String credential, String line) {
        Map<String, String> environment = Map.of(
                "OMNIRELAY_STATE_DIR", state.toString(),
                "OMNIRELAY_CONTEXT", state.resolve(credential).toString());
        Streams streams =
                new Streams(InputStream.nullInputStream(), System.out, System.err, false, false, false, environment);
        List<String> words = TypedWords.split(line.contains("^") ? line : line + "^", '\\').stream()
                .map(word -> word.replace("^", ShellCompletion.CURSOR).replace("~", state.toString()))
                .toList();
        return new ShellCompletion(streams, HeadStart.none(), Duration.ofMinutes(1))
                .answer(words)
                .candidates();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            quorum  | "mesh peers get "                               | db-1 web-1 web-2
            quorum  | mesh peers delete --reason 'a b' 'we        | web-1 web-2
            quorum  | "mesh peers get web-1 "                         | ""
            quorum  | "mesh peers create "                            | ""
            quorum  | "mesh peers cordon --reason "                   | ""
            quorum  | "mesh services resolve "                        | db web
            quorum  | "mesh shards get "                              | orders payments
            quorum  | "mesh shards history orders "                   | shard-0 shard-1
            quorum  | mesh shards get payments the                    | the-last-one
            quorum  | mesh shards list --namespace=pa                 | payments
            quorum  | mesh shards assign orders shard-0 --owner d     | db-1
            quorum  | mesh config watch sho                           | shop-prices shot-secrets
            quorum  | mesh lock a -- mesh peers get w                 | ""
            quorum  | "context use "                                  | prod
            quorum  | mesh peers list --context p                     | prod
            quorum  | "--context ~/team mesh config get "             | shop-prices
            quorum  | mesh config get ^ --context ~/team              | shop-prices
            quorum  | mesh config get s^x --context=~/team            | shop-prices
            team    | "mesh shards get "                              | orders
            team    | "mesh shards get payments "                     | ""
            worker  | "mesh shards get "                              | orders
            service | "mesh services resolve "                        | web
            auditor | "mesh peers get "                               | ""
            """)
    void completion_offersTheNamesThatTheCallerMaySee(String credential, String line, String expected) {
        assertThat(String.join(" ", complete(credential, line))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorum", "team", "service", "worker", "auditor", "reader", "first"})
    void completion_sendsNoCallThatIsDenied(String credential) {
        Stream.of(
                        "peers get",
                        "services get",
                        "clusters get",
                        "shards get",
                        "shards get payments",
                        "shards rebalance get",
                        "workers get orders",
                        "config get",
                        "leaders get",
                        "access roles get",
                        "access bindings get",
                        "access tokens get",
                        "bootstrap policies get",
                        "policies get",
                        "approvals get")
                .forEach(command -> assertThat(complete(credential, "mesh " + command + " zz"))
                        .isEmpty());
    }

    @Test
    void completion_withoutARegistry_offersNothing() {
        Path stopped = state.resolve("stopped");
        admin.ok(
                "quorum", "init", "--data", "" + stopped, "--host", "127.0.0.1", "--base-port", "" + TestPorts.base(1));

        for (String context : List.of("stopped", "missing")) {
            Cli cli = as(context).reading("omnirelay\0mesh\0peers\0get\0w\1\0".getBytes(StandardCharsets.UTF_8));

            assertThat(cli.run("mesh", "__complete")).isEqualTo(new Cli.Result(0, "none\n", ""));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "quorum, mesh peers cordon wbe-1, web-1",
        "quorum, mesh services resolve wbe, web",
        "quorum, mesh shards get ordres shard-0, orders",
        "quorum, mesh shards get payments the-last-oen, the-last-one",
        "quorum, mesh config rollback shop-price, shop-prices",
        "quorum, mesh config get shop-secrets, shot-secrets",
        "team, mesh config get shop-price, shop-prices",
        "team, mesh config get shop-secrets, ",
        "quorum, mesh peers get xylophone, ",
        "quorum, mesh config get shop-prices --key b, ",
        "quorum, mesh peers get wbe-1 --json, "
    })
    void notFound_suggestsASimilarName_thatTheCallerMaySee(String credential, String command, String expected) {
        Cli.Result result = as(credential).run((command + " --timeout 1m").split(" "));

        assertThat(result.exitCode()).as(result.err()).isEqualTo(4);
        assertThat(result.out()).isEmpty();
        if (expected == null) {
            assertThat(result.err()).doesNotContain("Did you mean");
        } else {
            assertThat(result.err()).contains("hint: Did you mean " + expected + "? ");
        }
    }
}
