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
                    {.peers[1:3].id}                                  | b c
                    {.peers[2,0].id}                                  | c a
                    {.peers[-3:-1].id}                                | a b
                    {.peers[-2:].id}                                  | b c
                    {.peers[:-1].id}                                  | a b
                    {.peers.*.id}                                     | a b c
                    {..id}                                            | a b c
                    {.peers[*].tags}                                  | ["x","y"] ["z"] []
                    {.peers[?(@.ok)].id}                              | a b
                    {.peers[?(@.ok==true)].id}                        | a
                    {.peers[?(.role=="db")].id}                       | c
                    {range.peers[*]}{.id}{end}                        | abc
                    {.peers[?(@.n>1)].id}                             | b c
                    {.peers[?(@.rev>"10")].id}                        | a b
                    {.peers[?(@.id <= @.role)].id}                    | a c
                    {range .peers[0].tags[*]}{.}{@};{end}             | xx;yy;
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
                    {.peers[0:9].id}                                  | a b c
                    {.peers[*].tags[0]}                               | x z
                    {range .peers[*]}{$.kind}{.tags[1]};{end}         | Xy;X;X;
                    {.peers[?(@.n>1 && @.role=="db")].id}             | c
                    {.peers[?(@.role!="web")].id}                     | b c
                    {.peers[1]['id','n']}                             | {"id":"b","n":2}
                    {.peers[0]['id','nil']}                           | {"id":"a","nil":null}
                    {.peers[?(@.labels['a.b/c']=='1')].id}            | a
                    {.peers[?("y" in @.tags[*])].id}                  | a
                    {.peers[?(@.tags.length()>1)].id}                 | a
                    <{.peers[?(@.rev>10)].id}>                        | <>
                    {.peers.length()} {.peers[*].tags.length()}       | 3 2 1 0
                    {.peers[?(@.id==$.peers[1].id)].n}                | 2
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
                    {.peers[::-1]}                   | not a valid path
                    {.peers[0].labels.a\\.b}         | is not supported
                    {.peers[0:-1]}                   | is not supported
                    {.peers[0:3:2]}                  | is not supported
                    {.peers[2,0:2]}                  | not a valid path
                    {.kind .peers}                   | not a valid path
                    {.peers[0,]}                     | not a valid path
                    {.peers[?(@.id="a")]}            | not a valid path
                    {.peers.size2()}                 | cannot be evaluated
                    {.peers.index(9)}                | cannot be evaluated
                    {.kind[?(@.id)]}                 | cannot be evaluated
                    """)
    void template_withoutAClearResult_isRefused(String template, String problem) {
        assertThatThrownBy(() -> apply(template)).hasMessageContaining(problem);
    }
}
