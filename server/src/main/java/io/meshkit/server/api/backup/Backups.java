package io.meshkit.server.api.backup;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.Queries;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.audit.KeptRevisions;
import io.meshkit.domain.query.QueryResult;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Check;
import io.meshkit.server.api.Reads;
import io.meshkit.server.runtime.calls.Deadline;
import io.meshkit.server.runtime.calls.DownloadSink;
import io.meshkit.server.runtime.calls.Principal;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.security.access.Revalidation;
import io.meshkit.server.security.admission.Permit;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupStart;
import io.meshkit.v1.GetStateHashRequest;
import io.meshkit.v1.GetStateHashResponse;
import io.meshkit.v1.ListAuthoritiesRequest;
import io.meshkit.v1.ListAuthoritiesResponse;
import io.meshkit.v1.ReadInfo;
import io.meshkit.v1.SaveBackupRequest;
import io.omnirelay.internal.backup.BackupHeaders;
import io.omnirelay.internal.backup.KnownAuthorities;
import java.io.IOException;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * Handles SaveBackup: checks the request, fixes the revision of the backup, and starts a {@link BackupStream}.
 *
 * @param timeoutMs how long the header, and then each page, may take to read
 */
public record Backups(Reads reads, String clusterId, InstantSource clock, LongSupplier timeoutMs) {
    /** The header of a backup, and the audit entries that the node had when it was made. */
    record Plan(BackupHeader header, KeptRevisions kept) {}

    public void addTo(RpcHandlers rpcs) {
        rpcs.onDownload(SaveBackupRequest.class, (request, sink) -> save(request, sink, rpcs));
    }

    private void save(SaveBackupRequest request, DownloadSink sink, RpcHandlers rpcs) throws IOException {
        check(request);
        if (!request.getWithoutTokens()) {
            requireHashes();
        }
        // This also limits the number of backups that a node makes at once.
        Permit.current().chargeMemory(BackupStream.HEAP_BYTES);
        ListAuthoritiesResponse authorities = (ListAuthoritiesResponse) rpcs.handle(
                ListAuthoritiesRequest.getDefaultInstance(),
                Principal.current(),
                Deadline.ofCall(timeoutMs.getAsLong()));
        Plan plan;
        try {
            plan = reads.readMetered(
                    request.getRead(),
                    Deadline.ofCall(timeoutMs.getAsLong()),
                    (view, info) -> plan(request, authorities, view, info));
        } finally {
            Permit.releaseReadTurn();
        }
        BackupStream.send(reads, timeoutMs, request, plan, sink);
    }

    private Plan plan(SaveBackupRequest request, ListAuthoritiesResponse authorities, StoreView view, ReadInfo info) {
        KeptRevisions kept = StateMeta.keptRevisions(view);
        long beforeOldest = kept.count() == 0 ? info.getRevision() : kept.revisionAt(0) - 1;
        if (request.getStart().hasAfterRevision() && request.getStart().getAfterRevision() < beforeOldest) {
            throw BackupStream.compacted(request.getStart().getAfterRevision() + 1);
        }
        var hash = (QueryResult.Answered) Queries.execute(view, GetStateHashRequest.getDefaultInstance());
        GetStateHashResponse state = ((GetStateHashResponse) hash.response())
                .toBuilder().setReadInfo(info).build();
        return new Plan(
                BackupHeaders.of(request, state, beforeOldest, clock.millis())
                        .setClusterId(clusterId)
                        .addAllAuthorities(KnownAuthorities.collect(authorities))
                        .build(),
                kept);
    }

    /** Throws unless the caller may read the hashes of tokens and of purged content. */
    static void requireHashes() {
        try {
            Revalidation.current().requireAlso(RpcRule.READ_HASHES);
        } catch (RegistryException e) {
            throw e.code() != ErrorCode.FORBIDDEN
                    ? e
                    : new RegistryException(e.detail().toBuilder()
                            .setHint("A backup includes the hashes of tokens. Use a credential with mesh.admin, or set"
                                    + " withoutTokens.")
                            .build());
        }
    }

    private static void check(SaveBackupRequest request) {
        BackupStart start = request.getStart();
        String copyHint = "Copy it from the header of the last backup.";
        new Check()
                .that(
                        request.getBytesPerSecond() >= 0,
                        "bytesPerSecond",
                        "the rate must not be negative",
                        "Specify 0 for no limit.")
                .that(
                        !request.getIncremental() || start.hasAfterRevision(),
                        "start.afterRevision",
                        "an incremental backup needs the revision of the last backup",
                        copyHint)
                .that(
                        start.getAfterRevision() >= 0,
                        "start.afterRevision",
                        "the revision must not be negative",
                        copyHint)
                .optionalId("start.historyId", start.getHistoryId())
                .that(
                        start.getHash().isEmpty() || start.getHash().size() == StateMeta.HASH_BYTES,
                        "start.hash",
                        "this is not a hash of the audit history",
                        copyHint)
                .error()
                .ifPresent(error -> {
                    throw new RegistryException(error);
                });
    }
}
