package io.omnirelay.cli.context;

import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.signin.SignIn;
import io.omnirelay.cli.signin.SignInClient;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code omnirelay logout}: removes the tokens that {@link LoginCommand} has stored. */
@Command(
        name = "logout",
        description = {
            "Signs you out.",
            "Deletes the tokens of the selected context, and has the provider revoke the refresh token. The context"
                    + " stays for the next login."
        })
@IgnoredOptions({"--output", "--json", "--timeout", "--consistency", "--node", "--transport", "--verbose"})
public final class LogoutCommand implements Callable<Integer> {
    private final Streams streams;

    @Mixin
    GlobalOptions global = new GlobalOptions();

    public LogoutCommand(Streams streams) {
        this.streams = streams;
    }

    @Override
    public Integer call() {
        Path file = ContextResolver.resolve(global.context(), streams).requireReadable();
        ClientContext context = Session.load(file);
        String refreshToken = SignIn.of(context)
                .orElseThrow(() -> RegistryException.precondition(
                        "the credential of " + file + " does not come from signing in",
                        "Select another context with --context. To list them, run: omnirelay context list"))
                .remove();
        if (!refreshToken.isEmpty()) {
            revoke(context, refreshToken);
        }
        streams.out().println("signed out of " + context.name());
        return 0;
    }

    private void revoke(ClientContext context, String refreshToken) {
        try (SignInClient client = new SignInClient(context)) {
            String problem = client.revoke(refreshToken);
            if (!problem.isEmpty()) {
                streams.note("the refresh token was deleted but not revoked: " + problem
                        + ". If it may have been copied, end your session at the provider");
            }
        }
    }
}
