package io.omnirelay.cli.output;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.transport.Problem;
import java.nio.charset.StandardCharsets;

/**
 * Prints a command's error to standard error: as an error line and a hint, or as the REST API's problem+json document.
 */
public final class ErrorPrinter {
    private ErrorPrinter() {}

    /** Prints the error, and returns its exit code. */
    public static int print(ErrorDetail detail, boolean json, Streams streams) {
        RegistryException error = new RegistryException(detail);
        streams.out().flush();
        if (json) {
            byte[] problem = Problem.of(error, "", "").toJson();
            streams.err().println(new String(problem, StandardCharsets.UTF_8));
        } else {
            streams.err().println("error: " + detail.getCode() + ": " + Visible.escapeParagraph(detail.getMessage()));
            String remedy = Remediation.text(detail);
            if (!remedy.isEmpty()) {
                streams.err().println("hint: " + Visible.escapeParagraph(remedy));
            }
        }
        streams.err().flush();
        return error.code().exitCode();
    }
}
