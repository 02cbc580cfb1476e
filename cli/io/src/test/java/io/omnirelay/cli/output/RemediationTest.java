package io.omnirelay.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import org.junit.jupiter.api.Test;

class RemediationTest {

    @Test
    void text_inDoubt_saysHowToSettleIt() {
        assertThat(Remediation.text(RegistryException.detail(ErrorCode.LEADERSHIP_LOST, "m", "")
                        .build()))
                .isEqualTo("The change may have been applied. Retry with the same request id, or read the"
                        + " record to check.");
    }

    @Test
    void text_withHint_addsNoAdviceForTheCode() {
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(Remediation.text(RegistryException.detail(code, "m", "Use another backup.")
                            .build()))
                    .isEqualTo("Use another backup.");
        }
    }

    @Test
    void text_rejectionWithoutHint_isEmpty() {
        assertThat(Remediation.text(
                        RegistryException.detail(ErrorCode.NOT_FOUND, "m", "").build()))
                .isEmpty();
    }

    @Test
    void text_retryDelay_isNamed() {
        assertThat(Remediation.text(RegistryException.detail(ErrorCode.OVERLOADED, "m", "")
                        .setRetryDelay(RegistryException.millis(1500))
                        .build()))
                .isEqualTo("Nothing was changed, so it is safe to retry. Try again in 1.5 s.");
    }
}
