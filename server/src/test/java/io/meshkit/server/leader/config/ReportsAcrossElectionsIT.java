package io.meshkit.server.leader.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.server.process.QuorumFiles;
import io.meshkit.server.process.TestQuorum;
import io.meshkit.v1.ConfigReport;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.ConfigText;
import io.meshkit.v1.ConfigVersionId;
import io.meshkit.v1.GetConfigStatusRequest;
import io.meshkit.v1.PutConfigRequest;
import io.meshkit.v1.ReportConfigRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class ReportsAcrossElectionsIT {
    @Test
    void eachTerm_startsWithoutReports_andReportsWriteNothingToTheLog(@TempDir Path directory) throws Exception {
        try (TestQuorum quorum = TestQuorum.inJvm(directory, 3, Map.of())) {
            quorum.makeLeader("node-1");
            var config =
                    TestQuorum.as(QuorumFiles.ADMIN_TOKEN, ConfigServiceGrpc.newBlockingStub(quorum.channel("node-3")));
            long revision = config.putConfig(PutConfigRequest.newBuilder()
                            .setName("shop")
                            .setText(ConfigText.newBuilder().setContent("a"))
                            .build())
                    .getResult()
                    .getRevision();
            var status = GetConfigStatusRequest.newBuilder().setName("shop").build();
            long logEnd = quorum.statusOf("node-1").getLogEndIndex();
            for (int i = 0; i < 3_000; i++) {
                config.reportConfig(report("shop-" + i, revision));
            }
            assertThat(config.getConfigStatus(status).getApplied()).isEqualTo(3_000);
            // The leader's own upkeep may write a few entries meanwhile.
            assertThat(quorum.statusOf("node-1").getLogEndIndex()).isLessThan(logEnd + 30);

            quorum.makeLeader("node-2");
            config.reportConfig(report("shop-0", revision));
            assertThat(config.getConfigStatus(status).getApplied()).isEqualTo(1);

            quorum.makeLeader("node-1");
            assertThat(config.getConfigStatus(status).getApplied()).isZero();
        }
    }

    private static ReportConfigRequest report(String instance, long revision) {
        return ReportConfigRequest.newBuilder()
                .addReports(ConfigReport.newBuilder()
                        .setName("shop")
                        .setInstance(instance)
                        .setApplied(ConfigVersionId.newBuilder().setRevision(revision)))
                .build();
    }
}
