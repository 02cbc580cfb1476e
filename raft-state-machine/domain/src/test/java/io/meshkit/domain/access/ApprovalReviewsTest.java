package io.meshkit.domain.access;

import static io.meshkit.domain.Registry.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.policies.ApprovalReviews;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.ApplyApprovalRequest;
import io.meshkit.v1.ApprovalReview;
import io.meshkit.v1.Binding;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RecordChange;
import io.meshkit.v1.ReviewApprovalsRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApprovalReviewsTest {
    private static final Caller ANA = Teams.caller("ana");
    private static final Caller BEN = Teams.caller("ben");
    private static final Caller CHIEF = Teams.caller("chief");
    private static final Caller STRANGER = Teams.caller("stranger");
    private static final Caller READER = Teams.caller("reader");

    private final Registry registry = Teams.registry(true);

    @BeforeEach
    void seed() {
        for (Caller member : List.of(ANA, BEN, CHIEF)) {
            Teams.grant(
                    registry,
                    member,
                    Binding.newBuilder().setRole("mesh.operate").addConfigs("a-*"));
        }
        Teams.grant(
                registry, STRANGER, Binding.newBuilder().setRole("mesh.operate").addConfigs("b-*"));
        Teams.grant(registry, READER, Binding.newBuilder().setRole("mesh.read"));
        Teams.must(registry, ANA, Make.patch("a-db", "{\"port\": 1}"));
        Teams.must(
                registry,
                ROOT,
                Make.request(
                        "PutActionPolicy allow_lockout: true action_policy {id: 'p' verbs: ['PatchConfig', 'PutConfig', 'RegisterPeer']"
                                + " required_approvals: 1 approvers: 'chief'}"));
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private String request(Caller caller, Message mutation) {
        return Teams.must(registry, caller, Registry.with(mutation, options -> options.setRequestApproval(true)))
                .result()
                .getApprovalId();
    }

    private void approve(Caller caller, String id) {
        Teams.must(registry, caller, Make.request("ApproveMutation id: '" + id + "'"));
    }

    private static ApplyApprovalRequest apply(String id, String requestId) {
        return ApplyApprovalRequest.newBuilder()
                .setId(id)
                .setOptions(MutationOptions.newBuilder().setRequestId(requestId))
                .build();
    }

    private ApprovalReviews reviews(Caller caller) {
        return new RegistryStateMachine()
                .reviewApprovals(registry.store, AccessResolver.resolve(registry.store, caller), registry.nowMs);
    }

    private List<ApprovalReview> list(Caller caller) {
        return reviews(caller)
                .list(ReviewApprovalsRequest.newBuilder().setWithChanges(true).build())
                .getReviewsList();
    }

    @Test
    void request_isShownToItsTeamAndToReaders_butToNoOtherTeam() {
        request(ANA, Make.patch("a-db", "{\"port\": 2}"));

        assertThat(list(STRANGER)).isEmpty();
        assertThat(list(BEN).getFirst().getChangesList())
                .extracting(RecordChange::getName)
                .containsExactly("a-db");
        assertThat(list(READER)).singleElement().satisfies(review -> {
            assertThat(review.getMayReject()).isFalse();
            assertThat(review.getChangesList()).isEmpty();
        });
    }

    @Test
    void onlyAListedApprover_counts() {
        String id = request(ANA, Make.patch("a-db", "{\"port\": 2}"));
        assertThat(List.of(ANA, BEN, CHIEF))
                .map(caller -> list(caller).getFirst().getMayApprove())
                .containsExactly(false, false, true);

        assertThat(registry.mutate(BEN, Make.request("ApproveMutation id: '" + id + "'"))
                        .error()
                        .getMessage())
                .contains("would not count");
        assertThat(list(ANA).getFirst().getApprovalsMissing()).isEqualTo(1);
        assertThat(list(ANA).getFirst().getMayApply()).isFalse();

        approve(CHIEF, id);
        assertThat(List.of(ANA, CHIEF))
                .map(caller -> list(caller).getFirst().getMayApply())
                .containsExactly(true, false);
    }

    @Test
    void approvedMutation_isAppliedOnce_andOnlyByItsRequester() {
        String id = request(ANA, Make.patch("a-db", "{\"port\": 2}"));
        assertThat(registry.mutate(ANA, reviews(ANA).requestToApply(apply(id, "")))
                        .isRejected())
                .isTrue();
        approve(CHIEF, id);

        assertThatThrownBy(() -> reviews(CHIEF).requestToApply(apply(id, "")))
                .hasMessageContaining("no open approval request");
        assertThat(Teams.must(registry, ANA, reviews(ANA).requestToApply(apply(id, "")))
                        .result()
                        .getChanged())
                .isTrue();
        assertThatThrownBy(() -> reviews(ANA).requestToApply(apply(id, "")))
                .hasMessageContaining("no open approval request");
    }

    @Test
    void dryRun_keepsTheApproval_andARetryLearnsTheResult() {
        String id = request(ANA, Make.patch("a-db", "{\"port\": 2}"));
        approve(CHIEF, id);
        ApplyApprovalRequest request = apply(id, "once");

        Teams.must(
                registry, ANA, reviews(ANA).requestToApply(Registry.with(request, options -> options.setDryRun(true))));
        assertThat(reviews(ANA).earlierResult(request)).isEmpty();
        long revision = Teams.must(registry, ANA, reviews(ANA).requestToApply(request))
                .result()
                .getRevision();

        assertThat(reviews(ANA).earlierResult(request).orElseThrow().getRevision())
                .isEqualTo(revision);
        assertThat(reviews(ANA).earlierResult(apply("ap-1", "once"))).isEmpty();
        assertThat(reviews(BEN).earlierResult(request)).isEmpty();
    }

    @Test
    void largeRequests_endTheResponseEarly() {
        for (int i = 0; i < 25; i++) {
            request(
                    ANA,
                    Make.request("PutConfig name: 'a-" + i + "' text {format: CONFIG_FORMAT_TEXT content: '"
                            + "x".repeat(200_000) + "'}"));
        }

        assertThat(list(CHIEF)).hasSizeBetween(10, 24);
        assertThat(reviews(CHIEF)
                        .list(ReviewApprovalsRequest.getDefaultInstance())
                        .getHasMore())
                .as("without the changes, which cost as much to work out")
                .isTrue();
    }

    @Test
    void mutationThatWouldNowFail_saysWhy() {
        request(ANA, Registry.with(Make.patch("a-db", "{\"port\": 2}"), options -> options.setExpectedVersion(1)));
        Teams.must(registry, BEN, Make.deleteConfig("a-db"));

        assertThat(list(CHIEF)).singleElement().satisfies(review -> {
            assertThat(review.getProblem().getMessage()).contains("a-db");
            assertThat(review.getChangesList())
                    .extracting(RecordChange::getName)
                    .containsExactly("a-db");
            assertThat(review.getMayApprove()).isFalse();
            assertThat(review.getMayReject()).isTrue();
        });
    }

    @Test
    void mutationThatReturnsALease_isLeftToItsClient() {
        String id = request(ROOT, Make.leased("web-1", 10_000));

        assertThatThrownBy(() -> reviews(ROOT).requestToApply(apply(id, "")))
                .hasMessageContaining("a secret or a lease");
    }
}
