package io.omnirelay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mesh lock x grep -v drop f                  | mesh lock x -- grep -v drop f
            mesh lock x grep -- -v f                    | mesh lock x -- grep -- -v f
            mesh lock x tool export -o json --help      | mesh lock x -- tool export -o json --help
            mesh lock --ttl 5s x --wait=0 -v ls --ttl 1 | mesh lock --ttl 5s x --wait=0 -v -- ls --ttl 1
            mesh --context run lock lock run -h         | mesh --context run lock lock -- run -h
            -v mesh lock x ls -l                        | mesh lock x -v -- ls -l
            mesh run --role web --id a app --id b       | mesh run --role web --id a -- app --id b
            mesh run --check tcp://a:1 -o json app -o   | mesh run --check tcp://a:1 -o json -- app -o
            mesh lock x --ttl 5s -- ls -- -l            | mesh lock x --ttl 5s -- ls -- -l
            mesh lock -- x ls -l                        | mesh lock -- x ls -l
            mesh lock x --help                          | mesh lock x --help
            mesh config get lock run -v                 | mesh config get lock run -v
            """)
    void normalized_endsOurArgumentsAtTheProgramsName(String given, String expected) {
        assertThat(Arguments.normalized(List.of(given.split(" ")))).containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            help help                       | --help
            -v help mesh                    | mesh --help
            help mesh peers delete a --yes  | mesh peers delete --help
            help mesh lock x ls             | mesh lock --help
            help server run --config a.yaml | server run --help
            jepsen help run                 | jepsen run --help
            jepsen run help                 | jepsen run help
            mesh config get help            | mesh config get help
            mesh config gte help            | mesh config gte help
            mesh lock help help             | mesh lock help -- help
            mesh run help                   | mesh run -- help
            --context help mesh whoami      | mesh whoami --context=help
            """)
    void normalized_readsHelpAsACommand_onlyWhereOneIsExpected(String given, String expected) {
        assertThat(Arguments.normalized(List.of(given.split(" ")))).containsExactly(expected.split(" "));
    }
}
