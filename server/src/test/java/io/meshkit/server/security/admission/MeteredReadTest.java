package io.meshkit.server.security.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.meshkit.api.RegistryException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MeteredReadTest {
    private static final long MIB = 1 << 20;

    private final Admission admission = new Admission(
            () -> new AdmissionLimits(0, 1, 100, 100, 10, 1, 100, 100, 1 << 30, 1 << 30, 1 << 30),
            () -> 0,
            new MetricRegistry());

    private Permit admit(String identity, CallKind kind) {
        return admission.admit(identity, () -> false, "method", kind);
    }

    @Test
    void growingRead_takesTurnsWithLists_andThenLeavesTheirQueue() {
        Permit large = admit("shop", CallKind.SMALL);
        MeteredRead read = new MeteredRead(large, () -> false);
        read.chargeRead(4 * MIB);

        assertThatThrownBy(() -> read.chargeRead(MIB)).isInstanceOf(MeteredRead.RequeuedException.class);
        assertThat(large.takeTurn(600_000)).isCompleted();
        CompletableFuture<Void> list = admit("pay", CallKind.LIST).takeTurn(600_000);
        assertThat(list).isNotDone();

        assertThatThrownBy(() -> read.chargeRead(32 * MIB)).isInstanceOf(MeteredRead.RequeuedException.class);
        assertThat(large.takeTurn(600_000)).isCompleted();
        assertThat(list).isCompleted();
    }

    @Test
    void read_stopsWhenItsCallHasEnded() {
        Permit permit = admit("shop", CallKind.SCAN);
        permit.close();

        assertThatThrownBy(() -> new MeteredRead(permit, () -> false).chargeRead(MIB))
                .isInstanceOf(RegistryException.class);
    }

    @Test
    void overdueRead_stopsOnlyIfAnotherIsWaiting() {
        Permit permit = admit("shop", CallKind.SCAN);
        assertThat(permit.takeTurn(600_000)).isCompleted();
        MeteredRead read = new MeteredRead(permit, () -> true);
        read.chargeRead(100 * MIB);

        assertThat(admit("pay", CallKind.SCAN).takeTurn(600_000)).isNotDone();

        assertThatThrownBy(() -> read.chargeRead(MIB)).hasMessageContaining("timed out after scanning 101 MiB");
    }
}
