package io.omnirelay.cli.console;

import io.meshkit.client.ClientContext;
import io.omnirelay.cli.common.Browsers;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Interrupt;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.http.NodeHttpClient;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.signin.SignIn;
import java.io.IOException;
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
        Browsers.checkPort(port);
        ContextResolver resolver = ContextResolver.resolve(global.context(), streams);
        ClientContext context = Session.load(resolver.requireReadable());
        resolver.noteImplicitSelection(streams);
        CountDownLatch interrupted = new CountDownLatch(1);
        try (NodeHttpClient nodeClient = NodeHttpClient.create(context, global.node());
                LoopbackProxy proxy = start(nodeClient, context);
                Interrupt interrupt = new Interrupt(interrupted::countDown, streams, ExitCode.OK)) {
            streams.out().println(proxy.address() + "/console");
            streams.err()
                    .println("Anyone with this address has your permissions until you press Ctrl-C. For other"
                            + " programs:");
            streams.err().println("  curl " + proxy.address() + "/meshkit/peers");
            streams.flush();
            if (!noBrowser) {
                Browsers.open(proxy.oneTimeUrl(), streams);
            }
            interrupted.await();
        }
        return 0;
    }

    private LoopbackProxy start(NodeHttpClient nodeClient, ClientContext context) {
        try {
            return LoopbackProxy.start(
                    port, nodeClient, () -> SignIn.of(context).ifPresent(SignIn::refreshIfDue));
        } catch (IOException e) {
            throw Browsers.failedToListen(port, e);
        }
    }
}
