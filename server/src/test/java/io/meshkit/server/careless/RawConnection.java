package io.meshkit.server.careless;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** An HTTP/2 connection that can do what client libraries prevent, such as sending half a message or never reading. */
final class RawConnection implements AutoCloseable {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_OR_ACK = 1;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int CANCEL = 8;
    private static final int FRAME_BYTES_MAX = 16_384;
    private static final int DEFAULT_WINDOW = 65_535;

    private final SSLSocket socket;

    /** How long it waits for the node to accept more. A node may hold back a client that does not read for ever. */
    private final long patienceMs;

    /** What the node lets it send, by stream; stream 0 is the connection. Streams that have ended are removed. */
    private final Map<Integer, Long> windows = new HashMap<>(Map.of(0, (long) DEFAULT_WINDOW));

    private final Set<Integer> unanswered = new HashSet<>();
    private int initialWindow = DEFAULT_WINDOW;
    private int lastStream = -1;
    private boolean gone;

    /** @param reads false: the node may send headers, but not a single byte of a response */
    RawConnection(SSLContext tls, int port, boolean reads) throws IOException {
        socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port);
        patienceMs = reads ? 60_000 : 2_000;
        socket.setTcpNoDelay(true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        int window = reads ? 1 << 30 : 0;
        write(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putShort(INITIAL_WINDOW_SIZE)
                        .putInt(window)
                        .array());
        write(
                WINDOW_UPDATE,
                0,
                0,
                ByteBuffer.allocate(4)
                        .putInt(Integer.MAX_VALUE - DEFAULT_WINDOW)
                        .array());
        Thread.ofPlatform().daemon().start(this::receive);
    }

    /** @return the stream's id */
    int open(Map<String, String> headers, boolean end) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        headers.forEach((name, value) -> {
            block.write(0);
            writeLiteral(block, name);
            writeLiteral(block, value);
        });
        synchronized (this) {
            lastStream += 2;
            windows.put(lastStream, (long) initialWindow);
            unanswered.add(lastStream);
        }
        write(HEADERS, END_HEADERS | (end ? END_OR_ACK : 0), lastStream, block.toByteArray());
        return lastStream;
    }

    private static void writeLiteral(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        block.write(Math.min(bytes.length, 127));
        if (bytes.length >= 127) {
            int rest = bytes.length - 127;
            for (; rest >= 128; rest >>= 7) {
                block.write(rest & 127 | 128);
            }
            block.write(rest);
        }
        block.writeBytes(bytes);
    }

    /** @return false if the node has stopped accepting data without ending the stream, which is then reset */
    boolean send(int stream, byte[] bytes, int length, boolean end) throws InterruptedException {
        int sent = 0;
        do {
            int count;
            synchronized (this) {
                if (!await(patienceMs, () -> !windows.containsKey(stream) || window(stream) > 0)) {
                    break;
                }
                if (gone || !windows.containsKey(stream)) {
                    return true;
                }
                count = (int) Math.min(window(stream), Math.min(FRAME_BYTES_MAX, length - sent));
                windows.merge(0, (long) -count, Long::sum);
                windows.merge(stream, (long) -count, Long::sum);
            }
            byte[] part = Arrays.copyOfRange(bytes, sent, sent + count);
            sent += count;
            write(DATA, end && sent == length ? END_OR_ACK : 0, stream, part);
        } while (sent < length);
        if (sent < length) {
            reset(stream);
        }
        return sent == length;
    }

    private long window(int stream) {
        return Math.min(windows.get(0), windows.get(stream));
    }

    void reset(int stream) {
        ended(stream);
        write(RST_STREAM, 0, stream, ByteBuffer.allocate(4).putInt(CANCEL).array());
    }

    /** Whether every stream has received its headers, or has ended, in time. */
    synchronized boolean awaitAnswers(long ms) throws InterruptedException {
        return await(ms, unanswered::isEmpty);
    }

    /** Whether every stream has ended in time. */
    synchronized boolean awaitEnds(long ms) throws InterruptedException {
        return await(ms, () -> windows.size() == 1);
    }

    private synchronized boolean await(long ms, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (!gone && !condition.getAsBoolean()) {
            long left = end - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    private void write(int type, int flags, int stream, byte[] payload) {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload);
        try {
            socket.getOutputStream().write(frame.array());
        } catch (IOException e) {
            // A node may close the connection of a client that misbehaves.
            close();
        }
    }

    private void receive() {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()))) {
            while (true) {
                int lengthAndType = in.readInt();
                int flags = in.readUnsignedByte();
                int stream = in.readInt();
                byte[] payload = new byte[lengthAndType >>> 8];
                in.readFully(payload);
                int type = lengthAndType & 0xFF;
                handle(type, flags, stream, ByteBuffer.wrap(payload));
                if ((type == SETTINGS || type == PING) && (flags & END_OR_ACK) == 0) {
                    write(type, END_OR_ACK, 0, type == PING ? payload : new byte[0]);
                }
            }
        } catch (IOException e) {
            close();
        }
    }

    private synchronized void handle(int type, int flags, int stream, ByteBuffer payload) {
        while (type == SETTINGS && payload.hasRemaining()) {
            short key = payload.getShort();
            int value = payload.getInt();
            if (key == INITIAL_WINDOW_SIZE) {
                windows.replaceAll((id, window) -> id == 0 ? window : window + value - initialWindow);
                initialWindow = value;
            }
        }
        if (type == WINDOW_UPDATE) {
            windows.computeIfPresent(stream, (id, window) -> window + payload.getInt());
        } else if (type == RST_STREAM || (type <= HEADERS && (flags & END_OR_ACK) != 0)) {
            ended(stream);
        } else if (type == HEADERS) {
            unanswered.remove(stream);
        }
        notifyAll();
    }

    private synchronized void ended(int stream) {
        windows.remove(stream);
        unanswered.remove(stream);
    }

    @Override
    public void close() {
        synchronized (this) {
            gone = true;
            notifyAll();
        }
        try {
            socket.close();
        } catch (IOException e) {
            // It is closed either way.
        }
    }
}
