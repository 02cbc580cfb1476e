package io.meshkit.server.leader.leases;

import io.meshkit.domain.failover.Renewals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps peers from being removed while the leader hears from no lease holder at all, because the registry is then
 * probably cut off. Once it hears from one again, the others get the guard's window to return. Peers that die while
 * anyone else keeps renewing never start this hold, whatever their number (docs/adr/coordination.md).
 *
 * <p>Callers must hold the {@code Lessor}'s lock.
 */
final class SilenceHold implements Hold {
    /** A shorter silence counts only if every holder has missed a keep-alive. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Half of the shortest TTL. It also limits how often all leases are examined while none is due. */
    private static final long SURVEY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** One silent peer is more likely to have died. */
    private static final int SILENT_PEERS_MIN = 2;

    private enum State {
        CONNECTED,
        SILENT,
        RETURNING,
        /** The silence continues, but an operator has released the guard. */
        RELEASED
    }

    private final Supplier<LeaseSettings> settings;
    private final LeaseTable table;
    private final LeaseClock clock;
    private final Supplier<Map<String, String>> rolesByPeer;

    private final RecentGaps contactGaps = new RecentGaps();
    private State state = State.CONNECTED;
    private long contactAtNanos;
    private long surveyedAtNanos;
    private long sinceNanos;
    private long silentAtNanos;
    private long returnedAtNanos;

    /** True once so many peers are silent that they should not become suspect either. */
    private boolean areManySilent;

    private Set<Long> leasesKeptAlive = new HashSet<>();

    SilenceHold(
            Supplier<LeaseSettings> settings,
            LeaseTable table,
            LeaseClock clock,
            Supplier<Map<String, String>> rolesByPeer) {
        this.settings = settings;
        this.table = table;
        this.clock = clock;
        this.rolesByPeer = rolesByPeer;
    }

    /** Records a keep-alive or the grant of a lease of any kind. */
    void recordContact(long nowNanos) {
        contactGaps.record(nowNanos - contactAtNanos, nowNanos);
        contactAtNanos = nowNanos;
        if (state == State.SILENT) {
            state = State.RETURNING;
            returnedAtNanos = nowNanos;
        } else if (state == State.RELEASED) {
            end();
        }
    }

    Renewals.History renewals(HeldLease lease, long nowNanos) {
        return lease.keepAlives.forFailover(lease.isOverdue(clock.now()), contactAtNanos, contactGaps, nowNanos);
    }

    void update(long nowNanos) {
        if (state == State.RETURNING && nowNanos - endNanos() >= 0) {
            // A few calls that got through must not end the hold.
            long leaseNowNanos = clock.now();
            if (table.size() >= SILENT_PEERS_MIN
                    && table.all().stream().allMatch(lease -> lease.isOverdue(leaseNowNanos))) {
                state = State.SILENT;
                silentAtNanos = nowNanos;
            } else {
                end();
            }
        }
        boolean isSettled = state == State.RELEASED || (state == State.SILENT && areManySilent);
        boolean isTime = !table.overduePeerLeases().isEmpty() || nowNanos - surveyedAtNanos >= SURVEY_NANOS;
        if (!isSettled && isTime && nowNanos - contactAtNanos >= SURVEY_NANOS) {
            surveyedAtNanos = nowNanos;
            survey(nowNanos);
        }
    }

    /** Starts the hold if enough peers have fallen silent since the last contact. */
    private void survey(long nowNanos) {
        boolean anyOnTime = table.all().stream().anyMatch(lease -> lease.keepAlives.isOnTime(nowNanos));
        if (anyOnTime && nowNanos - contactAtNanos < SILENCE_NANOS) {
            return;
        }
        // A peer that has never renewed, as in a crash loop, says little about the network.
        List<HeldLease> silentLeases = table.all().stream()
                .filter(lease -> lease.isPeer() && !lease.keepAlives.isOnTime(nowNanos))
                .filter(lease -> lease.keepAlives.lateAtNanos() - contactAtNanos >= 0)
                .filter(lease -> lease.keepAlives.wasRenewed() || !anyOnTime)
                .toList();
        long leaseNowNanos = clock.now();
        boolean areMany = silentLeases.size() > settings.get().expiriesMax(table.peerLeaseCount());
        long renewedCount = silentLeases.stream()
                .filter(lease -> lease.keepAlives.wasRenewed())
                .count();
        if ((areMany || renewedCount >= SILENT_PEERS_MIN)
                && silentLeases.stream().anyMatch(lease -> lease.isOverdue(leaseNowNanos))) {
            sinceNanos = state == State.CONNECTED ? nowNanos : sinceNanos;
            state = State.SILENT;
            silentAtNanos = nowNanos;
            areManySilent |= areMany;
            if (areMany) {
                // While someone is merely quiet, other teams' peers may have died, which must not delay a small
                // service.
                keepRolesAlive(anyOnTime ? settings.get().guardCountMin() : 0, nowNanos);
            }
        }
    }

    /** Keeps either all silent peers of a role alive or none, because those that stay alive get all of its calls. */
    private void keepRolesAlive(int sizeAbove, long nowNanos) {
        Map<String, String> roles = rolesByPeer.get();
        table.all().stream()
                .filter(lease -> lease.isPeer() && lease.keepAlives.lateAtNanos() - contactAtNanos >= 0)
                .collect(Collectors.groupingBy(lease -> roles.getOrDefault(lease.row.getName(), "")))
                .values()
                .stream()
                .filter(leases -> leases.size() > sizeAbove && fallSilentTogether(leases, nowNanos))
                .forEach(leases -> leases.forEach(lease -> leasesKeptAlive.add(lease.id())));
    }

    /** Returns false if one of the leases expires while another is still on time, and could take its calls. */
    private boolean fallSilentTogether(List<HeldLease> leases, long nowNanos) {
        long allLateInNanos = leases.stream()
                .mapToLong(lease -> lease.keepAlives.lateAtNanos() - nowNanos)
                .max()
                .orElse(0);
        long allLateAtLeaseNanos = clock.now() + allLateInNanos;
        return leases.stream()
                .noneMatch(lease -> allLateInNanos > 0 ? lease.isOverdue(allLateAtLeaseNanos) : lease.row.getSuspect());
    }

    @Override
    public boolean covers(HeldLease lease, long nowNanos) {
        return (state == State.SILENT || state == State.RETURNING)
                && endNanos() - nowNanos > 0
                && !lease.keepAlives.wasHeardAfter(silentAtNanos)
                && (lease.row.getSuspect() || leasesKeptAlive.contains(lease.id()));
    }

    @Override
    public String reason() {
        return state == State.RETURNING
                ? "keep-alives have just resumed, and peers get time to reconnect"
                : "no keep-alive is reaching the registry, which may be cut off";
    }

    @Override
    public OptionalLong untilNanos() {
        return OptionalLong.of(endNanos());
    }

    private long endNanos() {
        long neededNanos = state == State.RETURNING
                ? returnedAtNanos - sinceNanos + settings.get().guardWindowNanos()
                : Long.MAX_VALUE;
        return sinceNanos + Math.min(neededNanos, settings.get().guardHoldMaxNanos());
    }

    void release() {
        state = State.RELEASED;
    }

    /** Starts again, for a leader that is about to load the leases. */
    void reset(long nowNanos) {
        end();
        contactAtNanos = nowNanos;
        surveyedAtNanos = nowNanos;
    }

    private void end() {
        state = State.CONNECTED;
        areManySilent = false;
        leasesKeptAlive = new HashSet<>();
    }
}
