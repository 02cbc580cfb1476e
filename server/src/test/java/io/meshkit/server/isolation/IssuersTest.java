package io.meshkit.server.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.Rest;
import io.meshkit.server.process.TestPorts;
import io.meshkit.server.security.jwt.Issuer;
import io.meshkit.v1.ListAuditResponse;
import io.meshkit.v1.WhoAmIResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with three issuers: the single one of earlier releases, one for CI, and one for people, which is down. */
class IssuersTest {
    private static final String CI = "https://ci.test";

    private static TestRegistry registry;
    private static Issuer single;
    private static Issuer ci;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        long nowMs = System.currentTimeMillis();
        single = new Issuer("registry", "key", nowMs);
        ci = new Issuer("registry", "k1", nowMs);
        registry = new TestRegistry(
                directory,
                nowMs,
                "authentication.jwt.issuer=" + Issuer.NAME,
                "authentication.jwt.audience=registry",
                "authentication.jwt.jwks-file=" + Files.writeString(directory.resolve("single.json"), single.jwks()),
                "authentication.issuers[0].name=ci",
                "authentication.issuers[0].issuer=" + CI,
                "authentication.issuers[0].audience=registry",
                "authentication.issuers[0].principal-claim=repository_id",
                "authentication.issuers[0].name-claims=repository",
                "authentication.issuers[0].jwks-file=" + Files.writeString(directory.resolve("ci.json"), ci.jwks()),
                "authentication.issuers[1].name=people",
                "authentication.issuers[1].issuer=http://127.0.0.1:"
                        + TestPorts.find(1).getFirst(),
                "authentication.issuers[1].client-id=meshkit");
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    private static void bind(String kind, String name) {
        registry.admin("GrantAccess", "binding {%s: \"%s\" role: 'mesh.operate'}".formatted(kind, name));
    }

    private static void listPeers(String token, int status) throws Exception {
        registry.rest(token, "GET", "/meshkit/peers", "", status);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth0|64f0c0ffee0000000000abcd",
                "sean.o'brien@example.com",
                "repo:acme/shop:environment:Production EU",
                "repo:acme/shop:environment:Production%3AV1",
                "system:serviceaccount:shop:orders"
            })
    void subjectOfACommonIssuer_canBeBound(String subject) throws Exception {
        String token = single.token(claims -> claims.subject(subject));
        listPeers(token, 403);

        bind("principal", "jwt:" + subject);

        listPeers(token, 200);
    }

    @Test
    void personIn200Groups_writesWithTheRightsOfOneThatHasABlank() throws Exception {
        List<String> groups = Stream.concat(
                        Stream.generate(() -> UUID.randomUUID().toString()).limit(199), Stream.of("Büro Köln"))
                .toList();
        String token = single.token(claims -> claims.subject("busy").claim("groups", groups));
        bind("group", "jwt:Büro Köln");

        listPeers(token, 200);
        registry.call(token, "RegisterPeer", "peer {id: 'of-busy'}");
        assertThat(((WhoAmIResponse) registry.call(token, "WhoAmI", "")).getGroupsList())
                .hasSize(200);
    }

    @Test
    void tokenAboveTheLimit_isRefusedForItsSize_notForThatOfTheHeaders() throws Exception {
        String token = single.token(claims -> claims.claim("padding", "x".repeat(13_000)));

        assertThat(registry.rest(token, "GET", "/meshkit/peers", "", 401)).contains("token-bytes-max");
    }

    @Test
    void nameFromOneIssuer_neverMatchesABindingForAnother() throws Exception {
        bind("principal", "jwt.ci:7");
        bind("principal", "jwt:8");

        listPeers(ci.token(claims -> claims.issuer(CI).claim("repository_id", "7")), 200);
        listPeers(ci.token(claims -> claims.issuer(CI).claim("repository_id", "8")), 403);
        for (String subject : List.of("7", "ci:7", ".ci:7", "jwt.ci:7")) {
            listPeers(single.token(claims -> claims.subject(subject)), 403);
        }
        listPeers(single.token(claims -> claims.issuer(CI).claim("repository_id", "7")), 401);
        listPeers(ci.token(claims -> claims.subject("8")), 401);
    }

    @Test
    void auditEntry_hasTheDisplayName_besideThePrincipal() {
        bind("principal", "jwt.ci:9");
        String token =
                ci.token(claims -> claims.issuer(CI).claim("repository_id", "9").claim("repository", "acme/shop"));

        registry.call(token, "RegisterPeer", "peer {id: 'of-ci'}");

        assertThat(((ListAuditResponse) registry.admin("ListAudit", "actor: 'jwt.ci:9'")).getEntriesList())
                .singleElement()
                .satisfies(entry -> assertThat(entry.getActorName()).isEqualTo("acme/shop"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        start   | {"redirectUri": "http://127.0.0.1/callback"} | 503 | is not available
        refresh | {"refreshToken": "secret"}                   | 503 | tokens still work
        refresh | {}                                           | 400 | is missing or invalid
        start   | {"redirectUri": "secret ^"}                  | 400 | is missing or invalid
        """)
    void signInStep_thatCannotBeTaken_saysWhy(String step, String body, int status, String problem) throws Exception {
        QuorumFiles files = registry.files;
        try (Rest rest = new Rest(files, files.members().getFirst())) {
            var response = rest.begin(Duration.ofSeconds(30), "", "POST", "/meshkit/sign-in/" + step, body);

            assertThat(response.body()).contains(problem).doesNotContain("secret");
            assertThat(response.statusCode()).isEqualTo(status);
        }
    }
}
