package io.meshkit.process;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures the round-trip time inside a {@link Sandbox}, so that reports can show that its conditions took effect. */
public final class RoundTripProbe {
    private static final int SAMPLES = 11;
    private static final int ATTEMPTS_MAX = 50;
    private static final int TIMEOUT_MARGIN_MS = 200;

    private RoundTripProbe() {}

    /** Returns the median time in which a UDP packet travels to a loopback address and back. */
    public static double medianMs(Conditions conditions) throws IOException {
        int timeoutMs = (int) conditions.roundTrip().toMillis() + TIMEOUT_MARGIN_MS;
        List<Long> nanos = new ArrayList<>();
        for (int attempt = 0; attempt < ATTEMPTS_MAX && nanos.size() < SAMPLES; attempt++) {
            try {
                nanos.add(measureNanos(timeoutMs));
            } catch (SocketTimeoutException e) {
                // The conditions may include packet loss.
            }
        }
        if (nanos.isEmpty()) {
            throw new IOException("The emulated network delivered none of " + ATTEMPTS_MAX + " test packets.");
        }
        Collections.sort(nanos);
        return nanos.get(nanos.size() / 2) / 1e6;
    }

    private static long measureNanos(int timeoutMs) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(timeoutMs);
            DatagramPacket packet = new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress());
            long startNanos = System.nanoTime();
            for (int direction = 0; direction < 2; direction++) {
                socket.send(packet);
                socket.receive(packet);
            }
            return System.nanoTime() - startNanos;
        }
    }
}
