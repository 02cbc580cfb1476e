package io.omnirelay.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.AdmissionCapacity;
import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.GetLeaseSummaryResponse;
import io.meshkit.v1.GetQuorumStatusResponse;
import io.meshkit.v1.QuorumMember;
import io.meshkit.v1.RecordCapacity;
import io.omnirelay.cli.Cli;
import io.omnirelay.cli.FakeRegistry;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopCommandTest {
    @TempDir
    Path directory;

    @Test
    void withoutATerminal_theQuorumIsShownOnce() throws Exception {
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            registry.on(
                    "GetQuorumStatus",
                    q -> GetQuorumStatusResponse.newBuilder()
                            .setNode("node-1")
                            .setRole("leader")
                            .setLeader("node-1")
                            .setReady(true)
                            .setRevision(42)
                            .setCommittedIndex(9)
                            .setAppliedIndex(7)
                            .addMembers(QuorumMember.newBuilder().setNode("node-1"))
                            .build());
            registry.on(
                    "GetCapacity",
                    q -> GetCapacityResponse.newBuilder()
                            .addRecords(
                                    RecordCapacity.newBuilder().setKind("peer").setRecords(3))
                            .setAdmission(AdmissionCapacity.newBuilder().setCalls(5))
                            .setWatches(6)
                            .setDataBytes(3 << 20)
                            .build());
            registry.on(
                    "GetLeaseSummary",
                    q -> GetLeaseSummaryResponse.newBuilder()
                            .setAlive(11)
                            .setHeld(4)
                            .setGuardEngaged(true)
                            .build());
            Cli.Result shown = new Cli(directory)
                    .with("OMNIRELAY_CONTEXT", registry.context().toString())
                    .run("top");

            assertThat(shown.exitCode()).isZero();
            assertThat(shown.out())
                    .contains("serving, node-1 is the leader, revision 42\n")
                    .contains("records: 3 peers\n")
                    .contains("leases: 11 alive, 0 suspect, 4 HELD BY THE MASS-EXPIRY GUARD")
                    .containsPattern("node-1 +ready +leader +2 +5 +6 +3.0 MiB");
        }
    }

    @Test
    void quorumThatDoesNotServe_isSaidToBeSo() throws Exception {
        try (FakeRegistry registry = new FakeRegistry(directory)) {
            Cli.Result shown = new Cli(directory)
                    .with("OMNIRELAY_CONTEXT", registry.context().toString())
                    .run("top");
            assertThat(shown.exitCode()).isEqualTo(9);
            assertThat(shown.out()).startsWith("NOT SERVING, no leader");
        }
    }
}
