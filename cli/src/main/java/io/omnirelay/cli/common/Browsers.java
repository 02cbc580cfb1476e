package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.platform.Platform;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/** Opens the user's browser for the commands that serve it on a loopback port, which {@code --port} selects. */
public final class Browsers {
    private Browsers() {}

    public static boolean hasScreen(Streams streams) {
        return Platform.isMac()
                || Platform.isWindows()
                || streams.environment().containsKey("DISPLAY")
                || streams.environment().containsKey("WAYLAND_DISPLAY");
    }

    /** Opens a browser, if there is a display and a program to open it with. */
    public static void open(String address, Streams streams) {
        if (!hasScreen(streams)) {
            return;
        }
        List<String> command = Platform.isWindows()
                ? List.of("rundll32", "url.dll,FileProtocolHandler", address)
                : List.of(Platform.isMac() ? "open" : "xdg-open", address);
        try {
            Process unused = new ProcessBuilder(command)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            streams.note("no browser was found; open the address yourself");
        }
    }

    public static void checkPort(int port) {
        if (port < 0 || port > 65_535) {
            throw RegistryException.invalid("--port is not a valid port: " + port, "Specify 1 to 65535.");
        }
    }

    public static RegistryException failedToListen(int port, IOException cause) {
        return RegistryException.of(
                ErrorCode.PRECONDITION_FAILED,
                "failed to listen on 127.0.0.1:" + port + ": " + FileErrors.reason(cause),
                "Specify a free port, or omit --port.",
                cause);
    }
}
