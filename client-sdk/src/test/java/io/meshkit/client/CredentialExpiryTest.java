package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.meshkit.v1.HeldRight;
import io.meshkit.v1.WhoAmIResponse;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialExpiryTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final Duration MONTH = Duration.ofDays(30);

    private static Timestamp in(Duration left) {
        return Timestamp.newBuilder()
                .setSeconds(NOW.plus(left).getEpochSecond())
                .build();
    }

    private static WhoAmIResponse.Builder token() {
        return WhoAmIResponse.newBuilder().setPrincipal("shop").setMethod("token");
    }

    private static HeldRight.Builder right(String binding, int days) {
        return HeldRight.newBuilder().setBinding(binding).setExpiresAt(in(Duration.ofDays(days)));
    }

    @ParameterizedTest
    @CsvSource({
        "token, false, P30D, P15D,",
        "token, false, P30D, P13D, make-renewable",
        "token, false, PT12H, PT7H,",
        "token, false, PT12H, PT5H, make-renewable",
        "token, true, P30D, P11D,",
        "token, true, P30D, P9D, renewal has failed",
        "token, true, P30D, -PT1S, expired at",
        "mtls, false, PT24H, PT6H,",
        "mtls, false, PT24H, PT3H, Renew or replace",
        "mtls, false, P365D, P15D,",
        "jwt, false, , P13D, Renew or replace"
    })
    void status_warnsOnlyOnceSomebodyHasToAct(
            String method, boolean renewable, Duration lifetime, Duration left, String warning) {
        WhoAmIResponse caller = token().setMethod(method)
                .setRenewable(renewable)
                .setExpiresAt(in(left))
                .build();

        CredentialStatus status = new CredentialExpiry(caller, lifetime).status(NOW);

        assertThat(status.expiresAt()).isEqualTo(NOW.plus(left));
        assertThat(status.renewable()).isEqualTo(renewable);
        if (warning == null) {
            assertThat(status.warning()).isNull();
        } else {
            assertThat(status.warning()).contains(warning);
        }
    }

    @Test
    void status_warnsOfABinding_unlessAnotherGivesTheSameRightForLonger() {
        WhoAmIResponse.Builder caller =
                token().setRenewable(true).setExpiresAt(in(MONTH)).addRights(right("old", 3));

        CredentialStatus status = new CredentialExpiry(caller.build(), MONTH).status(NOW);
        assertThat(status.warning()).contains("binding old of shop expires at 2027-01-04T00:00:00Z");
        assertThat(status.renewable()).isFalse();

        caller.addRights(right("new", 0).clearExpiresAt());
        assertThat(new CredentialExpiry(caller.build(), MONTH).status(NOW))
                .isEqualTo(new CredentialStatus(NOW.plus(MONTH), true, null));
    }

    @Test
    void tokenWithoutALifetime_isNeverRenewed_andItsBindingsGiveTheWarning() {
        CredentialExpiry expiry =
                new CredentialExpiry(token().addRights(right("b", 13)).build(), null);

        assertThat(expiry.renewAt(0)).isNull();
        assertThat(expiry.status(NOW).warning()).contains("binding b");
    }

    @Test
    void renewAt_isBetweenAThirdAndAHalfOfTheLifetime() {
        CredentialExpiry expiry = new CredentialExpiry(
                token().setRenewable(true).setExpiresAt(in(MONTH)).build(), MONTH);

        assertThat(expiry.renewAt(0)).isEqualTo(NOW.plus(Duration.ofDays(10)));
        assertThat(expiry.renewAt(1)).isEqualTo(NOW.plus(Duration.ofDays(15)));
    }
}
