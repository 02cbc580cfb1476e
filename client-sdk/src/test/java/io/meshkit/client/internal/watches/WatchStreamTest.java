package io.meshkit.client.internal.watches;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.WatchPeersRequest;
import io.meshkit.v1.WatchShardsRequest;
import io.omnirelay.transport.Heartbeat;
import org.junit.jupiter.api.Test;

class WatchStreamTest {
    @Test
    void onlyTheWatchOfAnOwner_hasAHeartbeat() {
        WatchShardsRequest all =
                WatchShardsRequest.newBuilder().setNamespace("orders").build();
        WatchShardsRequest own = all.toBuilder().setOwnerNodeId("worker-1").build();

        assertThat(WatchStream.options(own).getOption(Heartbeat.INTERVAL)).isPositive();
        assertThat(WatchStream.options(all).getOption(Heartbeat.INTERVAL)).isNull();
        assertThat(WatchStream.options(WatchPeersRequest.getDefaultInstance()).getOption(Heartbeat.INTERVAL))
                .isNull();
    }
}
