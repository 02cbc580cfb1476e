package io.meshkit.server.security.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.JWTClaimsSet;
import io.meshkit.server.runtime.config.JwtRules;
import io.meshkit.server.security.access.AuthenticationProvider.RefusedException;
import io.meshkit.v1.Credential;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The claims as the providers that companies have send them. */
class JwtClaimsTest {
    private static Credential credential(String principalClaim, String groupsClaim, String claims) throws Exception {
        JwtRules rules = new JwtRules(
                Issuer.NAME,
                "quorum",
                "meshkit",
                Set.of(JWSAlgorithm.RS256),
                0,
                16_384,
                principalClaim,
                groupsClaim,
                List.of("email", "name"),
                "jwt:");
        String json = ("{'sub': 's', 'exp': 1, " + claims + "}").replace('\'', '"');
        return new JwtClaims(rules).validate(JWTClaimsSet.parse(json)).caller().credential();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'aud': 'meshkit'",
                "'aud': ['meshkit', 'account'], 'azp': 'meshkit'",
                "'aud': ['quorum', 'meshkit'], 'azp': 'job'"
            })
    void tokenForOurClientOrOurAudience_isAccepted(String claims) throws Exception {
        assertThat(credential("sub", "groups", claims).getMethod()).isEqualTo("jwt");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'aud': 'meshkit', 'azp': 'wiki'",
                "'aud': ['meshkit', 'account'], 'azp': 'wiki'",
                "'aud': ['meshkit', 'wiki']"
            })
    void tokenOfAnotherApplication_isRefused(String claims) {
        assertThatThrownBy(() -> credential("sub", "groups", claims))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("another application");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "'false'"})
    void unverifiedAddress_isNeitherAPrincipalNorAName(String isVerified) throws Exception {
        String claims = "'aud': 'meshkit', 'name': 'Second Account', 'email': 'owner@example.com', 'email_verified': "
                + isVerified;

        assertThatThrownBy(() -> credential("email", "groups", claims)).hasMessageContaining("not verified");
        assertThat(credential("sub", "groups", claims).getDisplayName()).isEqualTo("Second Account");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            realm_access.roles              | 'realm_access': {'roles': ['a', 'b']}                 | jwt:a jwt:b | UNSPECIFIED
            resource_access.mesh.test.roles | 'resource_access': {'mesh.test': {'roles': ['a']}}    | jwt:a       | UNSPECIFIED
            https://example.com/groups      | 'https://example.com/groups': 'a'                     | jwt:a       | UNSPECIFIED
            groups.name                     | 'groups': [{'name': 'a'}, {'id': 1}, {'name': 'b'}]   | jwt:a jwt:b | UNSPECIFIED
            groups                          | 'groups': [{'name': 'a'}]                             | ""          | NOT_TEXT
            groups                          | '_claim_names': {'groups': 'src1'}                    | ""          | OMITTED
            """)
    void groups_areReadAtTheirPath_orTheProblemIsNamed(String path, String claims, String groups, String problem)
            throws Exception {
        Credential credential = credential("sub", path, "'aud': 'meshkit', " + claims);

        assertThat(String.join(" ", credential.getGroupsList())).isEqualTo(groups);
        assertThat(credential.getGroupsProblem().name()).isEqualTo("GROUPS_PROBLEM_" + problem);
    }
}
