package io.omnirelay.cli.signin;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.ClientContext;
import io.meshkit.client.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignInTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void revokeRefreshToken_forgetsItOnlyIfRevoked_andKeepsTheIdToken(boolean isRevoked, @TempDir Path directory) {
        Path tokenFile = directory.resolve(SignIn.TOKEN_FILE);
        Endpoint node = new Endpoint("node-1", "localhost", 1, 2);
        ClientContext context = new ClientContext("local", "", List.of(node), null, null, null, tokenFile);
        SignIn.create(context, Map.of("token", "id", "refreshToken", "old", "lifetimeMs", "3600000"));
        SignIn signIn = SignIn.of(context).orElseThrow();

        List<String> offered = new ArrayList<>();
        signIn.revokeRefreshToken(token -> offered.add(token) && isRevoked);

        assertThat(offered).containsExactly("old");
        assertThat(tokenFile).hasContent("id");
        assertThat(signIn.remove()).isEqualTo(isRevoked ? "" : "old");
    }
}
