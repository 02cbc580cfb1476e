package io.omnirelay.cli.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ClientContext;
import io.meshkit.v1.IssueTokenResponse;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.CommandFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that write a context must write a usable one, or none. */
class ContextOutputTest extends CommandFixture {
    private Cli.Result grant(String principal, Path target) {
        return cli.run("mesh", "access", "grant", principal, "--as=service", "--role=web", "--context-out=" + target);
    }

    private Path grantedContext() {
        registry.server()
                .on(
                        "IssueToken",
                        request -> IssueTokenResponse.newBuilder()
                                .setSecret("secret")
                                .build());
        Path target = directory.resolve("team");
        Cli.Result granted = grant("first", target);
        assertThat(granted.exitCode()).as(granted.err()).isZero();
        return target;
    }

    private void refuse(String rpc) {
        registry.server().on(rpc, request -> {
            throw RegistryException.of(ErrorCode.FORBIDDEN, "refused", "");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"GrantAccess", "IssueToken"})
    void refusedGrant_createsNoDirectory(String rpc) {
        refuse(rpc);

        assertThat(grant("web", directory.resolve("teams/web")).exitCode()).isEqualTo(3);
        assertThat(directory.resolve("teams")).doesNotExist();
    }

    @Test
    void refusedGrant_keepsAnEarlierContext() {
        Path target = grantedContext();
        assertThat(grant("second", target).err()).contains("holds a credential other than that of second");
        refuse("GrantAccess");

        assertThat(grant("first", target).exitCode()).isEqualTo(3);
        assertThat(ClientContext.load(target).name()).isEqualTo("first");
        assertThat(target.toFile().list()).containsExactlyInAnyOrder("ca.pem", "client.yaml", "token");
    }

    @Test
    void grant_toAnUnwritableDirectory_grantsNothing() throws Exception {
        assertThat(grant("web", Path.of(file("plain", ""), "web")).err()).contains("cannot write to");
        assertThat(registry.server().requests("GrantAccess")).isEmpty();
    }

    @Test
    void join_toAnUnwritableDirectory_failsBeforeItNeedsTheToken() throws Exception {
        int port = ClientContext.load(registry.server().context())
                .endpoints()
                .getFirst()
                .grpcPort();

        Cli.Result refused = cli.run(
                "mesh", "bootstrap", "join", "--server=127.0.0.1:" + port, "--out=" + file("plain", "") + "/web");

        assertThat(refused.err()).contains("cannot write to", "The token was not used.");
    }

    @Test
    void contextWithoutItsToken_isInvalid() throws Exception {
        Path target = grantedContext();
        Files.delete(target.resolve("token"));

        assertThat(cli.run("mesh", "peers", "list", "--context=" + target).err())
                .startsWith("error: INVALID_REQUEST: cannot read the token file " + target.resolve("token"));
    }
}
