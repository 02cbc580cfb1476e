package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.domain.replication.CredentialCopies;
import io.meshkit.v1.SharedCredentials;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialCopiesTest {
    @ParameterizedTest
    @CsvSource({"4, 0", "5, 1"})
    void newEntries_includeRetiredCasOnlyOnceAllMembersKnowThem(int level, int expectedCount) {
        SharedCredentials.Builder page = SharedCredentials.newBuilder();
        page.addRetiredAuthoritiesBuilder().setQuorumId("other").setGeneration(1);

        try (Registry registry = new Registry().atLevel(level)) {
            assertThat(CredentialCopies.newEntries(registry.store, page.build(), registry.nowMs)
                            .getRetiredAuthoritiesList())
                    .hasSize(expectedCount);
        }
    }
}
