package io.omnirelay.transport.client.http3;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands between one client and a server. Closed, it looks to the client like a server that was killed. */
final class UdpRelay implements AutoCloseable {
    private final DatagramSocket socket;
    private final SocketAddress server;
    private final AtomicInteger fromClient = new AtomicInteger();
    private volatile boolean swallows;

    UdpRelay(int serverPort) throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        this.socket = new DatagramSocket(0, loopback);
        this.server = new InetSocketAddress(loopback, serverPort);
        Thread thread = new Thread(this::relay, "udp-relay");
        thread.setDaemon(true);
        thread.start();
    }

    int port() {
        return socket.getLocalPort();
    }

    /** Packets so far, also swallowed ones. */
    int fromClient() {
        return fromClient.get();
    }

    void swallow(boolean value) {
        swallows = value;
    }

    private void relay() {
        SocketAddress client = null;
        byte[] buffer = new byte[65_536];
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                socket.receive(packet);
                boolean answer = packet.getSocketAddress().equals(server);
                if (!answer) {
                    client = packet.getSocketAddress();
                    fromClient.incrementAndGet();
                }
                if (!swallows) {
                    packet.setSocketAddress(answer ? client : server);
                    socket.send(packet);
                }
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
