package io.meshkit.client;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerMutationResponse;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The calls with which a {@link ServiceRegistration} reads and writes its peer's record. They block. Thread-safe. */
record RegistrationCalls(MeshKitClient client, String peerId, Duration ttl) {
    /** The number of attempts to replace a record that is changed concurrently. */
    private static final int REPLACE_ATTEMPTS_MAX = 5;

    private static final MutationOptions STARTED =
            MutationOptions.newBuilder().setReason("service started").build();

    /** Registers the peer without replacing a record. */
    PeerMutationResponse register(Peer description) {
        return client.peers().register(description, ttl, STARTED);
    }

    /** Registers the peer, replacing any existing record with its id but keeping that record's labels. */
    PeerMutationResponse registerOrReplace(Peer description) {
        for (int attempt = 1; ; attempt++) {
            try {
                return register(description);
            } catch (RegistryException e) {
                if (e.code() != ErrorCode.ALREADY_EXISTS) {
                    throw e;
                }
            }
            try {
                return replace(client.peers().get(peerId), description);
            } catch (RegistryException e) {
                boolean changedMeanwhile = e.code() == ErrorCode.REVISION_MISMATCH || e.code() == ErrorCode.NOT_FOUND;
                if (!changedMeanwhile || attempt == REPLACE_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Replaces the record, unless it has changed since it was read. */
    PeerMutationResponse replace(Peer existing, Peer description) {
        MutationOptions options = STARTED.toBuilder()
                .setIfMatch("\"" + existing.getMeta().getModRevision() + "\"")
                .build();
        return client.peers().register(RecordRepair.withLabelsOf(existing.getMeta(), description), ttl, options);
    }

    /** Returns the peer's record, or null if there is none. */
    @Nullable
    Peer findPeer() {
        try {
            return client.peers().get(peerId);
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
