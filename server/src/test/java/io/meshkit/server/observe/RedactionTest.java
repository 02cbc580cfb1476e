package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.telemetry.Redaction;
import io.meshkit.v1.ConfigText;
import io.omnirelay.transport.json.ProtoJson;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;

class RedactionTest {
    private static final String VALUE = "Hunter2";

    /** What a node writes to its file and its console for the calls. */
    private static String logged(Consumer<Logger> calls) {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        ListAppender<ILoggingEvent> written = new ListAppender<>();
        written.start();
        RateLimitingAppender lines = new RateLimitingAppender(List.of(written), task -> {});
        lines.start();
        Logger logger = context.getLogger("test");
        logger.addAppender(lines);
        calls.accept(logger);

        StringBuilder text = new StringBuilder();
        for (var encoder : List.of(new JsonLines(), new ConsoleLines())) {
            encoder.setContext(context);
            encoder.start();
            written.list.forEach(event -> text.append(new String(encoder.encode(event), StandardCharsets.UTF_8)));
        }
        return text.toString();
    }

    static Stream<Exception> quotingFailures() {
        return Stream.of(
                catchException(() -> new Yaml().load("password: @" + VALUE)),
                catchException(() -> JsonFormat.parser().merge("\"" + VALUE + "\"", Struct.newBuilder())),
                catchException(() -> ProtoJson.parse(
                        ("{\"format\": \"" + VALUE + "\"}").getBytes(StandardCharsets.UTF_8), ConfigText.newBuilder())),
                catchException(() -> Integer.parseInt(VALUE)),
                catchException(() -> URI.create("a b" + VALUE)),
                catchException(() -> Pattern.compile(VALUE.concat("("))),
                RegistryException.of(ErrorCode.INVALID_REQUEST, "the label is " + VALUE, "remove " + VALUE));
    }

    @ParameterizedTest
    @MethodSource("quotingFailures")
    void failureThatQuotesItsInput_howeverItIsLogged_keepsOnlyItsTypeAndStack(Exception failure) {
        assertThat(failure).hasMessageContaining(VALUE);
        IOException closing = new IOException("the disk is full");
        closing.addSuppressed(failure);

        String text = logged(log -> {
            log.error("alone", failure);
            log.error("repeated: {}", failure.getMessage(), failure);
            log.error("joined: " + failure.getMessage(), failure);
            log.error("as an argument: {} {}", failure, 1);
            log.error("described: {}", Redaction.describe(failure));
            log.error("wrapped", new CompletionException(failure));
            log.error("explained", new IllegalStateException("failed: " + failure.getMessage(), failure));
            log.error("suppressed", closing);
        });

        assertThat(text).doesNotContain(VALUE).contains(failure.getClass().getName(), "the disk is full", "\\tat ");
    }

    @Test
    void protobufMessage_isReplacedWithItsType() {
        ConfigText record = ConfigText.newBuilder().setContent(VALUE).build();

        String text = logged(log -> {
            log.info("{} {} {} {}", record, record.toBuilder(), List.of(record), Map.of("a", record));
            log.atInfo().addKeyValue("record", record).log("as a key");
        });

        assertThat(text).doesNotContain(VALUE).contains("(ConfigText)", "as a key");
    }

    @Test
    void failuresOfTheNode_keepTheirMessages() {
        Exception failure = RegistryException.of(
                ErrorCode.INTERNAL,
                "the write failed",
                "see the log",
                new IllegalStateException("entry 7 is missing", new IOException("no space left on device")));

        assertThat(logged(log -> log.error("{} failed", "PutConfig", failure)))
                .contains("PutConfig failed", "the write failed", "entry 7 is missing", "no space left on device")
                .doesNotContain("redacted");
    }

    @Test
    void causesInACircle_end() {
        Exception first = new IllegalStateException("first");
        first.initCause(new IllegalStateException("second", first));

        assertThat(logged(log -> log.error("circle", first))).contains("first", "second");
    }
}
