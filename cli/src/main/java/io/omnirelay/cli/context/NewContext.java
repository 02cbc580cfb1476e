package io.omnirelay.cli.context;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.omnirelay.cli.common.ContextDirectory;
import io.omnirelay.cli.common.ContextResolver;
import io.omnirelay.cli.common.NamedContexts;
import io.omnirelay.cli.common.StateDirectory;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.signin.SignIn;
import io.omnirelay.pki.SecretFiles;
import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The named context that {@code omnirelay login} creates in the state directory. */
record NewContext(String name, String clusterId, Path directory, Streams streams) {
    /** Checks the name and the directory before the person takes the trouble to sign in. */
    static NewContext reserve(String name, String clusterId, Streams streams) throws IOException {
        if (!NamedContexts.isValidName(name)) {
            throw RegistryException.invalid(
                    "'" + name + "' is not a valid name for a context",
                    "Specify one with --name. Use letters, digits, dots, dashes and underscores.");
        }
        NewContext context =
                new NewContext(name, clusterId, parentDirectory(streams).resolve(name), streams);
        Path existing =
                NamedContexts.of(streams).find(name).filter(Files::exists).orElse(null);
        if (existing != null
                && !(ContextResolver.isSame(existing, context.clientYaml())
                        && ClientContext.load(existing).clusterId().equals(clusterId))) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    "context " + name + " already exists, with another registry or credential",
                    "Choose another name with --name, or run: omnirelay context delete " + name);
        }
        ContextDirectory.checkWritable(context.directory());
        return context;
    }

    static Path parentDirectory(Streams streams) {
        return StateDirectory.of(streams.environment()).path().toAbsolutePath().resolve("sign-ins");
    }

    Path clientYaml() {
        return directory.resolve("client.yaml");
    }

    /** Writes a client.yaml with the endpoints of the source, and a copy of its CA. */
    ClientContext write(ClientContext source) throws IOException {
        SecretFiles.createDirectories(directory);
        Path ca = null;
        if (source.ca() != null) {
            ca = directory.resolve("ca.pem");
            SecretFiles.write(ca, TextFiles.readPem(source.ca()));
        }
        ClientContext context = new ClientContext(
                name,
                clusterId,
                source.endpoints(),
                ca,
                null,
                null,
                directory.resolve(SignIn.TOKEN_FILE),
                source.transport());
        SecretFiles.write(clientYaml(), context.toYaml(directory));
        return context;
    }

    /** Gives the context its name, and selects it if that is possible. */
    void register(boolean selects) throws IOException {
        NamedContexts.of(streams).put(name, clientYaml());
        if (selects) {
            ContextCommand.select(name, clientYaml(), streams);
        } else {
            streams.out()
                    .println("context " + name + ": not selected, because " + ContextResolver.VARIABLE
                            + " is set. Commands act as you only with --context " + name);
        }
    }
}
