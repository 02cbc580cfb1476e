package io.meshkit.server.leader.leases;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.LeaseRow;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseTableTest {
    @Test
    void removedLeases_leaveTheQueueBeforeTheyAreDue() {
        LeaseTable table = new LeaseTable();
        for (long id = 1; id <= 100; id++) {
            LeaseRow row = LeaseRow.newBuilder().setId(id).build();
            table.add(row, KeepAliveHistory.granted(row, 0), 0, 1);
        }
        LongStream.range(1, 100).forEach(table::remove);

        assertThat(table.queueSize()).isEqualTo(1);
        assertThat(table.pollScheduled(0)).extracting(HeldLease::id).containsExactly(100L);
    }
}
