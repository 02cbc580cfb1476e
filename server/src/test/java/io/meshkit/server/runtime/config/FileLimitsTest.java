package io.meshkit.server.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The files of a node cannot expand without bound. */
class FileLimitsTest {
    private final List<String> problems = new ArrayList<>();

    @Test
    void yamlThatContainsItself_isAProblem_butARepeatedSectionIsNot() {
        assertThat(YamlSource.flatten("registry.yaml", "a: {b: 1}\na: {c: 2}", problems))
                .containsOnlyKeys("a.b", "a.c");
        assertThat(YamlSource.flatten("registry.yaml", "a: 1\na: &a {b: *a}", problems))
                .isEmpty();

        assertThat(problems).singleElement().asString().contains("registry.yaml", "line 2", "contains itself");
    }

    @Test
    void variableThatDoublesInEachLine_isAProblem() {
        EnvironmentFile.parse(".env", "A=x\n" + "A=$A$A\n".repeat(60), Map.of(), problems, new ArrayList<>());

        assertThat(problems).singleElement().asString().contains(".env:23", "the variable references expand");
    }
}
