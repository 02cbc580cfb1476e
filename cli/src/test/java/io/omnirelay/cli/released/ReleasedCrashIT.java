package io.omnirelay.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.client.MeshKitClient;
import io.meshkit.domain.StateMeta;
import io.meshkit.domain.kernel.FeatureLevel;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.storage.OrderedStore;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ListShardsRequest;
import io.meshkit.v1.Shard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Today's build opens what a release has left after SIGKILL, and has every write that the release acknowledged. Those writes
 * are only in the Raft log, and are replayed by the rules of their feature level. {@code src/test/released/record-crash} makes
 * the recordings.
 */
@Timeout(600)
class ReleasedCrashIT {
    private static final String QUORUM = "crashed-quorum.tar.gz";
    private static final String LARGE_ENTRY = "crashed-large-entry.tar.gz";

    @TempDir
    Path scratch;

    @TempDir
    Path copy;

    static List<Release> releases() {
        return Release.toOpen();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void threeNodesKilledDuringWrites_haveEveryAcknowledgedWrite(Release release) throws Exception {
        release.unpack(QUORUM, copy);
        List<String> acknowledged = Files.readAllLines(copy.resolve("acknowledged"));
        for (String node : List.of("node-1", "node-2", "node-3")) {
            try (OrderedStore store = ReleasedQuorum.openStore(copy, node)) {
                assertThat(StateMeta.revision(store))
                        .as("the store of %s lacks acknowledged writes", node)
                        .isLessThan(acknowledged.size());
            }
        }

        try (ReleasedQuorum quorum = ReleasedQuorum.unpack(release, QUORUM, scratch)) {
            quorum.up();

            try (MeshKitClient client = MeshKitClient.open(quorum.context())) {
                assertThat(client.shards().list(ListShardsRequest.getDefaultInstance()))
                        .allMatch(shard -> shard.getMeta().getVersion() == 1, "was written once")
                        .extracting(Shard::getShardId)
                        .containsAll(acknowledged);
            }
            assertGoesOn(quorum);
        }
    }

    @Test
    void nodeKilledInsideALargeEntry_appliesEachCommandOnce() throws Exception {
        Release release = Release.of("43a9bc59");
        release.unpack(LARGE_ENTRY, copy);
        List<String> acknowledged = Files.readAllLines(copy.resolve("acknowledged"));
        try (OrderedStore store = ReleasedQuorum.openStore(copy, "node-1")) {
            assertThat(StateRows.hasPartialEntry(store))
                    .as("the store has a part of an entry; if not, record it again")
                    .isTrue();
        }

        try (ReleasedQuorum quorum = ReleasedQuorum.unpack(release, LARGE_ENTRY, scratch)) {
            quorum.up();

            try (MeshKitClient client = MeshKitClient.open(quorum.context())) {
                ConfigDocument config = client.config().get("large");
                assertThat(config.getDocument().getFieldsMap().keySet()).containsAll(acknowledged);
                // Each patch has added one key.
                assertThat(config.getMeta().getVersion())
                        .isEqualTo(config.getDocument().getFieldsCount());
            }
            assertGoesOn(quorum);
        }
    }

    private static void assertGoesOn(ReleasedQuorum quorum) {
        // Only the operator may end the possibility of a rollback.
        assertThat(quorum.ok("quorum", "status")).contains("\nfeature level " + FeatureLevel.OLDEST_SERVED + ":");
        quorum.ok("mesh", "shards", "create", "after-the-crash", "--count", "1");
        quorum.ok("quorum", "hash");
        quorum.ok("mesh", "audit", "verify");
    }
}
