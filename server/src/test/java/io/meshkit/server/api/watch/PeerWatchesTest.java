package io.meshkit.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.meshkit.v1.WatchPeersRequest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerWatchesTest {
    private final PeerWatches watches = new PeerWatches();

    private Runnable watch(String role) {
        return watches.add(WatchPeersRequest.newBuilder().setRole(role).build(), "reader");
    }

    @Test
    void snapshot_isWhole_whileWatchesOpenAndEnd() {
        Runnable steady = watch("steady");
        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 200_000; i++) {
                watch("brief").run();
            }
        });

        do {
            assertThat(watches.snapshot().count(new PeerWatches.Selection("reader", "steady", "")))
                    .isOne();
        } while (!changes.isDone());
        changes.join();
        steady.run();
        assertThat(watches.snapshot()).isEmpty();
    }
}
