package io.meshkit.domain.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.Make;
import io.meshkit.domain.Registry;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.Times;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GetTokenRequest;
import io.meshkit.v1.GetTokenResponse;
import io.meshkit.v1.IssueTokenRequest;
import io.meshkit.v1.MakeTokenRenewableRequest;
import io.meshkit.v1.RenewTokenRequest;
import io.meshkit.v1.RevokeTokenRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenRenewalTest {
    private static final long DAY_MS = 86_400_000;
    private static final Caller BEARER = new Caller(
            "shop", Credential.newBuilder().setMethod("token").setId("t").build());
    private static final MakeTokenRenewableRequest MAKE_RENEWABLE =
            MakeTokenRenewableRequest.newBuilder().setId("t").build();

    private final Registry registry = new Registry().atNewestLevel();

    @BeforeEach
    void seed() {
        registry.seedAccess();
    }

    @AfterEach
    void close() {
        registry.close();
    }

    private void issue(boolean renewable) {
        Teams.must(
                registry,
                Registry.ROOT,
                IssueTokenRequest.newBuilder()
                        .setPrincipal("shop")
                        .setTokenId("t")
                        .setSecretSha256(ByteString.copyFrom(new byte[32]))
                        .setRenewable(renewable)
                        .build());
    }

    private Registry.Answer renewAfter(int days) {
        registry.nowMs += days * DAY_MS;
        return registry.mutate(BEARER, RenewTokenRequest.getDefaultInstance());
    }

    private long daysLeft() {
        AccessToken token = registry.query(
                        GetTokenRequest.newBuilder().setId("t").build(), GetTokenResponse.class)
                .getToken();
        return Math.round((Times.unixMs(token.getExpiresAt()) - registry.nowMs) / (double) DAY_MS);
    }

    @Test
    void renew_needsNoBinding_andExtendsByTheOriginalLifetime() {
        issue(true);

        for (int i = 0; i < 3; i++) {
            assertThat(renewAfter(20).error()).isNull();
            assertThat(daysLeft()).isEqualTo(30);
        }
    }

    @Test
    void renew_soonAfterARenewal_makesNoRevision() {
        issue(true);
        renewAfter(10);
        int revisions = registry.journal.size();

        assertThat(renewAfter(7).error()).isNull();

        assertThat(registry.journal).hasSize(revisions);
        assertThat(daysLeft()).isEqualTo(23);
    }

    @Test
    void expiredToken_staysExpired() {
        issue(true);

        assertThat(renewAfter(31).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(registry.mutate(Registry.ROOT, MAKE_RENEWABLE).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void renew_refusesARevokedToken_andOtherCredentials() {
        issue(true);
        Teams.must(
                registry,
                Registry.ROOT,
                RevokeTokenRequest.newBuilder().setId("t").build());

        assertThat(renewAfter(10).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(registry.mutate(Registry.ROOT, RenewTokenRequest.getDefaultInstance())
                        .code())
                .isEqualTo(ErrorCode.PRECONDITION_FAILED);
    }

    @Test
    void fixedToken_isRenewedOnlyAfterAnAdministratorAllowsIt() {
        issue(false);
        assertThat(renewAfter(20).code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
        assertThat(registry.mutate(BEARER, MAKE_RENEWABLE).code()).isEqualTo(ErrorCode.FORBIDDEN);

        Teams.must(registry, Registry.ROOT, MAKE_RENEWABLE);

        assertThat(renewAfter(1).error()).isNull();
        assertThat(daysLeft()).isEqualTo(30);
    }

    @Test
    void policies_applyToMakingATokenRenewable_butNotToItsRenewal() {
        issue(false);
        Teams.must(
                registry,
                Registry.ROOT,
                Make.request(
                        "PutActionPolicy allow_lockout: true action_policy {id: 'p' verbs: ['IssueToken', 'RenewToken']"
                                + " require_reason: true}"));

        assertThat(registry.mutate(Registry.ROOT, MAKE_RENEWABLE).code()).isEqualTo(ErrorCode.FORBIDDEN);
        Teams.must(registry, Registry.ROOT, Registry.with(MAKE_RENEWABLE, options -> options.setReason("why")));

        assertThat(renewAfter(20).error()).isNull();
        assertThat(daysLeft()).isEqualTo(30);
    }
}
