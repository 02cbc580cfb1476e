package io.omnirelay.cli.doctor;

import io.omnirelay.transport.internal.connections.UdpSockets;
import java.util.Map;

/** Evaluates a machine's memory, swap, open-file limit, socket buffers and clock synchronization for {@code omnirelay doctor}. */
public final class MachineChecks {
    private static final String MACHINE = "this machine";
    private static final long AVAILABLE_BYTES_MIN = 256L << 20;
    private static final long SWAPPED_BYTES_MAX = 64L << 20;
    /** The memory that a node needs in addition to its heap and its RocksDB block cache. */
    private static final long JVM_OVERHEAD_BYTES = 536L << 20;

    private MachineChecks() {}

    /**
     * Checks the machine's memory.
     *
     * @param availableBytes the bytes that programs can use without swapping
     * @param peakDemand the most bytes that this machine's nodes may use
     */
    public static Finding checkMemory(long totalBytes, long availableBytes, long peakDemand) {
        String observation =
                Quantity.formatBytes(availableBytes) + " of " + Quantity.formatBytes(totalBytes) + " available";
        if (peakDemand > totalBytes) {
            return DoctorCheck.MEMORY
                    .warning(
                            MACHINE,
                            observation + "; the nodes on this machine may use up to "
                                    + Quantity.formatBytes(peakDemand),
                            "Add memory, or give the nodes smaller heaps")
                    .withCommand("OMNIRELAY_SERVER_JAVA_OPTS=-Xmx512m");
        }
        return availableBytes >= AVAILABLE_BYTES_MIN
                ? DoctorCheck.MEMORY.ok(MACHINE, observation)
                : DoctorCheck.MEMORY.warning(MACHINE, "only " + observation, "Stop other programs, or add memory.");
    }

    /** Returns the most memory, in bytes, that a node with this heap size and these settings may use. */
    public static long peakMemoryBytes(long heap, Map<String, String> settings) {
        return heap
                + EffectiveSettings.numberOrDefault(settings, "storage.block-cache-bytes", 64L << 20)
                + JVM_OVERHEAD_BYTES;
    }

    public static Finding checkSwap(String node, long swappedBytes) {
        String observation = Quantity.formatBytes(swappedBytes) + " swapped out";
        return swappedBytes <= SWAPPED_BYTES_MAX
                ? DoctorCheck.SWAP.ok(node, observation)
                : DoctorCheck.SWAP
                        .warning(node, observation, "Add memory, and reduce swapping")
                        .withCommand("sysctl vm.swappiness=1");
    }

    /** Checks that the node's open-file limit covers its connections and storage files. */
    public static Finding checkOpenFiles(String node, long limit, Map<String, String> settings) {
        long peakDemand = EffectiveSettings.numberOrDefault(settings, "limits.connections-max", 10_000)
                + EffectiveSettings.numberOrDefault(settings, "storage.open-files-max", 512);
        String observation = limit + " open files allowed";
        return limit >= peakDemand
                ? DoctorCheck.OPEN_FILES.ok(node, observation)
                : DoctorCheck.OPEN_FILES
                        .warning(
                                node,
                                observation + ", and up to " + peakDemand + " needed",
                                "Lower limits.connections-max, or raise the limit in the node's systemd unit")
                        .withCommand("LimitNOFILE=65536");
    }

    /** Checks the kernel's limits on the receive and the send buffer of a socket. */
    public static Finding checkSocketBuffers(long receiveBytesMax, long sendBytesMax) {
        long bytes = Math.min(receiveBytesMax, sendBytesMax);
        String observation = "the kernel limits socket buffers to " + Quantity.formatBytes(bytes);
        return bytes >= UdpSockets.HTTP3_BUFFER_BYTES
                ? DoctorCheck.SOCKET_BUFFERS.ok(MACHINE, observation)
                : DoctorCheck.SOCKET_BUFFERS
                        .warning(
                                MACHINE,
                                observation + ", and HTTP/3 requests "
                                        + Quantity.formatBytes(UdpSockets.HTTP3_BUFFER_BYTES),
                                "Raise the limits, also in /etc/sysctl.d, and restart the nodes")
                        .withCommand("sysctl net.core.rmem_max="
                                + Math.max(receiveBytesMax, UdpSockets.HTTP3_BUFFER_BYTES)
                                + " net.core.wmem_max=" + Math.max(sendBytesMax, UdpSockets.HTTP3_BUFFER_BYTES));
    }

    /**
     * Checks time synchronization.
     *
     * @param ntpStatus "yes" or "no" from timedatectl; anything else means unknown
     */
    public static Finding checkClockSync(String ntpStatus) {
        return switch (ntpStatus) {
            case "yes" -> DoctorCheck.CLOCK_SYNC.ok(MACHINE, "the clock is set by a time service");
            case "no" ->
                DoctorCheck.CLOCK_SYNC
                        .warning(MACHINE, "the clock is not synchronized by NTP", "Enable time synchronization")
                        .withCommand("timedatectl set-ntp true");
            default ->
                DoctorCheck.CLOCK_SYNC.unknown(
                        MACHINE, "timedatectl does not report whether the clock is synchronized");
        };
    }
}
