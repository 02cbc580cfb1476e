package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static io.meshkit.domain.TransactHandlerTest.transact;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.policies.ApprovalKind;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.Approval;
import io.meshkit.v1.Binding;
import io.meshkit.v1.ErrorDetail;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An approval shows its mutation only to those who may read approvals, or change all of its records. */
class SharedApprovalTest {
    private static final Caller TEAM = Teams.caller("team");
    private static final Message THEIRS = Make.patch("b-db", "{\"password\": \"secret\"}");

    private static Registry registry(boolean isFinalized) {
        Registry registry = Teams.registry(isFinalized);
        Teams.grant(registry, TEAM, Binding.newBuilder().setRole("mesh.operate").addConfigs("a-*"));
        Teams.grant(registry, TEAM, Binding.newBuilder().setRole("mesh.operate").addPeerRoles("a"));
        Teams.must(
                registry,
                ROOT,
                Make.request("PutActionPolicy action_policy {id: 'p' verbs: 'Transact' required_approvals: 1}"));
        return registry;
    }

    /** Requests a transaction with the operation, and makes the team's own operation before it fail. */
    private static String failingBefore(Registry registry, Message operation) {
        Teams.must(registry, TEAM, Make.patch("a-app", "{}"));
        Message request = Registry.with(
                transact(Make.deleteConfig("a-app"), operation), options -> options.setRequestApproval(true));
        String id = Teams.must(registry, ROOT, request).result().getApprovalId();
        Teams.must(registry, TEAM, Make.deleteConfig("a-app"));
        return id;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingOperationOfTheTeam_showsNothingOfTheOthers_inADryRunOrARetry(boolean isFinalized) {
        try (Registry registry = registry(isFinalized)) {
            String id = failingBefore(registry, THEIRS);
            for (String options : List.of("dry_run: true", "request_id: 'same'", "request_id: 'same'")) {
                Registry.Answer answer = registry.mutate(
                        TEAM, Make.request("RejectMutation id: '" + id + "' options {" + options + "}"));

                assertThat(answer.outcome().toString()).doesNotContain("secret", "b-db");
                assertThat(Teams.code(answer)).isEqualTo(isFinalized ? ErrorCode.FORBIDDEN : null);
            }
            assertThat(ApprovalKind.mutation(registry.store, id) != null)
                    .as("members of the last release remove it")
                    .isEqualTo(isFinalized);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void approvalOfOthers_isRefusedLikeOneThatDoesNotExist(boolean isFinalized) {
        try (Registry registry = registry(isFinalized)) {
            String id = failingBefore(registry, THEIRS);
            List<Message> requests = List.of(
                    Make.request("ApproveMutation id: '" + id + "'"),
                    Make.request("RejectMutation id: '" + id + "' options {if_match: '\"1\"'}"),
                    Registry.with(transact(Make.patch("a-app", "{}")), options -> options.setApprovalId(id)));
            List<ErrorDetail> whileItExists = errors(registry, requests);
            Teams.must(registry, ROOT, Make.request("RejectMutation id: '" + id + "'"));

            assertThat(whileItExists).doesNotContainNull().isEqualTo(errors(registry, requests));
        }
    }

    private static List<ErrorDetail> errors(Registry registry, List<Message> requests) {
        return requests.stream()
                .map(request -> registry.mutate(TEAM, request).error())
                .toList();
    }

    @Test
    void mutationOfAPeerThatIsGone_cannotBeRejectedByAnotherRole() {
        try (Registry registry = registry(true)) {
            Teams.must(registry, ROOT, Make.register("theirs"));
            String id = failingBefore(registry, Make.cordon("theirs"));
            Teams.must(registry, ROOT, Make.deregister("theirs"));

            assertThat(Teams.code(registry.mutate(TEAM, Make.request("RejectMutation id: '" + id + "'"))))
                    .isEqualTo(ErrorCode.FORBIDDEN);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingMutationOfTheTeamsOwnRecords_isExplainedAndCanBeRejected(boolean isFinalized) {
        try (Registry registry = registry(isFinalized)) {
            String id = failingBefore(registry, Make.patch("a-db", "{}"));

            assertThat(Teams.code(registry.mutate(TEAM, Make.request("ApproveMutation id: '" + id + "'"))))
                    .isEqualTo(ErrorCode.PRECONDITION_FAILED);
            Approval rejected = Teams.must(registry, TEAM, Make.request("RejectMutation id: '" + id + "'"))
                    .record("approval");
            assertThat(rejected.getMutation()).contains("a-db");
        }
    }
}
