package io.meshkit.domain.access;

import static io.meshkit.v1.AuthorityKind.AUTHORITY_KIND_CLIENT;
import static io.meshkit.v1.AuthorityKind.AUTHORITY_KIND_WORKLOAD;
import static io.meshkit.v1.AuthorityRecord.State.STATE_ISSUING;
import static io.meshkit.v1.AuthorityRecord.State.STATE_RETIRED;
import static io.meshkit.v1.AuthorityRecord.State.STATE_TRUSTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.Commands;
import io.meshkit.domain.Registry;
import io.meshkit.domain.StateMeta;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.RecordAuthoritiesRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordedAuthoritiesTest {
    private static AuthorityRecord workload(int generation, String sha256, AuthorityRecord.State state) {
        return AuthorityRecord.newBuilder()
                .setKind(AUTHORITY_KIND_WORKLOAD)
                .setGeneration(generation)
                .setSha256(sha256)
                .setState(state)
                .setCertificate(state == STATE_RETIRED ? "" : "PEM " + sha256)
                .build();
    }

    @Test
    void record_inAnyOrder_keepsARetiredCaRetired_andTakesNoRevision() {
        AuthorityRecord client = workload(1, "c", STATE_TRUSTED).toBuilder()
                .setKind(AUTHORITY_KIND_CLIENT)
                .build();
        List<AuthorityRecord> accounts = new ArrayList<>(List.of(
                client,
                workload(1, "a", STATE_ISSUING),
                workload(2, "b", STATE_TRUSTED),
                workload(2, "b", STATE_ISSUING),
                RecordedAuthorities.retirementMarker(AUTHORITY_KIND_WORKLOAD, 2)));
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(accounts, new Random(seed));
            try (Registry registry = new Registry().atNewestLevel()) {
                long revision = StateMeta.revision(registry.store);

                for (AuthorityRecord each : accounts) {
                    registry.apply(Commands.wrapAsSystem(
                            RecordAuthoritiesRequest.newBuilder()
                                    .addAuthorities(each)
                                    .build(),
                            "meshkit:authorities"));
                }

                assertThat(RecordedAuthorities.read(registry.store))
                        .containsExactly(client, workload(1, "a", STATE_RETIRED), workload(2, "b", STATE_ISSUING));
                assertThat(StateMeta.revision(registry.store)).isEqualTo(revision);
            }
        }
    }

    @Test
    void extend_addsALaterGeneration_butNoOtherCaOfARecordedOne() {
        AuthorityRecord recorded = workload(2, "b", STATE_TRUSTED);
        AuthorityRecord later = workload(3, "c", STATE_TRUSTED);

        assertThat(RecordedAuthorities.mergeWithoutConflicts(
                        List.of(recorded), List.of(workload(2, "x", STATE_ISSUING), later)))
                .containsExactly(recorded, later);
    }
}
