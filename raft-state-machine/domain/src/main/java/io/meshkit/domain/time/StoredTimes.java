package io.meshkit.domain.time;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.meshkit.domain.validation.Times;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Declares how each stored timestamp is corrected when log time, the state machine's clock, is moved back after a
 * leader's clock was ahead, and applies those corrections to a message. A test fails for a stored time that is missing
 * here. A declaration for a message field covers all times inside it.
 *
 * <p>All replicas must compute the same state, even if they run different releases. Once feature level 4 (a
 * cluster-wide protocol version) is released, these declarations must therefore not change, and new ones may be added
 * only for fields that a later level introduces.
 */
final class StoredTimes {
    enum Kind {
        /** An expiry time. If it was set while the clock was ahead, it is shifted to keep its remaining duration. */
        DEADLINE,
        /** The start of a timeout. If it is in the future, it is set to the present. */
        START,
        /** A time that the state machine's core ({@code LogTime} or {@code Dedupe}) corrects itself. */
        KERNEL,
        /** A time that is not corrected. */
        FIXED
    }

    private static final TreeMap<String, Kind> KINDS = new TreeMap<>();

    static {
        declare(
                Kind.DEADLINE,
                "AccessToken.expires_at",
                "Approval.expires_at",
                "Experiment.ends_at",
                "Failover.abort_at",
                "JoinToken.expires_at",
                "LeasePauseRow.until_ms",
                "RestoreRow.settled_at_ms");
        declare(
                Kind.START,
                "Cluster.failed_over_at",
                "Experiment.started_at",
                "PeerLease.granted_at",
                "RebalanceMove.started_at",
                "RebalancePlan.created_at",
                "RebalancePlan.started_at",
                "RebalancePlan.ended_at",
                "RestoreRow.began_at_ms",
                "TokenUseRow.last_used_at_ms");
        declare(
                Kind.KERNEL,
                "DedupeRow.expires_at_ms",
                "OutcomeAccountRow.charges",
                "StateRow.raised_at_ms",
                "StateRow.rewinds",
                "StateRow.step_from_ms",
                "StateRow.step_to_ms",
                "StateRow.time_ms");
        // These are signed into certificates, or are compared with dates that are.
        declare(
                Kind.FIXED,
                "Revocation.expires_at",
                "Revocation.revoked_at",
                "TimeRow.unix_ms",
                "WorkloadCertificate.expires_at",
                "WorkloadCertificate.issued_at",
                "WorkloadCertificate.joined_at",
                "WorkloadCertificate.original_expires_at");
        // A user chose the expiry of a role binding, and other regions rely on the expiry of a revoked token.
        declare(Kind.FIXED, "Binding.expires_at", "SharedCredentials.RevokedToken.expires_at_ms");
        // The rebalancer stops waiting for a time that is counted from the future.
        declare(
                Kind.FIXED,
                "Shard.last_failure",
                "Worker.failure",
                "Worker.recovered_at",
                "WorkerDeparturesRow.departures");
        // The issuers' clocks are compared with the first, and the second only says whether a sign-in was recent.
        declare(Kind.FIXED, "AccessEnd.ended_at", "CallerRow.credential", "CallerRow.seen_at_ms");

        // These are durations.
        declare(Kind.FIXED, "LeaseRow.remaining_ms", "LeaseRow.ttl_ms");
        // These only report when something happened. The leader measures leases by its monotonic clock.
        declare(
                Kind.FIXED,
                "ConfigRelease.ended_at",
                "ConfigReleaseInstance.left_at",
                "ConfigReleaseInstance.received_at",
                "AccessToken.last_used_at",
                "ApprovalVote.at",
                "AuditEntry.changes",
                "AuditEntry.time",
                "DeniedAttempt.first_at",
                "DeniedAttempt.last_at",
                "Failover.ended_at",
                "Failover.started_at",
                "JoinToken.revoked_at",
                "Leadership.expires_at",
                "Leadership.issued_at",
                "LeadershipCandidate.queued_at",
                "Peer.admin_state_since",
                "Peer.down",
                "Peer.health",
                "Peer.lease",
                "RecordMeta.updated_at",
                "Shard.holder",
                "ShardHistory.changed_at",
                "WorkloadCertificate.revoked_at");
    }

    private StoredTimes() {}

    private static void declare(Kind kind, String... fields) {
        for (String field : fields) {
            KINDS.put("meshkit.v1." + field, kind);
        }
    }

    /** Returns the full names of the declared fields. */
    static List<String> declared() {
        return List.copyOf(KINDS.keySet());
    }

    static @Nullable Kind kindOf(FieldDescriptor field) {
        return KINDS.get(field.getFullName());
    }

    /** Returns true if {@link #corrected} can change such a message. */
    static boolean hasCorrectableTimes(Descriptor message) {
        return message.getFields().stream()
                .anyMatch(field -> kindOf(field) == Kind.DEADLINE
                        || kindOf(field) == Kind.START
                        || (mayHoldTimes(field) && hasCorrectableTimes(field.getMessageType())));
    }

    /** Returns true if the field holds messages whose own fields have to be declared. */
    static boolean mayHoldTimes(FieldDescriptor field) {
        return kindOf(field) == null
                && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && !field.getMessageType().getFullName().startsWith("google.");
    }

    /**
     * Returns the message with its times corrected.
     *
     * @param aheadMs how far the clock was ahead when the message was written
     */
    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    static <M extends Message> M corrected(M message, long nowMs, long aheadMs) {
        Message.Builder builder = message.toBuilder();
        message.getAllFields().forEach((field, value) -> {
            builder.setField(
                    field,
                    value instanceof List<?> values
                            ? values.stream()
                                    .map(element -> corrected(field, element, nowMs, aheadMs))
                                    .toList()
                            : corrected(field, value, nowMs, aheadMs));
        });
        return (M) builder.build();
    }

    private static Object corrected(FieldDescriptor field, Object value, long nowMs, long aheadMs) {
        Kind kind = kindOf(field);
        if (kind != Kind.DEADLINE && kind != Kind.START) {
            return mayHoldTimes(field) ? corrected((Message) value, nowMs, aheadMs) : value;
        }
        long timeMs = value instanceof Timestamp time ? Times.unixMs(time) : (Long) value;
        long correctedMs = kind == Kind.DEADLINE ? Math.max(0, timeMs - aheadMs) : Math.min(timeMs, nowMs);
        if (correctedMs == timeMs) {
            return value;
        }
        return value instanceof Timestamp ? Times.timestamp(correctedMs) : Long.valueOf(correctedMs);
    }
}
