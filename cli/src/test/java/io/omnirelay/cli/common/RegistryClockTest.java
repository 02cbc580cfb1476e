package io.omnirelay.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.JoinToken;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListJoinTokensResponse;
import io.meshkit.v1.ListTokensRequest;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Times that are given as durations, where the caller's clock is not that of the registry. */
class RegistryClockTest {
    /** Half a minute more, so that it says the same on a busy machine. */
    private static final Duration THREE_HOURS = Duration.ofHours(3).plusSeconds(30);

    @TempDir
    Path directory;

    private FakeRegistry registry;
    private Cli cli;
    private Instant before;

    @BeforeEach
    void start() throws Exception {
        registry = new FakeRegistry(directory);
        cli = new Cli(directory).with("OMNIRELAY_CONTEXT", registry.context().toString());
        before = Instant.now();
    }

    @AfterEach
    void stop() throws Exception {
        registry.close();
    }

    private void isAhead(Duration by) {
        registry.on(
                "WhoAmI",
                q -> FakeRegistry.caller()
                        .setNode("node-1")
                        .setTime(Timestamps.fromMillis(Instant.now().plus(by).toEpochMilli()))
                        .build());
    }

    private Cli.Result run(String command) {
        Cli.Result result = cli.run(command.split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    /** The time is so far from now, whenever during this test that was. */
    private void assertAhead(Timestamp time, Duration by) {
        assertThat(Instant.ofEpochMilli(Timestamps.toMillis(time)))
                .isBetween(before.plus(by).minusMillis(1), Instant.now().plus(by));
    }

    @Test
    void clockBehind_timesCountFromTheRegistrys_andItIsSaid() {
        isAhead(THREE_HOURS);

        assertThat(run("mesh audit list --since 1h").err())
                .isEqualTo("note: the clock of this machine is 3h 0m behind that of node-1: relative times use"
                        + " the registry's clock\n");
        assertAhead(
                ((ListAuditRequest) registry.requests("ListAudit").getFirst()).getSince(), THREE_HOURS.minusHours(1));

        run("mesh access bindings create --principal p --role mesh.read --expires-at 12h");
        assertAhead(
                ((GrantAccessRequest) registry.requests("GrantAccess").getFirst())
                        .getBinding()
                        .getExpiresAt(),
                THREE_HOURS.plusHours(12));

        run("mesh access tokens list --expiring-within 7d --unused-for 30d");
        ListTokensRequest tokens =
                (ListTokensRequest) registry.requests("ListTokens").getFirst();
        assertAhead(tokens.getExpiresAfter(), THREE_HOURS);
        assertAhead(tokens.getExpiresBefore(), THREE_HOURS.plusDays(7));
        assertAhead(tokens.getUnusedSince(), THREE_HOURS.minusDays(30));

        run("mesh access tokens list --ending 14d");
        ListTokensRequest ending =
                (ListTokensRequest) registry.requests("ListTokens").getLast();
        assertThat(ending.hasExpiresAfter()).isFalse();
        assertAhead(ending.getExpiresBefore(), THREE_HOURS.plusDays(14));
    }

    @Test
    void clockAhead_whatStillHoldsIsNotCalledExpired() {
        registry.on(
                "ListJoinTokens",
                q -> ListJoinTokensResponse.newBuilder()
                        .addJoinTokens(JoinToken.newBuilder()
                                .setId("j-1")
                                .setUsesMax(1)
                                .setExpiresAt(Timestamps.fromMillis(
                                        before.minus(Duration.ofHours(1)).toEpochMilli())))
                        .build());
        assertThat(run("mesh bootstrap tokens").out()).contains("expired");

        isAhead(THREE_HOURS.negated());
        Cli.Result result = run("mesh bootstrap tokens");
        assertThat(result.out()).contains("good").doesNotContain("expired");
        assertThat(result.err()).contains("3h 0m ahead of that of node-1");
    }

    @Test
    void clocksThatAgree_orTimesThatAreFixed_areNoMatter() {
        isAhead(Duration.ZERO);
        assertThat(run("mesh audit list --since 1h").err()).isEmpty();

        isAhead(THREE_HOURS);
        assertThat(run("mesh audit list --since 2026-05-28T20:26:44Z").err()).isEmpty();
        assertThat(run("mesh audit list").err()).isEmpty();
        assertThat(run("mesh access tokens list").err()).isEmpty();
    }
}
