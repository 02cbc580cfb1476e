package io.meshkit.server.leader.leases;

import io.meshkit.domain.kernel.FencingFloor;
import io.meshkit.domain.replication.RegionStates;
import io.meshkit.v1.StateRow;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the registry can serve keep-alives again after an outage of its own. An ordinary election is too short
 * to count, so that frequent elections cannot keep dead peers alive. Callers must hold the {@code Lessor}'s lock.
 */
final class OutageDetector {
    private static final long OUTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

    /** Changes when the leases come from a backup or from another region. */
    private record Origin(long restoredAtMs, boolean isRestoring, boolean followsAnotherRegion) {}

    private final Consumer<String> listener;
    private OptionalLong availableAtNanos = OptionalLong.empty();
    private @Nullable Origin origin;

    /** @param listener receives a description of each outage when it ends */
    OutageDetector(Consumer<String> listener) {
        this.listener = listener;
    }

    /** Records that the quorum has a working leader. Every node calls it at each tick while that is so. */
    void recordAvailable(long realNanos) {
        if (availableAtNanos.isEmpty()) {
            listener.accept("the registry's leader has just started");
        } else if (realNanos - availableAtNanos.getAsLong() >= OUTAGE_NANOS_MIN) {
            listener.accept("the registry was paused or had no majority");
        }
        availableAtNanos = OptionalLong.of(realNanos);
    }

    void recordState(StateRow state) {
        Origin current = new Origin(
                FencingFloor.raisedAtMs(state),
                state.hasRestore(),
                RegionStates.followsAnotherRegion(state.getRegion()));
        if (current.isRestoring() || (origin != null && !origin.equals(current))) {
            listener.accept("the registry was restored or its primary region has changed");
        }
        origin = current;
    }

    /** Called while this node is not the leader, and so does not read the state. */
    void forgetState() {
        origin = null;
    }
}
