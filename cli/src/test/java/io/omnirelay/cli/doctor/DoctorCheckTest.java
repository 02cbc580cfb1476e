package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DoctorCheckTest {
    private static List<Finding> failingWith(ErrorCode code) {
        return DoctorCheck.SHARDS.run(() -> {
            throw RegistryException.of(code, "the cause", "");
        });
    }

    @Test
    void aCheckThatFailsToRunNeedsAttention() {
        assertThat(failingWith(ErrorCode.NO_QUORUM)).singleElement().satisfies(finding -> {
            assertThat(finding.isWarning()).isTrue();
            assertThat(finding.observation()).isEqualTo("the check could not run: the cause");
        });
    }

    @Test
    void aCheckThatTheCredentialMayNotRunIsListedAsNotChecked() {
        assertThat(failingWith(ErrorCode.FORBIDDEN)).containsExactly(DoctorCheck.SHARDS.unknown("quorum", "the cause"));
    }
}
