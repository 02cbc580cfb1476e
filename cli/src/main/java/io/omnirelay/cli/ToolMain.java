package io.omnirelay.cli;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.output.ErrorPrinter;
import io.omnirelay.cli.output.Streams;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;

/** The entry point of the child process that runs a {@link Tool}. Only this process has the tools' jars. */
public final class ToolMain {
    private ToolMain() {}

    /** Runs the tool that the first argument names, or prints how to install it. */
    public static void main(String[] args) {
        for (Tool tool : ServiceLoader.load(Tool.class)) {
            if (tool.name().equals(args[0])) {
                tool.run(Arrays.copyOfRange(args, 1, args.length));
                return;
            }
        }
        ErrorDetail missing = RegistryException.detail(
                        ErrorCode.INVALID_REQUEST,
                        "omnirelay " + args[0] + " is a test tool, and the test tools are not installed",
                        "Install the full meshkit-registry package, which includes them; see"
                                + " docs/operations/install.md.")
                .build();
        Streams streams = Streams.ofProcess();
        int exitCode = ErrorPrinter.print(missing, Main.isJson(List.of(args)), streams);
        streams.flush();
        System.exit(exitCode);
    }
}
