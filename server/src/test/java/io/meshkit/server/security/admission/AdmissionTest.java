package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AdmissionTest {
    private final MetricRegistry metrics = new MetricRegistry();
    private long nowNanos = Long.MAX_VALUE - 5; // The clock may wrap.

    private Admission admission(AdmissionLimits limits) {
        return new Admission(() -> limits, () -> nowNanos, metrics);
    }

    private static AdmissionLimits limits(long ops, long burst, int identityCalls, int calls, int reservedPercent) {
        return new AdmissionLimits(
                ops, burst, identityCalls, calls, reservedPercent, 1, 100, 100, 1 << 30, 1 << 30, 1 << 30);
    }

    private static Permit admit(Admission admission, String who, CallKind kind) {
        return admission.admit(who, () -> who.equals("admin"), "method", kind);
    }

    /** Makes calls until one is refused, and returns how many were admitted. */
    private static int fill(Admission admission, String who, CallKind kind) {
        int admitted = 0;
        while (catchThrowableOfType(RegistryException.class, () -> admit(admission, who, kind)) == null) {
            admitted++;
        }
        return admitted;
    }

    private static RegistryException refusal(Admission admission, String who, CallKind kind) {
        RegistryException refusal = catchThrowableOfType(RegistryException.class, () -> admit(admission, who, kind));
        assertThat(refusal).as("%s by %s is refused", kind, who).isNotNull();
        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refusal.detail().hasRetryDelay()).isTrue();
        return refusal;
    }

    @Test
    void callersWithoutACredential_leaveRoomForIdentities_andHealthChecksNeedNone() {
        Admission admission =
                admission(new AdmissionLimits(0, 1, 100, 100, 10, 1, 100, 100, 1 << 20, 1 << 20, 1 << 20));
        int anonymous = 0;
        while (catchThrowableOfType(
                        RegistryException.class,
                        () -> admission.admit(null, null, "/", CallKind.SMALL, () -> Instant.EPOCH))
                == null) {
            anonymous++;
        }
        for (int i = 0; i < 1_000; i++) {
            admission.admit(null, null, "/livez", CallKind.HEALTH, () -> Instant.EPOCH);
        }

        assertThat(anonymous).isEqualTo(6);
        assertThat(fill(admission, "fleet", CallKind.SMALL)).isEqualTo(72);
        assertThat(fill(admission, "other", CallKind.SMALL)).isPositive();
    }

    @Test
    void dnsQueries_countAgainstTheRateOfTheirAddress() {
        Admission admission = admission(limits(1, 1, 100, 100, 10));

        assertThat(List.of("192.0.2.1", "192.0.2.1", "192.0.2.2"))
                .map(address -> admission.tryAdmitDnsQuery(InetAddress.ofLiteral(address)))
                .containsExactly(true, false, true);
    }

    @Test
    void rate_burstThenWaits_asLongAsTheHintSays() {
        Admission admission = admission(limits(10, 3, 100, 100, 10));
        for (int i = 0; i < 3; i++) {
            admit(admission, "a", CallKind.SMALL).close();
        }
        RegistryException refused = refusal(admission, "a", CallKind.SMALL);
        assertThat(refused.detail().getRetryDelay().getNanos()).isEqualTo(101_000_000);
        refusal(admission, "a", CallKind.WATCH);
        // Others are not concerned, and keep-alives have no rate.
        admit(admission, "b", CallKind.SMALL).close();
        admit(admission, "a", CallKind.KEEP_ALIVE).close();

        nowNanos += TimeUnit.MILLISECONDS.toNanos(101);
        admit(admission, "a", CallKind.SMALL).close();
        refusal(admission, "a", CallKind.SMALL);
        assertThat(metrics.counter("meshkit_admission_refused_total{limit=\"rate\"}")
                        .getCount())
                .isEqualTo(3);
    }

    @Test
    void overdueCalls_areRefusedOnlyForAnIdentityThatHasMany() {
        Admission admission = admission(limits(0, 1, 100, 100, 10));

        Overdue.mark(() -> {
                    for (int i = 0; i < Account.OVERDUE_PER_SECOND; i++) {
                        admit(admission, "flood", CallKind.SMALL).close();
                    }
                    refusal(admission, "flood", CallKind.SMALL);
                    admit(admission, "quiet", CallKind.SMALL).close();
                })
                .run();
        admit(admission, "flood", CallKind.SMALL).close();

        assertThat(metrics.counter("meshkit_admission_refused_total{limit=\"cpu\"}")
                        .getCount())
                .isOne();
        assertThat(admission.capacity().getCalls()).isZero();
    }

    @Test
    void rate_zero_isNone() {
        Admission admission = admission(limits(0, 1, 100, 100, 10));
        for (int i = 0; i < 10_000; i++) {
            admit(admission, "a", CallKind.SMALL).close();
        }
        assertThat(metrics.getCounters().keySet()).noneMatch(name -> name.contains("admission_refused"));
    }

    @Test
    void identityCalls_beyondTheLimit_areRefusedUntilOneEnds() {
        Admission admission = admission(limits(0, 1, 2, 100, 10));
        Permit first = admit(admission, "a", CallKind.SMALL);
        admit(admission, "a", CallKind.SMALL);
        refusal(admission, "a", CallKind.SMALL);
        admit(admission, "b", CallKind.SMALL);

        first.close();
        first.close();
        admit(admission, "a", CallKind.SMALL);
        refusal(admission, "a", CallKind.SMALL);
    }

    @Test
    void reserve_isLeftForKeepAlivesAndAdministration() {
        Admission admission = admission(limits(0, 1, 100, 10, 20));
        List<Permit> ordinary = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            ordinary.add(admit(admission, "a" + i, CallKind.SMALL));
        }
        refusal(admission, "x", CallKind.SMALL);
        admit(admission, "x", CallKind.KEEP_ALIVE);
        admit(admission, "y", CallKind.KEEP_ALIVE);
        refusal(admission, "z", CallKind.KEEP_ALIVE);

        ordinary.get(0).close();
        admit(admission, "z", CallKind.KEEP_ALIVE);
    }

    @Test
    void identityAtItsLimit_canStillKeepItsLeasesAlive_butLeavesRoomForOthers() {
        Admission admission = admission(limits(0, 1, 15, 100, 10));
        for (int i = 0; i < 15; i++) {
            admit(admission, "fleet", CallKind.SMALL);
        }
        refusal(admission, "fleet", CallKind.SMALL);

        admit(admission, "fleet", CallKind.KEEP_ALIVE);
        admit(admission, "fleet", CallKind.KEEP_ALIVE);

        refusal(admission, "fleet", CallKind.KEEP_ALIVE);
        admit(admission, "other", CallKind.SMALL);
    }

    @Test
    void watches_takeNoPlaceAmongTheCalls() {
        Admission admission = admission(limits(0, 1, 1, 1, 0));
        admit(admission, "a", CallKind.WATCH);
        admit(admission, "a", CallKind.WATCH);

        assertThat(fill(admission, "a", CallKind.SMALL)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"WATCH", "XDS_STREAM", "PROBE_STREAM"})
    void oneIdentity_getsAllStreams_andLeavesAReserveForOthersAndAdministrators(CallKind kind) {
        Admission admission = admission(limits(0, 1, 1, 1, 10));

        assertThat(fill(admission, "fleet", kind)).isEqualTo(100);
        assertThat(fill(admission, "second", kind)).isEqualTo(9);
        assertThat(fill(admission, "third", kind)).isEqualTo(6);
        for (int i = 0; i < 20; i++) {
            fill(admission, "more-" + i, kind);
        }

        refusal(admission, "last", kind);
        assertThat(fill(admission, "admin", kind)).isPositive();
        assertThat(admission.total(kind.resource)).isLessThanOrEqualTo(100 + 25 + 10);
    }

    @ParameterizedTest
    @EnumSource(names = {"SMALL", "KEEP_ALIVE"})
    void twoGreedyIdentities_leaveCallsAndKeepAlivesForAThird(CallKind kind) {
        Admission admission = admission(limits(0, 1, 4_096, 8_192, 10));

        assertThat(fill(admission, "first", kind)).isGreaterThanOrEqualTo(4_096);
        fill(admission, "second", kind);

        assertThat(fill(admission, "third", CallKind.SMALL)).isGreaterThan(100);
        assertThat(fill(admission, "third", CallKind.KEEP_ALIVE)).isGreaterThan(100);
        assertThat(admission.capacity().getCalls()).isLessThanOrEqualTo(8_192);
    }

    @Test
    void identityThatHoldsMuch_canUseTheReserve_whenAnotherHasTakenTheRest() {
        Admission admission = admission(limits(0, 1, 100, 100, 10));
        admit(admission, "fleet", CallKind.XDS_STREAM).setStateBytes(400 << 20);
        Permit greedy = admit(admission, "greedy", CallKind.XDS_STREAM);
        for (long bytes = 0; greedy.tryCharge(Resource.MEMORY, 1 << 20); bytes += 1 << 20) {
            assertThat(bytes).isLessThan(1 << 30);
        }

        Permit more = admit(admission, "fleet", CallKind.XDS_STREAM);
        more.setStateBytes(50 << 20);

        assertThatThrownBy(() -> more.setStateBytes(1 << 30)).hasMessageContaining("memory for requests and streams");
    }

    @Test
    void closedPermit_holdsNothing_andChargesNothingMore() {
        Admission admission = admission(limits(0, 1, 100, 100, 10));
        Permit permit = admit(admission, "a", CallKind.XDS_STREAM);
        permit.setStateBytes(1_000);
        permit.setStateBytes(10);
        permit.overdraw(Resource.RESPONSES, 1L << 40);
        assertThat(admission.total(Resource.MEMORY)).isEqualTo(Admission.CALL_BYTES + 10);

        permit.close();
        permit.setStateBytes(5_000);
        permit.overdraw(Resource.RESPONSES, 1);

        assertThat(Resource.values()).allMatch(resource -> admission.total(resource) == 0);
    }

    @Test
    void identities_thatAreIdle_areForgottenAtTheLimit() {
        Admission admission = admission(limits(1_000_000_000, 1, 10, 20_000, 0));
        Permit busy = admit(admission, "busy", CallKind.SMALL);
        for (int i = 0; i < 2 * Admission.IDENTITIES_MAX; i++) {
            nowNanos += 10;
            admit(admission, "p" + i, CallKind.SMALL).close();
        }
        assertThat(metrics.getGauges().get("meshkit_admission_identities").getValue())
                .isInstanceOfSatisfying(
                        Integer.class, size -> assertThat(size).isBetween(1, Admission.IDENTITIES_MAX + 1));
        busy.close();
        assertThat(metrics.getGauges().get("meshkit_admission_calls").getValue())
                .isEqualTo(0L);
    }
}
