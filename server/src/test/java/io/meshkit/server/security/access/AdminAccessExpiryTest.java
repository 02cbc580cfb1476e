package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.domain.Commands;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.storage.StoreSnapshot;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.SeedAccessRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AdminAccessExpiryTest {
    private static final long END_MS = TimeUnit.DAYS.toMillis(30);

    private final AtomicLong clockMs = new AtomicLong(1_000);
    private final AdminAccessExpiry horizon = new AdminAccessExpiry(clockMs::get);
    private final FakeReplica replica = new FakeReplica();

    private void seed(String principal) {
        SeedAccessRequest seed = SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal(principal).setRole("mesh.admin"))
                .addTokens(SeedAccessRequest.SeedToken.newBuilder()
                        .setToken(AccessToken.newBuilder()
                                .setId("t-1")
                                .setPrincipal("ann")
                                .setExpiresAt(Times.timestamp(END_MS)))
                        .setSecretSha256(ByteString.copyFrom(new byte[32])))
                .build();
        replica.apply(Commands.withRequestId(Commands.wrapAsSystem(seed, "meshkit:upkeep"), "seed"));
    }

    @Test
    void administratorsWhoseTokensEnd_areWarnedOf_twoWeeksBefore_andAfter() {
        seed("ann");
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(horizon.seconds(view)).isEqualTo((END_MS - 1_000) / 1_000.0);
            assertThat(horizon.warning(view)).isEmpty();

            clockMs.set(END_MS - AdminAccessExpiry.WARNING_MS);
            assertThat(horizon.warning(view).orElseThrow())
                    .startsWith("the last admin access to the registry expires at 1970-01-31T00:00:00Z");

            clockMs.set(END_MS);
            assertThat(horizon.seconds(view)).isZero();
            assertThat(horizon.warning(view).orElseThrow()).startsWith("no credential has admin access");
        }
    }

    @Test
    void administratorWithACertificate_staysForEver() {
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(horizon.warning(view))
                    .as("before the first access records")
                    .isEmpty();
        }
        seed("spiffe://mesh/operator/ann");
        try (StoreSnapshot view = replica.snapshot()) {
            assertThat(horizon.seconds(view)).isInfinite();
            assertThat(horizon.warning(view)).isEmpty();
        }
    }
}
