package io.meshkit.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LeaderLoopTest {
    /** A third of it without CPU time, and the leadership is over. */
    private static final Duration TTL = Duration.ofSeconds(6);

    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    static Path directory;

    private static TestTls tls;
    private final BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
    private final AtomicInteger working = new AtomicInteger();
    private LeasingNode node;
    private MeshKitClient client;

    @BeforeAll
    static void makeCertificates() {
        tls = TestTls.create(directory);
    }

    @BeforeEach
    void open() {
        node = new LeasingNode(tls);
        client = MeshKitClient.builder().endpoint(node.endpoint()).ca(tls.ca()).build();
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    /** Works until it is interrupted, one at a time. */
    private void work(LeaderLoop.Term term) throws InterruptedException {
        assertThat(working.incrementAndGet()).isOne();
        try {
            terms.add(term.fencingToken());
            Thread.sleep(SOON.toMillis() * 10);
        } finally {
            assertThat(term.isLeading()).isFalse();
            working.decrementAndGet();
        }
    }

    @Test
    void lostLeadership_interruptsTheWork_whichBeginsAnewWithTheNext() throws Exception {
        try (LeaderLoop loop = LeaderLoop.start(client, "s", "me", TTL, this::work)) {
            long first = terms.take();
            assertThat(loop.isLeading()).isTrue();
            node.endLeases();
            long second = terms.take();
            assertThat(second).isGreaterThan(first);
            loop.close();
            assertThat(loop.awaitClosed(SOON)).isTrue();
            assertThat(node.isAlive(second)).isFalse();
        }
    }

    /** The work is interrupted while its lease is still good: nobody else can lead yet. */
    @Test
    void silentRegistry_endsTheWorkInTime() throws Exception {
        LeaderLoop loop = LeaderLoop.start(client, "s", "me", Duration.ofSeconds(6), term -> {
            node.close();
            try {
                Thread.sleep(SOON.toMillis());
            } finally {
                terms.add(term.fencingToken());
            }
        });
        assertThat(terms.take()).isPositive();
        loop.close();
    }

    @Test
    void workThatReturnsOrThrows_givesOthersTheirTurn_andIsCalledAgain() throws Exception {
        try (LeaderLoop loop = LeaderLoop.start(client, "s", "me", TTL, term -> {
            terms.add(term.fencingToken());
            if (terms.size() == 2) {
                throw new AssertionError("thrown by the test");
            }
        })) {
            long first = terms.take();
            assertThat(terms.take()).isGreaterThan(first);
            assertThat(terms.take()).isGreaterThan(first);
        }
    }
}
