package io.meshkit.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.Message;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.options.Scope;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.calls.TestHandlers;
import io.meshkit.server.security.access.TestAccess;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.Permission;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.Role;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrantValidatorTest {
    private final RpcHandlers minting = TestHandlers.of(rpcs ->
            AccessPreprocessors.addTo(rpcs, new SecureRandom(), () -> List.of("jwt.corp:"), () -> FeatureLevel.NEWEST));

    private void mint(Message request) {
        minting.preprocessorOf(request.getClass()).preprocess(request, TestAccess.principal("ann", Scope.SCOPE_ADMIN));
    }

    private RegistryException refusal(Message request) {
        return catchThrowableOfType(RegistryException.class, () -> mint(request));
    }

    private static GrantAccessRequest grant(Binding.Builder binding) {
        return GrantAccessRequest.newBuilder().setBinding(binding).build();
    }

    private static Binding.Builder binding() {
        return Binding.newBuilder().setPrincipal("bob").setRole("mesh.operate");
    }

    @ParameterizedTest
    @CsvSource({
        "CordnPeer, Did you mean CordonPeer?",
        "cordonPeer, Did you mean CordonPeer?",
        "Frobnicate, 'Use an RPC name from the API reference, for example CordonPeer.'"
    })
    void verbThatDoesNotExist_isRefused_withTheOneThatIsLikeIt(String verb, String hint) {
        assertThat(refusal(grant(binding().addVerbs(verb))).detail().getHint()).isEqualTo(hint);
        PutRoleRequest role = PutRoleRequest.newBuilder()
                .setRole(Role.newBuilder()
                        .setName("r")
                        .addPermissions(Permission.newBuilder()
                                .setScope(Scope.SCOPE_OPERATE)
                                .addVerbs(verb)))
                .build();
        assertThat(refusal(role).detail().getField()).isEqualTo("role.permissions[0].verbs");
        mint(role.toBuilder().setForce(true).build());
    }

    @Test
    void verbsThatTheScopeOrTheNarrowingLeavesNothingOf_areRefused() {
        assertThat(refusal(grant(binding().setRole("mesh.read").addVerbs("CordonPeer"))))
                .hasMessageContaining("mesh.read does not include CordonPeer");
        assertThat(refusal(grant(binding().addVerbs("CordonPeer").addNamespaces("pay"))))
                .hasMessageContaining("the records of CordonPeer have no namespace");
        assertThat(refusal(grant(binding().addVerbs("AssignShard").addClusters("eu"))))
                .hasMessageContaining("the records of AssignShard have no cluster");
        mint(grant(binding().addVerbs("CordonPeer").addVerbs("AssignShard").addNamespaces("pay")));
        mint(grant(binding().addVerbs("Transact").addNamespaces("pay")));
        mint(grant(binding().addVerbs("CordonPeer").addClusters("eu")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkt_0123456789abcdef_0123456789012345678901234567890123456789012",
                "mkr_0123456789012345678901234567890123456789012",
                "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhIn0.c2lnbmF0dXJl"
            })
    void secretForAName_isRefused_andNotRepeated(String secret) {
        for (Message request : new Message[] {
            grant(binding().setPrincipal(secret)),
            grant(binding().setGroup(secret)),
            IssueTokenRequest.newBuilder().setPrincipal(secret).build()
        }) {
            assertThat(refusal(request).detail().toString())
                    .contains("is the secret of a token")
                    .doesNotContain(secret);
        }
    }
}
