package io.meshkit.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds loopback ports that are free for both TCP and UDP, for the nodes that tests start. Thread-safe.
 *
 * <p>A port that was handed out still looks free until its node has started, and again while the node is down. This
 * class therefore remembers such ports and reuses one only when the rest of its range is used up, and JVMs that run at
 * the same time need different ranges. Choose a range below the ephemeral ports, which begin at 32,768 on Linux.
 */
public final class FreePorts {
    /** The number of ports in a range: a search covers {@code [rangeStart, rangeStart + RANGE)}. */
    public static final int RANGE = 2_000;

    /** Searches begin at this offset, so that two builds on one machine rarely choose the same ports. */
    private static final int START_OFFSET = ThreadLocalRandom.current().nextInt(RANGE);

    private static final BitSet RESERVED_PORTS = new BitSet();

    private FreePorts() {}

    /**
     * Reserves distinct ports in the range that begins at {@code rangeStart}.
     *
     * @throws IOException if the range does not have that many free ports
     */
    public static synchronized List<Integer> find(int count, int rangeStart) throws IOException {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            ports.add(reserve(1, rangeStart, ports));
        }
        return List.copyOf(ports);
    }

    /**
     * Reserves consecutive ports in the range that begins at {@code rangeStart}. {@code quorum up --base-port} needs 10
     * for each node, and 100 for each region.
     *
     * @return the first port of the block
     * @throws IOException if the range has no free block of that size
     */
    public static synchronized int reserveBlock(int size, int rangeStart) throws IOException {
        return reserve(size, rangeStart, List.of());
    }

    /**
     * Reserves a block of ports. If the range is used up, it first releases all of its ports except the retained ones.
     */
    private static int reserve(int size, int rangeStart, List<Integer> retainedPorts) throws IOException {
        OptionalInt blockStart = search(size, rangeStart);
        if (blockStart.isEmpty()) {
            RESERVED_PORTS.clear(rangeStart, rangeStart + RANGE);
            retainedPorts.forEach(RESERVED_PORTS::set);
            blockStart = search(size, rangeStart);
        }
        int first = blockStart.orElseThrow(() -> new IOException(
                "there are not enough free ports from " + rangeStart + " to " + (rangeStart + RANGE - 1)));
        RESERVED_PORTS.set(first, first + size);
        return first;
    }

    private static OptionalInt search(int size, int rangeStart) {
        return IntStream.range(0, RANGE)
                .map(step -> rangeStart + (START_OFFSET + step) % RANGE)
                .filter(first -> first + size <= rangeStart + RANGE)
                .filter(first -> RESERVED_PORTS.get(first, first + size).isEmpty())
                .filter(first -> IntStream.range(first, first + size).allMatch(FreePorts::isFree))
                .findFirst();
    }

    /**
     * A process that another thread is starting keeps this JVM's closed sockets open for a moment. The TCP socket
     * therefore does not listen, so that the caller can bind the port even then.
     */
    private static boolean isFree(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        try (Socket tcp = new Socket();
                DatagramSocket udp = new DatagramSocket(address)) {
            tcp.setReuseAddress(true);
            tcp.bind(address);
            return tcp.isBound() && udp.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
