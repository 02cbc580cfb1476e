package io.omnirelay.cli.common;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.platform.Platform;
import io.omnirelay.internal.files.FileErrors;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.stream.Stream;

/** Opens the user's browser for the commands that serve it on a loopback port, which {@code --port} selects. */
public final class Browsers {
    private Browsers() {}

    public static boolean hasScreen(Streams streams) {
        return !chosenBrowser(streams).isEmpty()
                || Platform.isMac()
                || Platform.isWindows()
                || streams.environment().containsKey("DISPLAY")
                || streams.environment().containsKey("WAYLAND_DISPLAY");
    }

    /** Returns the first program in the variable BROWSER, with its arguments. */
    private static String chosenBrowser(Streams streams) {
        return streams.environment()
                .getOrDefault("BROWSER", "")
                .split(File.pathSeparator, -1)[0]
                .strip();
    }

    private static List<String> command(String address, Streams streams) {
        String chosen = chosenBrowser(streams);
        if (!chosen.isEmpty()) {
            // A remote editor's program may have spaces in its path.
            Stream<String> words =
                    new File(chosen).canExecute() ? Stream.of(chosen) : Stream.of(chosen.split("\\s+", -1));
            return Stream.concat(words, chosen.contains("%s") ? Stream.empty() : Stream.of("%s"))
                    .map(word -> word.replace("%s", address))
                    .toList();
        }
        return Platform.isWindows()
                ? List.of("rundll32", "url.dll,FileProtocolHandler", address)
                : List.of(Platform.isMac() ? "open" : "xdg-open", address);
    }

    /** Opens a browser, if there is a display and a program to open it with. */
    public static void open(String address, Streams streams) {
        if (!hasScreen(streams)) {
            return;
        }
        try {
            var unused = new ProcessBuilder(command(address, streams))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start()
                    .onExit()
                    .thenAccept(opener -> {
                        if (opener.exitValue() != 0) {
                            streams.note("the browser could not be opened; open the address yourself, or set BROWSER");
                        }
                    });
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
