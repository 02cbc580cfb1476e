package io.omnirelay.cli.console;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.platform.Platform;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code omnirelay console}: serves the web console through a loopback proxy that adds the user's credential. */
@Command(
        name = "console",
        description = {
            "Opens the console in your browser, with your permissions.",
            "Also serves curl and other programs on this machine, until you press Ctrl-C."
        })
@IgnoredOptions({"--output", "--json", "--timeout", "--consistency", "--transport", "--verbose"})
public final class ConsoleCommand implements Callable<Integer> {
    private final Streams streams;

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(names = "--port", paramLabel = "N", description = "Local port to listen on. Default: a free one.")
    int port;

    @Option(names = "--no-browser", description = "Only print the address.")
    boolean noBrowser;

    public ConsoleCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (port < 0 || port > 65_535) {
            throw RegistryException.invalid("--port is not a valid port: " + port, "Specify 1 to 65535.");
        }
        ContextResolver resolver = ContextResolver.resolve(global.context(), streams);
        ClientContext context = Session.load(resolver.requireReadable());
        resolver.noteImplicitSelection(streams);
        CountDownLatch interrupted = new CountDownLatch(1);
        try (NodeHttpClient nodeClient = NodeHttpClient.create(context, global.node());
                LoopbackProxy proxy = start(nodeClient);
                Interrupt interrupt = new Interrupt(interrupted::countDown, streams, ExitCode.OK)) {
            streams.out().println(proxy.address() + "/console");
            streams.err()
                    .println("Anyone with this address has your permissions until you press Ctrl-C. For other"
                            + " programs:");
            streams.err().println("  curl " + proxy.address() + "/meshkit/peers");
            streams.flush();
            if (!noBrowser) {
                openBrowser(proxy.oneTimeUrl());
            }
            interrupted.await();
        }
        return 0;
    }

    private LoopbackProxy start(NodeHttpClient nodeClient) {
        try {
            return LoopbackProxy.start(port, nodeClient);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.PRECONDITION_FAILED,
                    "failed to listen on 127.0.0.1:" + port + ": " + FileErrors.reason(e),
                    "Specify a free port, or omit --port.",
                    e);
        }
    }

    /** Opens a browser, if there is a display and a program to open it with. */
    private void openBrowser(String address) {
        boolean hasScreen = Platform.isMac()
                || Platform.isWindows()
                || streams.environment().containsKey("DISPLAY")
                || streams.environment().containsKey("WAYLAND_DISPLAY");
        if (!hasScreen) {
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
            streams.err().println("note: no browser was found; open the address yourself");
            streams.flush();
        }
    }
}
