package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.meshkit.api.ErrorCode;
import io.meshkit.domain.rpc.Caller;
import io.meshkit.domain.validation.DomainLimits;
import io.meshkit.v1.Binding;
import io.meshkit.v1.Credential;
import io.meshkit.v1.GrantAccessRequest;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One principal cannot take all records of a kind, or all leases. */
class ReservesTest {
    private static final int LIMIT = 200;
    private static final int SHARE = LIMIT / 100;

    private final Registry registry =
            new Registry(new DomainLimits(3_600_000, 4, 1_000, 10, 10, LIMIT, LIMIT, 500, 100, 4 << 20));
    private int names;

    @AfterEach
    void close() {
        registry.close();
    }

    private static Caller caller(String principal) {
        return new Caller(
                principal,
                Credential.newBuilder().setMethod("test").addGroups("teams").build());
    }

    /** The number of requests that succeed before one meets the limit. */
    private int fill(Caller caller, IntFunction<Message> request) {
        for (int made = 0; made < 1_000; made++) {
            Registry.Answer answer = registry.mutate(caller, request.apply(names++));
            if (answer.isRejected()) {
                assertThat(answer.code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
                return made;
            }
        }
        throw new AssertionError("there is no limit");
    }

    private int fillConfigs(Caller caller) {
        return fill(caller, i -> Make.patch("c" + i, "{}"));
    }

    @Test
    void othersAndAdministrators_eachHaveAShare() {
        registry.atNewestLevel().seedAccess();
        registry.mutate(
                Registry.ROOT,
                GrantAccessRequest.newBuilder()
                        .setBinding(Binding.newBuilder()
                                .setId("teams")
                                .setGroup("teams")
                                .setRole("mesh.operate"))
                        .build());

        assertThat(fillConfigs(caller("fleet"))).isEqualTo(LIMIT + SHARE);
        for (int team = 1; team < 10; team++) {
            assertThat(fillConfigs(caller("team-" + team))).isEqualTo(SHARE);
        }
        assertThat(fillConfigs(caller("late"))).isZero();
        assertThat(fillConfigs(Registry.ROOT)).isEqualTo(SHARE);
    }

    @Test
    void removal_returnsThePlaceToWhereItCameFrom() {
        registry.atNewestLevel();
        fillConfigs(caller("fleet"));
        int first = names;
        fillConfigs(caller("team"));

        registry.mutate(Make.deleteConfig("c" + first));
        assertThat(fillConfigs(caller("fleet"))).isZero();
        assertThat(fillConfigs(caller("team"))).isOne();

        registry.mutate(Make.deleteConfig("c0"));
        assertThat(fillConfigs(caller("fleet"))).isOne();
    }

    @Test
    void registryThatWasFullBeforeTheUpgrade_getsItsReserveOfLockNames() {
        Large.atLevel(3, registry);
        IntFunction<Message> lock = i -> Make.campaign("lock-" + i, "c", false);
        assertThat(fill(caller("fleet"), lock)).isEqualTo(LIMIT);
        assertThat(fill(caller("team"), lock)).isZero();

        registry.atNewestLevel();

        assertThat(fill(caller("fleet"), lock)).isEqualTo(SHARE);
        assertThat(fill(caller("team"), lock)).isEqualTo(SHARE);
    }

    @Test
    void waitingCandidates_cannotTakeAllLeases() {
        registry.atNewestLevel();
        assertThat(fill(caller("fleet"), i -> Make.campaign("lock-" + i / 10, "c" + i, true)))
                .isEqualTo(505);

        assertThat(registry.mutate(caller("team"), Make.leased("peer", 5_000)).isRejected())
                .isFalse();
    }
}
