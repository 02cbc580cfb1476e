package io.meshkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs programs in real sandboxes. Times have only lower bounds, which hold on a busy machine too. */
@Tag("nightly")
@Timeout(120)
class ConditionsIT {
    private static final Conditions SLOW = Conditions.parse("100ms", "100ms", "0", "0");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir
    Path directory;

    @BeforeEach
    void requirePrerequisites() throws IOException {
        String check = "test -c /dev/net/tun && command -v gcc && unshare --net ip link";
        assumeTrue(
                ExternalPrograms.tryRun(List.of("sh", "-c", check), "").succeeded(), "needs Linux, root, gcc and ip");
    }

    @Test
    void run_delaysTcpUdpAndSyncs() throws Exception {
        assertThat(run(SLOW, java(CheckDelays.class))).isZero();
    }

    @Test
    void run_dropsSinglePackets() throws Exception {
        assertThat(run(Conditions.parse("0", "0", "20%", "0"), java(CheckLoss.class)))
                .isZero();
    }

    @Test
    void run_limitsTheBandwidth() throws Exception {
        assertThat(run(Conditions.parse("0", "0", "0", "1Mbit"), java(CheckBandwidth.class)))
                .isZero();
    }

    @Test
    void run_returnsTheExitCodeOfTheCommand() throws Exception {
        assertThat(run(Conditions.parse("0", "1ms", "0", "0"), List.of("sh", "-c", "exit 3")))
                .isEqualTo(3);
    }

    @Test
    void run_helperDies_failsAndLeavesNoProcess() throws IOException {
        String file = Files.createFile(directory.resolve("followed")).toString();
        List<String> killParent = List.of("sh", "-c", "tail -f \"$0\" & kill -KILL $PPID; wait", file);

        assertThatIOException().isThrownBy(() -> run(SLOW, killParent)).withMessageContaining("exit code 137");
        assertThat(ProcessHandle.allProcesses())
                .noneMatch(process -> process.info().commandLine().orElse("").contains(file));
    }

    private static int run(Conditions conditions, List<String> command) throws IOException, InterruptedException {
        try (Sandbox sandbox = Sandbox.open(conditions)) {
            return sandbox.run(command);
        }
    }

    private List<String> java(Class<?> program) {
        return Jvm.command(List.of(), Jvm.CLASS_PATH, program.getName(), List.of(directory.toString()));
    }

    static final class CheckDelays {
        public static void main(String[] args) throws Exception {
            assertThat(NetworkInterface.networkInterfaces()
                            .filter(device -> device.inetAddresses().findAny().isPresent()))
                    .extracting(NetworkInterface::getName)
                    .containsOnly("lo", Conditions.DEVICE);
            assertThat(RoundTripProbe.medianMs(SLOW)).isGreaterThanOrEqualTo(SLOW.roundTripMs());
            try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
                    Socket client = new Socket()) {
                assertTakes(SLOW.roundTrip(), () -> client.connect(server.getLocalSocketAddress()));
            }
            try (FileChannel file =
                    FileChannel.open(Path.of(args[0], "data"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (boolean withMetadata : List.of(true, false)) {
                    assertTakes(SLOW.sync(), () -> file.force(withMetadata));
                }
            }
        }

        private static void assertTakes(Duration atLeast, Cleanup.Action action) throws Exception {
            long startNanos = System.nanoTime();
            action.run();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(atLeast);
        }
    }

    static final class CheckBandwidth {
        public static void main(String[] args) throws IOException {
            try (DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
                socket.setSoTimeout(60_000);
                DatagramPacket packet = new DatagramPacket(new byte[1_250], 1_250, socket.getLocalSocketAddress());
                long startNanos = System.nanoTime();
                for (int i = 0; i < 8; i++) {
                    socket.send(packet);
                }
                for (int i = 0; i < 8; i++) {
                    socket.receive(packet);
                }
                // This is a lower bound, which a busy machine cannot break.
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(80));
            }
        }
    }

    static final class CheckLoss {
        /** Few enough for the socket's receive buffer. */
        private static final int PACKETS = 150;

        private static final int SILENCE_MS = 1_000;

        public static void main(String[] args) throws IOException {
            int received = 0;
            try (DatagramSocket socket = new DatagramSocket(0, LOOPBACK)) {
                socket.setSoTimeout(SILENCE_MS);
                DatagramPacket packet = new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress());
                for (int i = 0; i < PACKETS; i++) {
                    socket.send(packet);
                }
                while (true) {
                    socket.receive(packet);
                    received++;
                }
            } catch (SocketTimeoutException e) {
                // The mean is 120, and the bounds are five standard deviations from it.
                assertThat(received).isBetween(95, 145);
            }
        }
    }
}
