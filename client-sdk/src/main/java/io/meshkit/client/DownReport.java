package io.meshkit.client;

import io.meshkit.api.DownReasons;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.DownReason;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.LeavePeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerDown;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.PeerStatus;
import io.meshkit.v1.RegisterPeerRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Records in the registry why a peer (a service instance) is down, for programs that do not use a
 * {@link ServiceRegistration}. The methods block. Thread-safe.
 */
public final class DownReport {
    private final MeshKitClient client;
    private final PeerDown downReason;
    private final MutationOptions options;
    private final long endNanos;

    /**
     * Creates a report.
     *
     * @param reason the reason, whose message is reduced to one line of the size that the registry accepts
     * @param timeout the total time for all calls of the report, starting now
     */
    public DownReport(MeshKitClient client, PeerDown reason, Duration timeout) {
        this.client = client;
        this.downReason = DownReasons.of(reason.getReason(), reason.getMessage());
        this.options = MutationOptions.newBuilder()
                .setReason(DownReasons.describe(downReason))
                .build();
        this.endNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Deregisters the peer, which sets its status to {@code left}, and records why.
     *
     * @param leaseId if not 0, the call fails unless this is the peer's lease
     */
    public void leave(String id, long leaseId) {
        LeavePeerRequest.Builder request =
                LeavePeerRequest.newBuilder().setId(id).setLeaseId(leaseId).setOptions(options);
        // A clean stop is the server's default reason.
        if (!downReason.equals(DownReasons.STOPPED)) {
            request.setDown(downReason);
        }
        client.call(PeerServiceGrpc.getLeavePeerMethod(), request.build(), settings());
    }

    /**
     * Records why a peer that has left, or has never registered, is down. It creates no record for a clean stop.
     *
     * @return false if nothing was recorded because a process is registered under the peer's id
     */
    public boolean record(Peer description) {
        Peer storedPeer = find(description.getId());
        if (storedPeer != null && storedPeer.getStatus() != PeerStatus.PEER_STATUS_LEFT) {
            return false;
        }
        boolean nothingToRecord = storedPeer == null
                ? downReason.getReason() == DownReason.DOWN_REASON_STOPPED
                : storedPeer.getDown().toBuilder().clearSince().build().equals(downReason);
        if (nothingToRecord) {
            return true;
        }
        RegisterPeerRequest request = RegisterPeerRequest.newBuilder()
                .setPeer(
                        storedPeer == null ? description : RecordRepair.withLabelsOf(storedPeer.getMeta(), description))
                .setReplace(true)
                .setDown(downReason)
                .setOptions(options)
                .build();
        client.call(PeerServiceGrpc.getRegisterPeerMethod(), request, settings());
        return true;
    }

    private @Nullable Peer find(String id) {
        try {
            GetPeerRequest request = GetPeerRequest.newBuilder().setId(id).build();
            return client.call(PeerServiceGrpc.getGetPeerMethod(), request, settings())
                    .getPeer();
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private CallSettings settings() {
        return client.settings().withDeadline(Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime())));
    }
}
