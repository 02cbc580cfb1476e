package io.meshkit.server.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP load balancer for one port, whose connections can fall silent and whose responses can be slow. */
final class TcpRelay implements AutoCloseable {
    private static final int CHUNK_BYTES = 4_096;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Set<Socket> silent = ConcurrentHashMap.newKeySet();
    private final AtomicLong responseBytes = new AtomicLong();
    private volatile long bytesPerSecond;

    TcpRelay(int serverPort) throws IOException {
        Thread.startVirtualThread(() -> accept(serverPort));
    }

    int port() {
        return listener.getLocalPort();
    }

    int connections() {
        return sockets.size() / 2;
    }

    long responseBytes() {
        return responseBytes.get();
    }

    /** The existing connections stay open, but carry nothing more. */
    void silence() {
        silent.addAll(sockets);
    }

    /** Limits both directions of each connection. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    private void accept(int serverPort) {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                sockets.addAll(List.of(client, server));
                Thread.startVirtualThread(() -> copy(client, server, new AtomicLong()));
                Thread.startVirtualThread(() -> copy(server, client, responseBytes));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void copy(Socket from, Socket to, AtomicLong counter) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try {
            for (int size = from.getInputStream().read(chunk);
                    size >= 0;
                    size = from.getInputStream().read(chunk)) {
                long rate = bytesPerSecond;
                if (rate > 0) {
                    Thread.sleep(Duration.ofSeconds(size).dividedBy(rate));
                }
                if (!silent.contains(from)) {
                    counter.addAndGet(size);
                    to.getOutputStream().write(chunk, 0, size);
                }
            }
            if (!silent.contains(from)) {
                to.close();
            }
        } catch (IOException | InterruptedException closed) {
            // One end has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
