package io.meshkit.client;

import com.google.protobuf.util.Timestamps;
import io.meshkit.api.PeerFitness;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerHealth;
import java.time.Duration;

/**
 * Writes an application's health metrics into its peer record, on behalf of a {@link ServiceRegistration}. Each report
 * is a Raft write, so changed values are sent at most once per lease TTL. A change in whether the peer is fit to
 * receive calls is sent immediately. One instance serves one lease.
 */
final class HealthReporter implements Loop.Task {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final MeshKitClient client;
    private final HealthSampler sampler;
    private final String peerId;
    private final long leaseId;
    private final Duration ttl;
    private final Supervision reports;
    private PeerHealth lastReportedHealth;
    private long reportedNanos = System.nanoTime();

    private HealthReporter(
            MeshKitClient client, HealthSampler sampler, Peer peer, long leaseId, Duration ttl, Supervision reports) {
        this.client = client;
        this.sampler = sampler;
        this.peerId = peer.getId();
        this.leaseId = leaseId;
        this.ttl = ttl;
        this.reports = reports;
        this.lastReportedHealth = peer.getHealth().toBuilder().clearReportedAt().build();
    }

    /** Reports the health of a peer that has just registered, until the supervision of its lease is closed. */
    static void start(
            MeshKitClient client, HealthSampler sampler, Peer peer, long leaseId, Duration ttl, Supervision lease) {
        new Loop(lease.part(), new HealthReporter(client, sampler, peer, leaseId, ttl, lease.part()))
                .wakeWithin(INTERVAL);
    }

    @Override
    public Duration step() {
        try {
            reportIfDue(sampler.sample());
            reports.succeeded();
        } catch (RuntimeException e) {
            // A conflict with another write is routine, and the next step repeats the report.
            reports.failedBriefly(Problems.of(e));
        }
        return INTERVAL;
    }

    private void reportIfDue(PeerHealth health) {
        boolean due = System.nanoTime() - reportedNanos >= ttl.toNanos() && !health.equals(lastReportedHealth);
        if (!due && isFit(health) == isFit(lastReportedHealth)) {
            return;
        }
        Peer current = client.peers().get(peerId);
        if (current.getLease().getId() != leaseId) {
            return;
        }
        // Register again, because a service's credential has no permission for UpdatePeer. The request has no TTL, so
        // the peer keeps its lease.
        var unused = client.peers()
                .register(
                        withTimestampedHealth(current, health),
                        MutationOptions.newBuilder()
                                .setReason("health report")
                                .setIfMatch("\"" + current.getMeta().getModRevision() + "\"")
                                .build());
        lastReportedHealth = health;
        reportedNanos = System.nanoTime();
    }

    private static boolean isFit(PeerHealth health) {
        return PeerFitness.isFit(Peer.newBuilder().setHealth(health).build());
    }

    static Peer withTimestampedHealth(Peer peer, PeerHealth health) {
        return peer.toBuilder()
                .setHealth(health.toBuilder().setReportedAt(Timestamps.fromMillis(System.currentTimeMillis())))
                .build();
    }
}
