package io.omnirelay.transport.client.http3;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;

/** Stands between one client and a server. Closed, it looks to the client like a server that was killed. */
final class UdpRelay implements AutoCloseable {
    private static final int TYPE_MASK = 0xf0;
    private static final int TYPE_INITIAL = 0xc0;

    private final DatagramSocket socket;
    private final SocketAddress server;
    private volatile boolean swallows;
    private volatile boolean cutsHandshake;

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

    void swallow(boolean value) {
        swallows = value;
    }

    /** Lets the client finish its handshake, but the server gets nothing from then on and so never confirms it. */
    void cutHandshake() {
        cutsHandshake = true;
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
                }
                boolean cut = cutsHandshake && !answer && !isOnlyInitial(packet);
                if (!swallows && !cut) {
                    packet.setSocketAddress(answer ? client : server);
                    socket.send(packet);
                }
            }
        } catch (IOException e) {
            // Closed.
        }
    }

    /** Whether the datagram holds an Initial packet and no packet after it (RFC 9000, section 17.2.2). */
    private static boolean isOnlyInitial(DatagramPacket datagram) {
        ByteBuffer bytes = ByteBuffer.wrap(datagram.getData(), 0, datagram.getLength());
        if ((bytes.get() & TYPE_MASK) != TYPE_INITIAL) {
            return false;
        }
        skip(bytes, Integer.BYTES); // The version.
        skip(bytes, bytes.get()); // The two connection ids.
        skip(bytes, bytes.get());
        skip(bytes, length(bytes)); // The token.
        skip(bytes, length(bytes));
        return !bytes.hasRemaining() || bytes.get() == 0;
    }

    private static int length(ByteBuffer bytes) {
        int first = Byte.toUnsignedInt(bytes.get());
        int length = first & 0x3f;
        for (int more = (1 << (first >> 6)) - 1; more > 0; more--) {
            length = (length << 8) | Byte.toUnsignedInt(bytes.get());
        }
        return length;
    }

    private static void skip(ByteBuffer bytes, int count) {
        bytes.position(bytes.position() + count);
    }

    @Override
    public void close() {
        socket.close();
    }
}
