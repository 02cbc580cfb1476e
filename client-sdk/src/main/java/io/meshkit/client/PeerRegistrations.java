package io.meshkit.client;

import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.shards.PeerReference;
import io.meshkit.v1.DeregisterPeerRequest;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.omnirelay.internal.config.HostName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the peer records (registered service instances) that one client maintains for its process. A shard worker must
 * belong to a registered peer, so it uses the application's {@link ServiceRegistration} if there is one. Otherwise this
 * class registers a peer, which the client's workers share until the last one closes. Thread-safe.
 */
final class PeerRegistrations {
    private static final Logger LOG = LoggerFactory.getLogger(ShardOwner.class);
    private static final Duration DEREGISTER_TIMEOUT = Duration.ofSeconds(1);

    private final MeshKitClient client;
    private final Map<String, ServiceRegistration> activeRegistrations = new HashMap<>();
    /** The reference-counted registrations that were created for workers, by peer id. */
    private final Map<String, SharedRegistration> workerRegistrations = new HashMap<>();

    private volatile @Nullable String generatedId;

    private static final class SharedRegistration {
        private final ServiceRegistration registration;
        private int referenceCount;

        SharedRegistration(ServiceRegistration registration) {
            this.registration = registration;
        }
    }

    PeerRegistrations(MeshKitClient client) {
        this.client = client;
    }

    synchronized void add(ServiceRegistration registration) {
        activeRegistrations.put(registration.peerId(), registration);
    }

    synchronized void remove(ServiceRegistration registration) {
        activeRegistrations.remove(registration.peerId(), registration);
    }

    /** Returns a reference to the worker's peer, and registers that peer if the application has not. */
    synchronized PeerReference acquire(String namespace, ShardOwnerOptions options) {
        String id = options.worker().getNodeId().isEmpty()
                ? defaultId()
                : options.worker().getNodeId();
        if (!activeRegistrations.containsKey(id)) {
            Peer.Builder peer = options.peer().toBuilder().setId(id);
            peer.getMetaBuilder().putLabels(ShardOwnerOptions.NAMESPACE_LABEL, namespace);
            workerRegistrations.put(
                    id, new SharedRegistration(ServiceRegistration.start(client, peer.build(), options.leaseTtl())));
        }
        SharedRegistration sharedRegistration = workerRegistrations.get(id);
        if (sharedRegistration != null) {
            sharedRegistration.referenceCount++;
        }
        return new Reference(id, sharedRegistration);
    }

    private synchronized @Nullable ServiceRegistration find(String peerId) {
        return activeRegistrations.get(peerId);
    }

    /** Looks up the registration on each use, because the application may later register the same peer itself. */
    private final class Reference implements PeerReference {
        private final String id;
        private @Nullable SharedRegistration sharedRegistration;

        Reference(String id, @Nullable SharedRegistration sharedRegistration) {
            this.id = id;
            this.sharedRegistration = sharedRegistration;
        }

        @Override
        public String peerId() {
            return id;
        }

        @Override
        public void onceRegistered(Runnable task) {
            ServiceRegistration registration = find(id);
            if (registration == null) {
                task.run();
            } else {
                registration.onceRegistered(task);
            }
        }

        @Override
        public boolean isReplaced() {
            ServiceRegistration registration = find(id);
            return registration != null && registration.state() == ServiceRegistration.State.REPLACED;
        }

        @Override
        public boolean isRefused() {
            ServiceRegistration registration = find(id);
            return registration != null && registration.state() == ServiceRegistration.State.REFUSED;
        }

        @Override
        public void close() {
            SharedRegistration unusedRegistration = null;
            synchronized (PeerRegistrations.this) {
                if (sharedRegistration != null && --sharedRegistration.referenceCount == 0) {
                    unusedRegistration = sharedRegistration;
                    workerRegistrations.remove(id, sharedRegistration);
                }
                sharedRegistration = null;
            }
            if (unusedRegistration != null) {
                unusedRegistration.registration.close();
                if (id.equals(generatedId)) {
                    deregister(id);
                }
            }
        }
    }

    /** Deletes the record of a generated peer id, which will never be used again. */
    private void deregister(String peerId) {
        try {
            client.call(
                    PeerServiceGrpc.getDeregisterPeerMethod(),
                    DeregisterPeerRequest.newBuilder().setId(peerId).build(),
                    client.settings().withDeadline(DEREGISTER_TIMEOUT));
        } catch (RegistryException | IllegalStateException e) {
            LOG.debug("failed to deregister peer {}; its record stays with status left", peerId, e);
        }
    }

    /** Returns the id of the only registered peer if there is exactly one, and otherwise a generated id. */
    private String defaultId() {
        if (activeRegistrations.size() == 1) {
            return activeRegistrations.keySet().iterator().next();
        }
        if (generatedId == null) {
            generatedId = HostName.get() + "-" + UUID.randomUUID().toString().substring(0, 8);
        }
        return generatedId;
    }
}
