package io.omnirelay.cli.mesh.clusters;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PreflightCheck;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterErrorsTest {
    private static final PreflightCheck LAG = failed("lag", "us is behind", "Wait.");
    private static final PreflightCheck TICKET = failed("ticket", "none was given", "Add one.");

    @Test
    void preflightFailed_severalChecks_labelsEveryFindingAndHint() {
        ErrorDetail error =
                ClusterErrors.preflightFailed("us", List.of(LAG, TICKET)).detail();

        assertThat(error.getMessage().lines())
                .containsExactly("us cannot be promoted:", "  lag: us is behind", "  ticket: none was given");
        assertThat(error.getHint().lines())
                .containsExactly("Resolve each failed check:", "  lag: Wait.", "  ticket: Add one.");
    }

    @Test
    void preflightFailed_oneCheck_hasNoLabels() {
        ErrorDetail error = ClusterErrors.preflightFailed("us", List.of(LAG)).detail();

        assertThat(error.getMessage()).isEqualTo("us cannot be promoted: us is behind");
        assertThat(error.getHint()).isEqualTo("Wait.");
    }

    private static PreflightCheck failed(String name, String found, String hint) {
        return PreflightCheck.newBuilder()
                .setName(name)
                .setFound(found)
                .setHint(hint)
                .build();
    }
}
