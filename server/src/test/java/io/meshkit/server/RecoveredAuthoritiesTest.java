package io.meshkit.server;

import static io.meshkit.v1.AuthorityKind.AUTHORITY_KIND_MEMBER;
import static io.meshkit.v1.AuthorityKind.AUTHORITY_KIND_RAFT;
import static io.meshkit.v1.AuthorityRecord.State.STATE_ISSUING;
import static io.meshkit.v1.AuthorityRecord.State.STATE_RETIRED;
import static io.meshkit.v1.AuthorityRecord.State.STATE_TRUSTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.meshkit.api.RequestIds;
import io.meshkit.domain.Commands;
import io.meshkit.domain.StateMeta;
import io.meshkit.raft.ratis.OfflineReplica;
import io.meshkit.server.node.RegistryState;
import io.meshkit.storage.rocksdb.RocksDbStore;
import io.meshkit.v1.AuthorityRecord;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.NoteReloadRequest;
import io.meshkit.v1.RecoveryTask;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveredAuthoritiesTest {
    private static final UUID QUORUM = UUID.randomUUID();
    private static final String SHA256 = "ab".repeat(32);

    @Test
    void rotationsOfAnEarlierRelease_areReadFromTheAuditHistory(@TempDir Path scratch) {
        try (OfflineReplica replica =
                OfflineReplica.empty(QUORUM, RegistryState.replicated(), RocksDbStore::open, scratch)) {
            replica.write(StateMeta.upgradeToNewestLevel(replica.view(), "9.9"));
            for (String step : List.of(
                    "retire the predecessors of CN=MeshKit Raft",
                    "trust CN=MeshKit member",
                    "issue with CN=MeshKit member")) {
                NoteReloadRequest note = NoteReloadRequest.newBuilder()
                        .setOptions(MutationOptions.newBuilder()
                                .setRequestId(RequestIds.next("rotation"))
                                .setReason("CA rotation: " + step + " CA " + QUORUM + " 3, SHA-256 " + SHA256))
                        .build();
                replica.apply(Commands.wrapAsSystem(note, "admin"), System.currentTimeMillis());
            }

            assertThat(RecoveredAuthorities.compute(replica.view(), RecoveryTask.getDefaultInstance()))
                    .extracting(
                            AuthorityRecord::getKind,
                            AuthorityRecord::getGeneration,
                            AuthorityRecord::getState,
                            AuthorityRecord::getSha256)
                    .containsExactly(
                            tuple(AUTHORITY_KIND_MEMBER, 3, STATE_ISSUING, SHA256),
                            tuple(AUTHORITY_KIND_RAFT, 2, STATE_RETIRED, ""),
                            tuple(AUTHORITY_KIND_RAFT, 3, STATE_TRUSTED, SHA256));
        }
    }
}
