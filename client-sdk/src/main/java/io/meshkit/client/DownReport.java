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
 * {@link ServiceRegistration}. A quorum below feature level 4 (an older data format) cannot store the reason in the
 * peer's record, so it appears only in the audit entry of the deregistration. The methods block. Thread-safe.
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
        // The audit history has this reason at every feature level.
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
        LeavePeerRequest baseRequest = LeavePeerRequest.newBuilder()
                .setId(id)
                .setLeaseId(leaseId)
                .setOptions(options)
                .build();
        // A clean stop is the server's default reason. For others, fall back to a request without the reason if the
        // server rejects it.
        if (!downReason.equals(DownReasons.STOPPED)) {
            try {
                client.call(
                        PeerServiceGrpc.getLeavePeerMethod(),
                        baseRequest.toBuilder().setDown(downReason).build(),
                        settings());
                return;
            } catch (RegistryException e) {
                rethrowUnlessUnsupported(e);
            }
        }
        client.call(PeerServiceGrpc.getLeavePeerMethod(), baseRequest, settings());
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
        try {
            // An older server ignores the reason and would register the peer as alive, so check with a dry run first.
            RegisterPeerRequest dryRun = request.toBuilder()
                    .setOptions(options.toBuilder().setDryRun(true))
                    .build();
            if (send(dryRun).getStatus() == PeerStatus.PEER_STATUS_LEFT) {
                send(request);
            }
        } catch (RegistryException e) {
            rethrowUnlessUnsupported(e);
        }
        return true;
    }

    private Peer send(RegisterPeerRequest request) {
        return client.call(PeerServiceGrpc.getRegisterPeerMethod(), request, settings())
                .getPeer();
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

    /** Rethrows the error unless it shows that the server does not support reasons, as below feature level 4. */
    private static void rethrowUnlessUnsupported(RegistryException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED && e.code() != ErrorCode.INVALID_REQUEST) {
            throw e;
        }
    }

    private CallSettings settings() {
        return client.settings().withDeadline(Duration.ofNanos(Math.max(1_000_000, endNanos - System.nanoTime())));
    }
}
