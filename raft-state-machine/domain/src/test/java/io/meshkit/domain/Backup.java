package io.meshkit.domain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.domain.access.CredentialHashes;
import io.meshkit.domain.kernel.Journal;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.validation.Check;
import io.meshkit.domain.watch.InitialState;
import io.meshkit.domain.watch.WatchFilter;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.CredentialHash;
import io.meshkit.v1.RecoverBegin;
import io.meshkit.v1.RecoverLoad;
import io.meshkit.v1.RecoverRequest;
import io.meshkit.v1.RecoverResponse;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.RegistryRecord;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.RestoreResponse;
import io.meshkit.v1.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/** What a backup holds of a registry, and the commands that bring it back, as the command line sends them. */
public record Backup(
        String clusterId,
        RegistryCounters counters,
        List<RegistryRecord> records,
        List<CredentialHash> hashes,
        List<AuditEntry> entries) {

    public static Backup of(Registry registry, String clusterId) {
        List<RegistryRecord> records = new ArrayList<>();
        WatchFilter all = WatchFilter.of(WatchRequest.getDefaultInstance(), new Check());
        InitialState.Piece piece = new InitialState.Piece(List.of(), new byte[0], true);
        while (piece.hasMore()) {
            piece = InitialState.read(registry.store, all, piece.lastKey());
            records.addAll(piece.records());
        }
        List<AuditEntry> entries = new ArrayList<>();
        Journal.scan(registry.store, 0, Long.MAX_VALUE, entries::add);
        return new Backup(
                clusterId,
                StateRows.issuedCounters(registry.store).toBuilder()
                        .setTime(Timestamps.fromMillis(registry.nowMs))
                        .build(),
                records,
                CredentialHashes.list(registry.store, "", Integer.MAX_VALUE),
                entries);
    }

    public RestoreBegin.Builder begin() {
        return RestoreBegin.newBuilder()
                .setClusterId(clusterId)
                .setRevision(counters.getRevision())
                .setTime(counters.getTime())
                .setCounters(counters)
                .setReplace(true);
    }

    public static RestoreRequest.Builder step() {
        return RestoreRequest.newBuilder().setRestoreId("restore-1");
    }

    /** Restores it, and returns for how long the restore had to wait. */
    public long restore(Registry target) {
        return restore(target, begin());
    }

    public long restore(Registry target, RestoreBegin.Builder begin) {
        send(target, step().setBegin(begin));
        send(target, step().setPart(RestorePart.newBuilder().setNumber(1).addAllRecords(records)));
        RestoreRequest.Builder finish =
                step().setFinish(RestoreFinish.newBuilder().setParts(1));
        long waitMs = send(target, finish).getWaitMs();
        if (waitMs > 0) {
            target.nowMs += waitMs;
            assertThat(send(target, finish).getWaitMs()).isZero();
        }
        return waitMs;
    }

    public static RestoreResponse send(Registry target, RestoreRequest.Builder step) {
        Registry.Answer answer = target.mutate(Registry.ROOT, step.build());
        assertThat(answer.error()).isNull();
        return (RestoreResponse) answer.response();
    }

    /** An empty registry into which it has been loaded for a recovery. */
    public Registry load(long nowMs) {
        Registry registry = new Registry();
        registry.nowMs = nowMs;
        registry.atNewestLevel();
        for (RecoverLoad.Builder part : List.of(
                RecoverLoad.newBuilder().addAllEntries(entries),
                RecoverLoad.newBuilder().addAllRecords(records).addAllHashes(hashes))) {
            assertThat(recover(registry, RecoverRequest.newBuilder().setLoad(part))
                            .error())
                    .isNull();
        }
        return registry;
    }

    public RecoverBegin.Builder recovery() {
        return RecoverBegin.newBuilder().setCounters(counters);
    }

    /** Takes all steps of a recovery, and returns the answer to the first. */
    public static Registry.Answer recover(Registry registry, RecoverBegin.Builder begin) {
        Registry.Answer begun = recover(registry, RecoverRequest.newBuilder().setBegin(begin));
        ByteString key = ByteString.EMPTY;
        for (boolean more = !begun.isRejected(); more; more = !key.isEmpty()) {
            Message answer = recover(registry, RecoverRequest.newBuilder().setShardsAfter(key))
                    .response();
            key = ((RecoverResponse) answer).getNextKey();
        }
        return begun;
    }

    private static Registry.Answer recover(Registry registry, RecoverRequest.Builder step) {
        return registry.apply(Commands.wrapAsSystem(step.build(), "meshkit:recovery"));
    }
}
