package io.meshkit.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.internal.supervision.Loop;
import io.meshkit.client.internal.supervision.Problems;
import io.meshkit.client.internal.supervision.Supervision;
import io.meshkit.v1.GetPeerRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.Peer;
import io.meshkit.v1.PeerServiceGrpc;
import io.meshkit.v1.ReadLevel;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RecordMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the description of a {@link ServiceRegistration} if another client changes its peer record. Labels and
 * annotations that others have added are kept, as are cordons and drains. One instance serves one lease.
 *
 * <p>It polls instead of watching, because a credential that may register a peer may not always watch it. The reads are
 * local, so that they put no load on the leader. A stale read does no harm, because the write is conditional.
 */
final class RecordRepair implements Loop.Task {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRegistration.class);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(15);

    /** The fields that the description does not determine, or only in part. */
    private static final Set<String> UNCOMPARED_FIELDS = Set.of(
            "meta",
            "status",
            "admin_state",
            "health",
            "lease",
            "hands_over",
            "quarantined",
            "down",
            "drain",
            "admin_state_since");

    private final MeshKitClient client;
    private final Peer description;
    private final long leaseId;
    private final Duration interval;
    private final Consumer<String> onRepaired;
    private final Consumer<RegistryException> onFailed;

    /** The revision of the last record that could not be repaired, so that it causes only one warning. */
    private long failedRevision;

    RecordRepair(
            MeshKitClient client,
            Peer description,
            long leaseId,
            Duration ttl,
            Consumer<String> onRepaired,
            Consumer<RegistryException> onFailed) {
        this.client = client;
        this.description = description;
        this.leaseId = leaseId;
        this.interval = ttl.compareTo(INTERVAL_MAX) < 0 ? ttl : INTERVAL_MAX;
        this.onRepaired = onRepaired;
        this.onFailed = onFailed;
    }

    /** Checks the record at intervals until the supervision is closed. */
    void start(Supervision supervision) {
        new Loop(supervision, this).wakeWithin(interval);
    }

    @Override
    public Duration step() {
        try {
            GetPeerRequest request = GetPeerRequest.newBuilder()
                    .setId(description.getId())
                    .setRead(ReadOptions.newBuilder().setLevel(ReadLevel.READ_LEVEL_LOCAL))
                    .build();
            Peer current =
                    client.call(PeerServiceGrpc.getGetPeerMethod(), request).getPeer();
            if (current.getLease().getId() == leaseId) {
                repairIfChanged(current);
            }
        } catch (RuntimeException e) {
            LOG.debug("failed to check the record of peer {}", description.getId(), e);
            if (Problems.of(e).code() == ErrorCode.FORBIDDEN) {
                // Each further attempt would add a denied call to the audit history.
                return Loop.UNTIL_WOKEN;
            }
        }
        return interval;
    }

    private void repairIfChanged(Peer current) {
        Peer.Builder repaired = withLabelsOf(current.getMeta(), description).toBuilder();
        if (current.hasHealth()) {
            repaired.setHealth(current.getHealth());
        }
        List<String> fields = changedFields(current, repaired.build());
        if (fields.isEmpty()) {
            return;
        }
        long revision = current.getMeta().getModRevision();
        String change = String.join(", ", fields) + " (last written by "
                + current.getMeta().getUpdatedBy() + ")";
        try {
            // The request has no TTL, so the peer keeps its lease.
            var unused = client.peers()
                    .register(
                            repaired.build(),
                            MutationOptions.newBuilder()
                                    .setReason("registration repaired")
                                    .setIfMatch("\"" + revision + "\"")
                                    .build());
        } catch (RuntimeException e) {
            if (Problems.of(e).code() != ErrorCode.REVISION_MISMATCH && revision != failedRevision) {
                failedRevision = revision;
                LOG.warn("failed to repair the record of peer {}, which differs in {}", current.getId(), change, e);
                onFailed.accept(Problems.of(e));
            }
            return;
        }
        LOG.warn("repaired the record of peer {}, which differed in {}", current.getId(), change);
        onRepaired.accept(change);
    }

    private static List<String> changedFields(Peer current, Peer repaired) {
        List<String> fields = new ArrayList<>();
        for (FieldDescriptor field : Peer.getDescriptor().getFields()) {
            if (!UNCOMPARED_FIELDS.contains(field.getName())
                    && !current.getField(field).equals(repaired.getField(field))) {
                fields.add(field.getJsonName());
            }
        }
        if (!current.getMeta().getLabelsMap().equals(repaired.getMeta().getLabelsMap())) {
            fields.add("labels");
        }
        if (!current.getMeta().getAnnotationsMap().equals(repaired.getMeta().getAnnotationsMap())) {
            fields.add("annotations");
        }
        return fields;
    }

    /** Returns the description with the existing labels and annotations that it does not set itself. */
    static Peer withLabelsOf(RecordMeta existing, Peer description) {
        RecordMeta meta = description.getMeta();
        return description.toBuilder()
                .setMeta(RecordMeta.newBuilder()
                        .putAllLabels(existing.getLabelsMap())
                        .putAllLabels(meta.getLabelsMap())
                        .putAllAnnotations(existing.getAnnotationsMap())
                        .putAllAnnotations(meta.getAnnotationsMap()))
                .build();
    }
}
