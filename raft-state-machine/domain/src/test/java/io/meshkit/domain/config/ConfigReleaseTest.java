package io.meshkit.domain.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ConfigReleases;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Registry;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.rows.EncodedDocuments;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CompactJournalRequest;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigReleaseState;
import io.meshkit.v1.Credential;
import io.meshkit.v1.DeleteConfigRequest;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.PatchConfigRequest;
import io.meshkit.v1.PutActionPolicyRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigReleaseTest extends ConfigFixture {
    private List<String> versions() {
        return history().getVersionsList().stream()
                .map(each -> each.getVersion() + " " + contentAt(each.getRevision()) + " "
                        + each.getReleaseState().name().replace("CONFIG_RELEASE_STATE_", "") + " " + each.getReason())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void steps_leaveBothVersionsAsTheyWere_andThePromotedCandidateIsTheCurrentVersion(boolean structured) {
        isStructured = structured;
        ok(put("old"));
        ConfigDocument old = record();
        long revision = ok(release("new", 5, 100));
        ConfigDocument candidate = ConfigReleases.candidate(record());
        advance(5);

        assertThat(content(record())).isEqualTo("old");
        assertThat(record().getMeta().getVersion()).isEqualTo(1);
        assertThat(ConfigReleases.current(record())).isEqualTo(old);
        assertThat(ConfigReleases.candidate(record())).isEqualTo(candidate);
        assertThat(ConfigKind.namesWithRelease(registry.store)).containsExactly("app");
        assertThat(versions()).containsExactly("2 new RUNNING try it", "1 old UNSPECIFIED ");

        assertThat(registry.mutate(promote(revision + 1)).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        ok(promote(revision));

        assertThat(ConfigReleases.current(record())).isEqualTo(candidate);
        assertThat(content(record())).isEqualTo("new");
        assertThat(record().getMeta().getVersion()).isEqualTo(2);
        assertThat(ConfigKind.namesWithRelease(registry.store)).isEmpty();
        assertThat(registry.mutate(put("new")).result().getChanged()).isFalse();
        assertThat(registry.mutate(abort()).error().getHint()).contains("rollback");
        assertThat(versions()).containsExactly("2 new PROMOTED try it", "1 old UNSPECIFIED ");
        byte[] hash = new byte[32];
        for (AuditEntry entry : registry.journal) {
            assertThat(Journal.hasValidHash(hash, EncodedDocuments.toParsedForm(entry)))
                    .isTrue();
            hash = entry.getHash().toByteArray();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abortedCandidate_staysInTheHistory_andItsNumberIsNotUsedAgain(boolean structured) {
        isStructured = structured;
        ok(put("old"));
        ConfigDocument old = record();
        ok(release("bad", 5));
        advance(5);
        ok(abort());

        assertThat(ConfigReleases.current(record())).isEqualTo(old);
        assertThat(record().toString()).doesNotContain("bad");
        assertThat(versions()).containsExactly("2 bad ABORTED try it", "1 old UNSPECIFIED ");

        ok(put("fixed"));
        List<String> expected = List.of("3 fixed UNSPECIFIED ", "2 bad ABORTED try it", "1 old UNSPECIFIED ");
        assertThat(record().hasRelease()).isFalse();
        assertThat(versions()).isEqualTo(expected);
        compact();
        assertThat(versions()).isEqualTo(expected);
    }

    @Test
    void stepsInTheJournal_doNotPushVersionsOutOfTheHistory() {
        ok(put("1"));
        ok(put("2"));
        long start = ok(release("3", 100));
        for (int step = 1; step <= 30; step++) {
            advance(step);
        }
        asLeader(CompactJournalRequest.newBuilder().setKeepFromRevision(start).build());
        ok(promote(start));

        assertThat(versions()).hasSize(3);
    }

    @Test
    void otherChanges_duringARelease_areRefusedWithTheNextStep() {
        ok(put("old"));
        ok(release("new", 5));

        assertThat(List.<Message>of(
                        put("other"),
                        release("other", 5),
                        PatchConfigRequest.newBuilder()
                                .setName("app")
                                .putSetLabels("a", "b")
                                .build(),
                        DeleteConfigRequest.newBuilder().setName("app").build()))
                .allSatisfy(request ->
                        assertThat(registry.mutate(request).error().getHint()).contains("config abort app"));
    }

    @Test
    void sameCandidate_replacesThePlan_whichCannotShrink() {
        ok(put("old"));
        ok(release("new", 25));
        advance(25);

        assertThat(registry.mutate(release("new", 25)).result().getChanged()).isFalse();
        assertThat(registry.mutate(release("new", 10)).error().getMessage()).contains("cannot shrink");
        ok(release("new", 10, 50, 100));
        assertThat(record().getRelease().getPercentage()).isEqualTo(50);
        assertThat(record().getRelease().getThreshold()).isEqualTo(25);
    }

    @Test
    void invalidReleases_areRefused() {
        assertThat(registry.mutate(release("new", 5)).code()).isEqualTo(ErrorCode.NOT_FOUND);
        ok(put("old"));
        assertThat(List.of(
                        release("new"),
                        release("new", 0),
                        release("new", 101),
                        release("new", 25, 5),
                        release("new", 5, 5)))
                .allSatisfy(
                        request -> assertThat(registry.mutate(request).code()).isEqualTo(ErrorCode.INVALID_REQUEST));
        assertThat(registry.mutate(release("old", 5)).result().getChanged()).isFalse();
        isStructured = true;
        assertThat(registry.mutate(release("new", 5)).error().getMessage()).contains("between a text and a structured");
    }

    @Test
    void policyForSomeDocuments_coversTheirReleasesAndPromotions_butNoAbort() {
        ok(put("old"));
        ok(put("old").toBuilder().setName("app-prod").build());
        long revision = ok(release("new", 5).toBuilder().setName("app-prod").build());
        ok(PutActionPolicyRequest.newBuilder()
                .setActionPolicy(ActionPolicy.newBuilder()
                        .setId("prod")
                        .addVerbs("PutConfig")
                        .addConfigs("*-prod")
                        .setRequiredApprovals(1))
                .build());

        ok(put("new"));
        ok(put("new").toBuilder().setName("app-prod2").build());
        assertThat(registry.mutate(promote(revision).toBuilder()
                                .setName("app-prod")
                                .build())
                        .code())
                .isEqualTo(ErrorCode.FORBIDDEN);
        ok(abort().toBuilder().setName("app-prod").build());
        assertThat(List.<Message>of(
                        put("new").toBuilder().setName("app-prod").build(),
                        release("new", 5).toBuilder().setName("app-prod").build()))
                .allSatisfy(
                        request -> assertThat(registry.mutate(request).error().getMessage())
                                .contains("policy prod requires"));
    }

    @Test
    void bindingForPutConfig_allowsReleases_butNoPurge() {
        ok(put("old"));
        registry.seedAccess();
        registry.mutate(
                Registry.ROOT,
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setPrincipal("team")
                                .setRole("mesh.operate")
                                .addVerbs("PutConfig")
                                .addConfigs("app"))
                        .build());
        Caller team =
                new Caller("team", Credential.newBuilder().setMethod("test").build());

        assertThat(registry.mutate(team, release("new", 5)).error()).isNull();
        assertThat(registry.mutate(team, abort()).error()).isNull();
        assertThat(registry.mutate(team, ConfigPurgeTest.purge().setAll(true).build())
                        .code())
                .isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void abort_ofAnEarlierRelease_leavesTheRunningOneAlone() {
        ok(put("current"));
        long first = ok(release("first", 5));
        ok(abort());
        long second = ok(release("second", 5));

        assertThat(registry.mutate(abort().toBuilder().setRevision(first).build())
                        .error()
                        .getMessage())
                .contains("has the revision " + second);
        ok(abort().toBuilder().setRevision(second).build());
        assertThat(record().getRelease().getState()).isEqualTo(ConfigReleaseState.CONFIG_RELEASE_STATE_ABORTED);
    }
}
