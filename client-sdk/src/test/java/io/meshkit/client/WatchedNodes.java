package io.meshkit.client;

import io.meshkit.v1.WatchOptions;
import io.meshkit.v1.WatchPeersRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that can be watched and made to fail, and clients for them. */
abstract class WatchedNodes {
    static final WatchPeersRequest PEERS = WatchPeersRequest.getDefaultInstance();
    static final RetryPolicy QUICK =
            new RetryPolicy(Duration.ofMillis(1), Duration.ofMillis(10), Duration.ofSeconds(30));
    static final Duration SOON = Duration.ofSeconds(60);

    TestTls tls;
    final List<AutoCloseable> opened = new ArrayList<>();
    final FakeFeed feed = new FakeFeed();
    final WatchLog log = new WatchLog();
    final AtomicInteger tokens = new AtomicInteger();

    @BeforeEach
    void makeCertificates(@TempDir Path directory) {
        tls = TestTls.create(directory);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    FakeNode node(String id) {
        FakeNode node = new FakeNode(id, tls);
        feed.serve(node);
        opened.add(node);
        return node;
    }

    MeshKitClient client(FakeNode... nodes) {
        MeshKitClient client = MeshKitClient.builder()
                .endpoints(Arrays.stream(nodes).map(FakeNode::endpoint).toList())
                .ca(tls.ca())
                .retryPolicy(QUICK)
                .bearerToken(() -> "token-" + tokens.incrementAndGet())
                .build();
        opened.add(0, client);
        return client;
    }

    static WatchPeersRequest from(WatchOptions.Builder options) {
        return WatchPeersRequest.newBuilder().setWatch(options).build();
    }
}
