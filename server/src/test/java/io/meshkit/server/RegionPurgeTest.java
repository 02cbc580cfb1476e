package io.meshkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.meshkit.client.CallSettings;
import io.meshkit.testing.Await;
import io.meshkit.v1.ConfigReleasePlan;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ListAuditRequest;
import io.meshkit.v1.ListPurgedContentRequest;
import io.meshkit.v1.PurgeConfigRequest;
import io.meshkit.v1.PurgedContentHash;
import io.meshkit.v1.RegistryCounters;
import io.meshkit.v1.ReleaseConfigRequest;
import io.meshkit.v1.RestoreBegin;
import io.meshkit.v1.RestoreFinish;
import io.meshkit.v1.RestorePart;
import io.meshkit.v1.RestoreRequest;
import io.meshkit.v1.SnapshotServiceGrpc;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Releases and purges reach a follower region. */
class RegionPurgeTest extends TwoRegions {
    private static ConfigText text(String content) {
        return ConfigText.newBuilder().setContent(content).build();
    }

    private static String audit(MemoryRegion region) {
        return region.client
                .audit()
                .list(ListAuditRequest.getDefaultInstance())
                .toList()
                .toString();
    }

    @Test
    void follower_hasTheCandidate_andRemovesItAfterAPurge() {
        eu.client.config().put("app", text("clean"));
        eu.client
                .config()
                .release(ReleaseConfigRequest.newBuilder()
                        .setName("app")
                        .setText(text("hunter2"))
                        .setPlan(ConfigReleasePlan.newBuilder().addPercentages(5))
                        .build());
        Await.until(() -> audit(us).contains("hunter2"));
        assertThat(us.client.config().get("app")).isEqualTo(eu.client.config().get("app"));
        eu.client.config().abort("app");
        Await.until(() -> audit(us).contains("AbortConfigRelease"));

        eu.client
                .config()
                .purge(PurgeConfigRequest.newBuilder()
                        .setOptions(WHY)
                        .setName("app")
                        .setAll(true)
                        .build());

        Await.until(() -> !audit(eu).contains("hunter2") && !audit(us).contains("hunter2"));
        assertThat(audit(us)).contains("clean", "purged_by");
    }

    @Test
    void follower_copiesTheHashesOfContentThatItHasNeverHad() {
        PurgedContentHash hash = PurgedContentHash.newBuilder()
                .setName("app")
                .setSalt(ByteString.copyFrom(new byte[32]))
                .setSha256(ByteString.copyFrom(new byte[32]))
                .setRevision(1)
                .build();
        RestoreRequest.Builder step = RestoreRequest.newBuilder().setRestoreId("r");
        RestoreBegin.Builder begin =
                RestoreBegin.newBuilder().setReplace(true).setCounters(RegistryCounters.getDefaultInstance());

        for (RestoreRequest request : List.of(
                step.setBegin(begin).build(),
                step.setPart(RestorePart.newBuilder().setNumber(1).addPurgedContent(hash))
                        .build(),
                step.setFinish(RestoreFinish.newBuilder().setParts(1)).build())) {
            var unused = eu.client.call(SnapshotServiceGrpc.getRestoreMethod(), request, CallSettings.DEFAULT);
        }

        Await.until(() -> us.client
                .call(
                        SnapshotServiceGrpc.getListPurgedContentMethod(),
                        ListPurgedContentRequest.getDefaultInstance(),
                        CallSettings.DEFAULT)
                .getHashesList()
                .contains(hash));
    }
}
