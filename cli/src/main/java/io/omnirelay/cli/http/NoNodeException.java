package io.omnirelay.cli.http;

import io.meshkit.api.ErrorCode;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Thrown when no node responds to an HTTP request. */
public final class NoNodeException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** @param mayBeApplied true if the request was a write that may have reached a node */
    NoNodeException(String message, boolean mayBeApplied, @Nullable IOException cause) {
        super(message, cause);
        code = mayBeApplied ? ErrorCode.DEADLINE_EXCEEDED : ErrorCode.NO_QUORUM;
    }

    public int status() {
        return code.httpStatus();
    }

    /** Returns the error as an {@code application/problem+json} body, like the registry's own errors. */
    public byte[] problem() {
        boolean mayBeApplied = code == ErrorCode.DEADLINE_EXCEEDED;
        Mapping problem = Mapping.of("title", "No node answers")
                .with("status", status())
                .with("code", code.name())
                .with("detail", getMessage())
                .with("applied", mayBeApplied ? "unknown" : "no")
                .with(
                        "hint",
                        (mayBeApplied
                                        ? "The change may have been applied; retry it with the same Idempotency-Key. "
                                        : "")
                                + "To check the nodes, run: omnirelay quorum status");
        return JsonWriter.compact(problem).getBytes(StandardCharsets.UTF_8);
    }
}
