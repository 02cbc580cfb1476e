package io.omnirelay.agent.supervise;

import io.meshkit.probes.Probe;
import io.meshkit.probes.ProbeParams;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;

/** A health check that sends a line feed, and passes unless the host reports that the port is closed. */
final class UdpCheck implements Probe {
    private final CheckTarget target;

    UdpCheck(ProbeParams params) {
        target = CheckTarget.ofAddress(params);
    }

    @Override
    public Outcome run() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(target.addresses().getFirst(), target.port());
            // Silence is a success, so the wait must end before the check times out.
            socket.setSoTimeout((int) Math.max(1, target.timeout().toMillis() / 2));
            // Consul sends an empty datagram, but with one, the JDK's socket does not notice a closed port.
            socket.send(new DatagramPacket(new byte[] {'\n'}, 1));
            socket.receive(new DatagramPacket(new byte[1], 1));
            return Outcome.of(true, "answered");
        } catch (SocketTimeoutException e) {
            return Outcome.of(true, "not refused");
        } catch (PortUnreachableException e) {
            return Outcome.of(false, "nothing listens on " + target.host() + " port " + target.port());
        }
    }
}
