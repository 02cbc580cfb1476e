package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonPathTemplateTest {
    private static final String JSON = """
            {"kind": "X", "peers": [
              {"id": "a", "role": "web", "n": 1, "ok": true, "nil": null, "rev": "12", "tags": ["x", "y"],
               "labels": {"a.b/c": "1"}},
              {"id": "b", "n": 2, "ok": false, "rev": "9", "tags": ["z"]},
              {"id": "c", "role": "db", "n": 3, "tags": []}]}""";

    private static String apply(String template) {
        return JsonPathTemplate.parse(template).apply(JSON);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {.peers[0:3:2].id}                                | a c
                    {.peers[-2:].id}                                  | b c
                    {.peers[:-1].id}                                  | a b
                    {.peers[2,0:2].id}                                | c a b
                    {.peers[*]['id','role']}                          | a b c web db
                    {.peers[0]['labels.a\\.b/c']}                     | 1
                    {.peers.*.id}                                     | a b c
                    {..id}                                            | a b c
                    {.peers[*].tags}                                  | ["x","y"] ["z"] []
                    {.peers[?(@.role!="web")].id}                     | c
                    {.peers[?(@.ok)].id}                              | a b
                    {.peers[?(@.ok==true)].id}                        | a
                    {.peers[?(@.n>1)].id}                             | b c
                    {.peers[?(@.rev>"10")].id}                        | a b
                    {.peers[?(@.id <= @.role)].id}                    | a c
                    {.peers[?(@.labels.a\\.b/c=='1')].id}             | a
                    {.peers[0].tags[?(@=="x")]}                       | x
                    {range .peers[*]}{$.id}{@.n};{end}                | a1;b2;c3;
                    """)
    void template_givesTheResultOfKubectl(String template, String expected) {
        assertThat(apply(template)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    <{.peers[3].id}{.peers[-4].id}{.kind[0]}>         | <>
                    <{.peers[2:1]}{.peers[0].nil}>                    | <>
                    <{.peers[?(@.id>1)]}>                             | <>
                    {.peers[?(@.id!=1)].id}                           | a b c
                    {.peers[?(@.tags[*]=="y")].id}                    | a
                    {.peers[0:9].id}                                  | a b c
                    {.peers[*].tags[0]}                               | x z
                    {range .peers[*]}{$.kind}{.tags[1]};{end}         | Xy;X;X;
                    {.peers[?(@.rev>10)].id}                          | a
                    {.peers[?(@.n>1 && @.role=="db")].id}             | c
                    {.peers[?(@.id =~ /[ab]/)].id}                    | a b
                    {.peers[?("z" in @.tags)].id}                     | b
                    {.peers[?(!@.role)].id}                           | b
                    """)
    void template_beyondKubectl_works(String template, String expected) {
        assertThat(apply(template)).isEqualTo(expected);
    }

    @Test
    void dollarInARange_prefersTheRoot() {
        assertThat(JsonPathTemplate.parse("{range .all[*]}{$.id}{end}").apply("{'id': 1, 'all': [{'id': 2}]}"))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {.peers[::-1]}                   | step is not positive
                    {.peers.length()}                | not a valid path at ()
                    {.kind,.peers}                   | not a valid path at ,.peers
                    {.kind .peers}                   | not a valid path
                    {.peers[0,]}                     | not a valid path
                    {.peers[?(@.id="a")]}            | not a condition
                    """)
    void template_withoutAClearResult_isRefused(String template, String problem) {
        assertThatThrownBy(() -> apply(template)).hasMessageContaining(problem);
    }
}
