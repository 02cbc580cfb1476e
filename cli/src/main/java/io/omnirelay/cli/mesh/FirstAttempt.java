package io.omnirelay.cli.mesh;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuditServiceGrpc;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.ReadOptions;
import io.meshkit.v1.RecordChange;
import io.omnirelay.cli.common.Session;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the change that an earlier attempt of a command has made. A command that derives its request from a record must
 * start from the same version when it is repeated, because the registry replays only an identical request.
 */
public final class FirstAttempt {
    /** The registry keeps the outcome of a request id for this long by default. */
    private static final Duration OUTCOME_RETENTION = Duration.ofHours(1);

    private FirstAttempt() {}

    /** Returns nothing if the user has given no request id, or may not read the record's history. */
    public static Optional<RecordChange> find(Session session, MutationFlags flags, String kind, String name) {
        if (flags.requestId.isEmpty()) {
            return Optional.empty();
        }
        try {
            ListAuditRequest request = ListAuditRequest.newBuilder()
                    .setRead(ReadOptions.newBuilder().setVisibleOnly(true))
                    .setPage(PageRequest.newBuilder().setSize(1))
                    .setKind(kind)
                    .setName(name)
                    .setRequestId(flags.requestId)
                    .setActor(session.client().quorum().whoAmI().getPrincipal())
                    .setSince(session.clock().fromNow(OUTCOME_RETENTION.negated()))
                    .setDescending(true)
                    .build();
            return session.call(AuditServiceGrpc.getListAuditMethod(), request).getEntriesList().stream()
                    .flatMap(entry -> entry.getChangesList().stream())
                    .filter(change ->
                            change.getKind().equals(kind) && change.getName().equals(name))
                    .findFirst();
        } catch (RegistryException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
