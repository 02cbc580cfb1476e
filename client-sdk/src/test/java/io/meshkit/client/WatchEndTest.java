package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Closing ends the threads and streams of a watch, whatever it is doing. */
@Timeout(120)
@Isolated("It waits until the JVM has no watch thread.")
class WatchEndTest extends WatchedNodes {
    @Test
    void close_endsTheThreadAndTheStream() throws Exception {
        Watch watch = client(node("node-1")).watch(PEERS, log);
        log.await("SYNCED@0");
        watch.close();
        watch.close();
        assertThat(watch.awaitClosed(SOON)).isTrue();
        assertThat(log.awaitFailure()).isNull();
        assertThat(log.closings()).isEqualTo(1);
        feed.awaitStreams(0);
        awaitNoWatchThread();
    }

    @Test
    void close_whileNoNodeAnswers_endsTheThread() throws Exception {
        FakeNode node = node("node-1");
        MeshKitClient client = client(node);
        node.stop();
        Watch watch = client.watch(PEERS, log);
        watch.close();
        assertThat(watch.awaitClosed(SOON)).isTrue();
        assertThat(log.closings()).isEqualTo(1);
        node.start();
    }

    @Test
    void close_ofTheClient_closesItsWatches() throws Exception {
        MeshKitClient client = client(node("node-1"));
        List<Watch> watches = List.of(client.watch(PEERS, log), client.watch(PEERS, new WatchLog()));
        log.await("SYNCED@0");
        client.close();
        for (Watch watch : watches) {
            assertThat(watch.awaitClosed(SOON)).isTrue();
        }
        awaitNoWatchThread();
        assertThatThrownBy(() -> client.watch(PEERS, log)).isInstanceOf(IllegalStateException.class);
    }

    private static void awaitNoWatchThread() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("meshkit-watch-")) {
                thread.join();
            }
        }
    }
}
