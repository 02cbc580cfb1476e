package io.omnirelay.cli.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

class ParameterAnnotationsTest {
    /** What is asked about. */
    interface Commands {
        void list(@Option(names = "--count") int count, String plain);

        void get(@Parameters String id);
    }

    @Test
    void of_eachMethodInTurn_isWhatJavaSays() throws NoSuchMethodException {
        Method list = Commands.class.getDeclaredMethod("list", int.class, String.class);
        Method get = Commands.class.getDeclaredMethod("get", String.class);
        for (Method method : new Method[] {list, list, get, list}) {
            assertThat(ParameterAnnotations.of(method)).isDeepEqualTo(method.getParameterAnnotations());
        }
    }
}
