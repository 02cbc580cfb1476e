package io.meshkit.server.leader.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import org.junit.jupiter.api.Test;

class RegionLinkTest {
    @Test
    void describe_keepsAHint_unlessItConcernsAnUnknownOutcome() {
        assertThat(RegionLink.describe(RegistryException.of(ErrorCode.NO_LEADER, "no leader", "Start the nodes.")))
                .isEqualTo("no leader (Start the nodes.)");
        assertThat(RegionLink.describe(RegistryException.of(
                        ErrorCode.DEADLINE_EXCEEDED, "timed out", "The change may have been applied.")))
                .isEqualTo("timed out");
    }
}
