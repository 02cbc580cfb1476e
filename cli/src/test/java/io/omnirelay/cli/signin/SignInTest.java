package io.omnirelay.cli.signin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import io.meshkit.v1.SignInTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignInTest {
    @TempDir
    Path directory;

    private ClientContext context() {
        Endpoint node = new Endpoint("node-1", "localhost", 1, 2);
        return new ClientContext("local", "", List.of(node), null, null, null, directory.resolve(SignIn.TOKEN_FILE));
    }

    private String signIn(String refreshToken, String session) {
        return SignIn.create(
                context(),
                SignInTokens.newBuilder()
                        .setToken("id")
                        .setRefreshToken(refreshToken)
                        .setSession(session)
                        .setLifetime(Durations.fromHours(1))
                        .build());
    }

    @Test
    void newSignIn_givesUpTheEarlierRefreshToken_onlyOfAnotherSession() {
        assertThat(signIn("first", "a")).isEmpty();
        assertThat(signIn("second", "a")).isEmpty();
        assertThat(signIn("third", "b")).isEqualTo("second");
    }

    @Test
    void signInOfRelease7_isStillRead() throws IOException {
        signIn("new", "a");
        Files.writeString(directory.resolve("refresh-token"), Long.MAX_VALUE + " " + Long.MAX_VALUE + " old");
        SignIn signIn = SignIn.of(context()).orElseThrow();

        assertThat(signIn.remove()).isEqualTo("old");
    }

    @Test
    void logout_isRemembered_untilTheBrowserHasAskedForAPassword() throws IOException {
        ClientContext desk = new ClientContext(
                "desk",
                "",
                context().endpoints(),
                null,
                null,
                null,
                Files.createDirectory(directory.resolve("desk")).resolve(SignIn.TOKEN_FILE));
        SignInTokens tokens =
                SignInTokens.newBuilder().setToken("t").setSession("who.which").build();
        var unused = SignIn.create(desk, tokens);
        assertThat(Logouts.find(directory)).isEmpty();

        unused = SignIn.of(desk).orElseThrow().remove();
        unused = SignIn.create(desk, tokens);
        assertThat(Logouts.find(directory).orElseThrow().sessions()).containsExactly("who.which");

        Logouts.forget(desk.tokenFile());
        assertThat(Logouts.find(directory)).isEmpty();
    }
}
