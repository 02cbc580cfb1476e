package io.meshkit.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.domain.Commands;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ExternalNamesTest {
    @ParameterizedTest
    @CsvSource({"jwt:alice, 1", "jwt.ci:repo:acme/shop, 1", "jwt:auth0|1, 7", "okta:Platform Team, 7"})
    void nameThatEarlierVersionsReject_needsLevel7_whereverItIsStored(String name, int level) {
        Stream<Message.Builder> requests = Stream.of(
                GrantAccessRequest.newBuilder().setBinding(Binding.newBuilder().setPrincipal(name)),
                GrantAccessRequest.newBuilder().setBinding(Binding.newBuilder().setGroup(name)),
                IssueTokenRequest.newBuilder().setPrincipal(name),
                IssueTokenRequest.newBuilder().addGroups(name),
                PutActionPolicyRequest.newBuilder()
                        .setActionPolicy(ActionPolicy.newBuilder().addApprovers(name)));

        assertThat(AccessChecks.isPrincipal(name)).isTrue();
        assertThat(requests.map(request -> ExternalNames.neededLevel(Commands.wrap(request.build(), "root"))))
                .containsOnly(level);
    }

    static Stream<String> invalidNames() {
        return Stream.of(
                "Platform Team",
                "spiffe://mesh/a b",
                "system:a b",
                "jwt:alice ",
                "jwt:a*",
                "jwt:a\0b",
                "jwt:a\u200bb",
                "jwt:a\ud800",
                "jwt:" + "ü".repeat(127));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("invalidNames")
    void nameWithoutAPrefixOrWithHiddenCharacters_isNoPrincipal(String name) {
        assertThat(AccessChecks.isPrincipal(name)).isFalse();
    }
}
