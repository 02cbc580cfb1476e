package io.meshkit.server.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.meshkit.domain.Commands;
import io.meshkit.domain.validation.Times;
import io.meshkit.server.api.FakeReplica;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.SeedAccessRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ExpiringCredentialsTest {
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private final AtomicLong clockMs = new AtomicLong(2_000);
    private final FakeReplica replica = new FakeReplica();
    private final MetricRegistry metrics = new MetricRegistry();

    private static SeedAccessRequest.SeedToken token(String id, long endDays) {
        AccessToken.Builder token = AccessToken.newBuilder().setId(id).setPrincipal("ann");
        if (endDays > 0) {
            token.setExpiresAt(Times.timestamp(endDays * DAY_MS));
        }
        return SeedAccessRequest.SeedToken.newBuilder()
                .setToken(token)
                .setSecretSha256(ByteString.copyFrom(new byte[32]))
                .build();
    }

    private Object ending(String kind) {
        return metrics.getGauges()
                .get("meshkit_access_ending{kind=\"" + kind + "\"}")
                .getValue();
    }

    @Test
    void whatEndsWithinAWeek_isCounted_butForWhatWasMadeForLess() {
        ExpiringCredentials.register(metrics, replica, clockMs::get);
        assertThat(ending("token")).isEqualTo(0L);
        SeedAccessRequest seed = SeedAccessRequest.newBuilder()
                .addBindings(Binding.newBuilder().setPrincipal("ann").setRole("mesh.admin"))
                .addBindings(Binding.newBuilder()
                        .setPrincipal("ben")
                        .setRole("mesh.read")
                        .setExpiresAt(Times.timestamp(20 * DAY_MS)))
                .addTokens(token("for-ever", 0))
                .addTokens(token("night", 1))
                .addTokens(token("month", 30))
                .addTokens(token("month-too", 31))
                .build();
        replica.apply(Commands.withRequestId(Commands.wrapAsSystem(seed, "meshkit:upkeep"), "seed"));

        assertThat(ending("token")).isEqualTo(0L);
        assertThat(ending("binding")).isEqualTo(0L);

        clockMs.set(23 * DAY_MS);
        assertThat(ending("token")).isEqualTo(1L);
        clockMs.set(24 * DAY_MS);
        assertThat(ending("token")).isEqualTo(2L);
        clockMs.set(30 * DAY_MS);
        assertThat(ending("token")).as("one has ended").isEqualTo(1L);

        clockMs.set(15 * DAY_MS);
        assertThat(ending("binding")).isEqualTo(1L);
    }
}
