package io.omnirelay.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.GetCapacityResponse;
import io.meshkit.v1.RecordCapacity;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapacityChecksTest {
    private static List<String> warnings(String kind, long records, long max) {
        GetCapacityResponse capacity = GetCapacityResponse.newBuilder()
                .addRecords(RecordCapacity.newBuilder()
                        .setKind(kind)
                        .setRecords(records)
                        .setRecordsMax(max))
                .build();
        return CapacityChecks.check(capacity).stream()
                .filter(Finding::isWarning)
                .map(Finding::toLine)
                .toList();
    }

    @Test
    void nineTenthsOfALimit_isAWarning_whichNamesTheSettingIfThereIsOne() {
        assertThat(warnings("peer", 899, 1_000)).isEmpty();
        assertThat(warnings("peer", 900, 1_000))
                .singleElement()
                .asString()
                .contains("900 of at most 1000 peer records", "limits.peers-max");
        assertThat(warnings("shard", 1_000, 1_000)).singleElement().asString().doesNotContain("limits.peers-max");
    }

    @Test
    void kindWithASingleRecord_isNotReportedAsFull() {
        assertThat(warnings("replication", 1, 1)).isEmpty();
    }

    @Test
    void removalOfLeftPeers_isOnlySuggested() {
        assertThat(CapacityChecks.check(GetCapacityResponse.newBuilder()
                        .setLeftPeersAwaitOptIn(true)
                        .build()))
                .noneMatch(Finding::isWarning)
                .extracting(Finding::check)
                .containsExactly(DoctorCheck.CAPACITY, DoctorCheck.LEFT_PEERS);
    }
}
