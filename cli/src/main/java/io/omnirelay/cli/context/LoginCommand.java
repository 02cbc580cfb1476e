package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.DescribeSignInResponse;
import io.meshkit.v1.SignInTokens;
import io.meshkit.v1.WhoAmIResponse;
import io.omnirelay.cli.common.Browsers;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.CurrentMembers;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.ServerOption;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Confirmation;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.Visible;
import io.omnirelay.cli.signin.BrowserFlow;
import io.omnirelay.cli.signin.DeviceFlow;
import io.omnirelay.cli.signin.Logouts;
import io.omnirelay.cli.signin.SignIn;
import io.omnirelay.cli.signin.SignInClient;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.tls.PemMaterial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code omnirelay login}: signs in through OpenID Connect, and keeps the tokens in a context of their own. */
@Command(
        name = "login",
        description = {
            "Signs you in with your company account.",
            "Creates a context for the registry of --server, or of the selected context, and selects it. Commands"
                    + " refresh its token by themselves."
        })
@IgnoredOptions({"--output", "--json", "--consistency", "--node"})
public final class LoginCommand implements Callable<Integer> {
    private final Streams streams;

    @Mixin
    GlobalOptions global = new GlobalOptions();

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "A node or a load balancer, with its HTTPS port. Default: those of the selected context.")
    List<String> servers = List.of();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "The CA that verifies --server, as PEM. Default: the system's CAs.")
    @Nullable
    Path ca;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the context. Default: the registry's name.")
    @Nullable
    String name;

    @Option(
            names = "--device",
            description = "Print a code to enter on another device. This is the default without a screen.")
    boolean device;

    @Option(names = "--no-browser", description = "Only print the address for a browser on this machine.")
    boolean noBrowser;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "Local port to which the browser returns. Default: a free one.")
    int port;

    @Option(
            names = "--same-account",
            description = "Accept an account that has logged out here without a confirmation.")
    boolean sameAccount;

    public LoginCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        Path selectedFile = servers.isEmpty()
                ? ContextResolver.resolve(global.context(), streams).requireReadable()
                : null;
        ClientContext source = selectedFile == null
                ? new ClientContext("", "", ServerOption.endpoints(servers), ca, null, null, null)
                : Session.load(selectedFile);
        try (SignInClient client = new SignInClient(source)) {
            DescribeSignInResponse registry = client.describe();
            if (selectedFile != null && name == null && SignIn.of(source).isPresent()) {
                store(source, signIn(client), client);
                greet(selectedFile, source);
                if (global.context() != null) {
                    ContextCommand.select(source.name(), selectedFile, streams);
                }
            } else {
                NewContext target = NewContext.reserve(
                        name == null ? registry.getClusterName() : name, registry.getClusterId(), streams);
                boolean canSelect = !isOverriddenByVariable(target);
                // Whoever names both the registry and the context asks for one to use beside that of the variable.
                if (!canSelect && (name == null || selectedFile != null)) {
                    throw RegistryException.precondition(
                            ContextResolver.VARIABLE + " is set, so later commands would not act as you",
                            "Unset it, and sign in with --context or --server. For a further context, specify both --server and --name.");
                }
                SignInTokens tokens = signIn(client);
                ClientContext context = target.write(source);
                store(context, tokens, client);
                List<Endpoint> members = greet(target.clientYaml(), context);
                if (selectedFile == null && includesServer(members, context)) {
                    target.write(context.withEndpoints(members));
                }
                target.register(canSelect);
            }
        }
        return 0;
    }

    /** The earlier sign-in is given up only now, so that cancelling the new one loses nothing. */
    private void store(ClientContext context, SignInTokens tokens, SignInClient client) throws IOException {
        String obsolete = SignIn.create(context, tokens);
        if (!usesDevice()) {
            Logouts.forget(Objects.requireNonNull(context.tokenFile()));
        }
        String problem = obsolete.isEmpty() ? "" : client.revoke(obsolete);
        if (!problem.isEmpty()) {
            streams.note("your previous refresh token was not revoked: " + problem);
        }
    }

    /** Returns true if the variable would keep later commands from using the new context. */
    private boolean isOverriddenByVariable(NewContext target) {
        String variable = streams.environment().get(ContextResolver.VARIABLE);
        return variable != null
                && !variable.equals(target.name())
                && !ContextResolver.isSame(
                        ContextResolver.resolve(null, streams).clientYaml(), target.clientYaml());
    }

    private void checkOptions() {
        Browsers.checkPort(port);
        if (device && (noBrowser || port != 0)) {
            throw RegistryException.invalid(
                    "--device cannot be combined with --no-browser or --port", "Remove one of the options.");
        }
        if (servers.isEmpty() ? ca != null : global.context() != null) {
            throw RegistryException.invalid(
                    servers.isEmpty() ? "--ca needs --server" : "--server cannot be combined with --context",
                    "Specify the registry either with --server and --ca, or with --context.");
        }
        if (ca != null) {
            checkCa(ca);
        }
    }

    private static void checkCa(Path file) {
        try {
            var unused = PemMaterial.certificates(TextFiles.readPem(file));
        } catch (IOException | IllegalArgumentException e) {
            throw RegistryException.invalid(
                    "--ca: " + file + " cannot be used: "
                            + (e instanceof IOException ioError ? FileErrors.reason(ioError) : e.getMessage()),
                    "Specify the PEM file with the registry's CA.");
        }
    }

    private boolean usesDevice() {
        return device || !(noBrowser || port != 0 || Browsers.hasScreen(streams));
    }

    private SignInTokens signIn(SignInClient client) throws IOException, InterruptedException {
        SignInTokens tokens = runFlow(client, Logouts.find(NewContext.parentDirectory(streams)));
        String account = Visible.escapeLine(tokens.getLoggedOutAccount());

        if (!account.isEmpty()
                && !sameAccount
                && !Confirmation.ask("Are you " + account + ", who has logged out here?", streams)) {
            throw RegistryException.of(
                    ErrorCode.UNAUTHENTICATED,
                    "the provider has signed in " + account
                            + ", who has logged out here, and does not say whether it has required a password",
                    "If you are someone else, sign in again in a private window. If that is your account, add --same-account.");
        }
        return tokens;
    }

    private SignInTokens runFlow(SignInClient client, Optional<Logouts> logouts) throws InterruptedException {
        if (usesDevice()) {
            return DeviceFlow.run(
                    client,
                    logouts,
                    (address, code) -> prompt(
                            "On any device, open this address and confirm the code " + Visible.escapeLine(code),
                            address));
        }
        try {
            return BrowserFlow.run(client, port, logouts, address -> {
                prompt("Sign in with a browser on this machine", address);
                if (!noBrowser) {
                    Browsers.open(address, streams);
                }
            });
        } catch (IOException e) {
            throw Browsers.failedToListen(port, e);
        }
    }

    private void prompt(String instruction, String address) {
        streams.err().println(instruction + ":");
        streams.err().println("  " + address);
        streams.flush();
    }

    /** Shows whom the registry recognizes, and returns its members. */
    private List<Endpoint> greet(Path clientYaml, ClientContext context) {
        try (Session session = Session.ofOneRegion(global, streams, clientYaml)) {
            WhoAmIResponse me = session.rights().caller();
            streams.out()
                    .println("signed in to " + context.name() + " as "
                            + Texts.actor(me.getPrincipal(), me.getDisplayName()));
            AccessTexts.noteGroupsProblem(me, streams);
            if (me.getRightsCount() == 0) {
                streams.note(
                        "you have no rights yet. An administrator can give some to " + me.getPrincipal()
                                + ", or to one of the groups that omnirelay mesh whoami shows: omnirelay mesh access grant --group GROUP --as reader");
            }
            return CurrentMembers.fetch(session.client());
        }
    }

    /** Returns false if the address is that of a load balancer, behind which the members may be unreachable. */
    private static boolean includesServer(List<Endpoint> members, ClientContext context) {
        return context.endpoints().stream()
                .anyMatch(server -> members.stream()
                        .anyMatch(member -> member.host().equalsIgnoreCase(server.host())
                                && member.httpsPort() == server.httpsPort()));
    }
}
