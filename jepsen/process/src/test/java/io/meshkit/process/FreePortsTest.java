package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The ranges lie below those of the other modules' tests, which may run at the same time. The class runs alone, because a
 * process that another test starts holds this JVM's closed sockets for a moment.
 */
@Isolated
class FreePortsTest {
    private static final int NEVER_USED_UP = 3_000;
    private static final int USED_UP = 5_000;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @Test
    void concurrentCallers_neverGetTheSamePort() throws Exception {
        Callable<List<Integer>> caller = () -> {
            List<Integer> ports = new ArrayList<>(FreePorts.find(20, NEVER_USED_UP));
            int first = FreePorts.reserveBlock(30, NEVER_USED_UP);
            IntStream.range(first, first + 30).forEach(ports::add);
            return ports;
        };
        List<Integer> all = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (Future<List<Integer>> ports : threads.invokeAll(Collections.nCopies(16, caller))) {
                all.addAll(ports.get());
            }
        }
        assertThat(all)
                .hasSize(16 * 50)
                .doesNotHaveDuplicates()
                .allMatch(port -> port >= NEVER_USED_UP && port < NEVER_USED_UP + FreePorts.RANGE);
    }

    @Test
    void usedUpRange_isHandedOutAgain_exceptForPortsInUse() throws Exception {
        List<Integer> ports = FreePorts.find(3, USED_UP);
        try (ServerSocket tcp = new ServerSocket(ports.get(0), 1, LOOPBACK);
                DatagramSocket udp = new DatagramSocket(ports.get(1), LOOPBACK)) {
            List<Integer> later = new ArrayList<>();
            for (int call = 0; call < 5; call++) {
                List<Integer> found = FreePorts.find(FreePorts.RANGE / 2, USED_UP);
                assertThat(found).doesNotHaveDuplicates();
                later.addAll(found);
            }
            assertThat(later).contains(ports.get(2)).doesNotContain(tcp.getLocalPort(), udp.getLocalPort());
        }
    }

    @Test
    void port_canBeBoundAtOnce_whileOtherThreadsStartProcesses() throws Exception {
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> processes = thread.submit(() -> {
                for (int i = 0; i < 300; i++) {
                    new ProcessBuilder("true").start().waitFor();
                }
                return null;
            });
            while (!processes.isDone()) {
                int port = FreePorts.reserveBlock(1, USED_UP);
                try (ServerSocket listener = new ServerSocket(port, 1, LOOPBACK)) {
                    assertThat(listener.getLocalPort()).isEqualTo(port);
                }
            }
            processes.get();
        }
    }

    @Test
    void tooFewFreePorts_isAnError() throws Exception {
        try (ServerSocket _ = new ServerSocket(FreePorts.reserveBlock(1, USED_UP), 1, LOOPBACK)) {
            assertThatIOException()
                    .isThrownBy(() -> FreePorts.reserveBlock(FreePorts.RANGE, USED_UP))
                    .withMessage("there are not enough free ports from 5000 to 6999");
            assertThatIOException().isThrownBy(() -> FreePorts.find(FreePorts.RANGE, USED_UP));
        }
    }
}
