package io.meshkit.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.slf4j.event.Level;

class JulBridgeTest {
    private static LogRecord warning(Http2Error error) {
        LogRecord record = new LogRecord(java.util.logging.Level.WARNING, "Stream Error");
        record.setThrown(Http2Exception.streamError(3, error, "the stream failed"));
        return record;
    }

    @Test
    void level_clientClosedItsStream_isDebug() {
        assertThat(JulBridge.level(warning(Http2Error.STREAM_CLOSED))).isEqualTo(Level.DEBUG);
    }

    @Test
    void level_otherStreamError_staysAWarning() {
        assertThat(JulBridge.level(warning(Http2Error.PROTOCOL_ERROR))).isEqualTo(Level.WARN);
    }
}
