package io.meshkit.server.runtime.lifecycle;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/**
 * Sends datagrams to systemd's notification socket. Java supports only stream Unix sockets, so this calls the C
 * library, with Linux's constants. Thread-safe.
 *
 * @param name a path, or a name in the abstract namespace, which begins with @
 */
record NotifySocket(String name) {
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int MSG_NOSIGNAL = 0x4000;

    /** The offset of the name in a {@code sockaddr_un}, after the two-byte address family. */
    private static final int NAME_OFFSET = 2;

    private static final int NAME_BYTES_MAX = 107;

    /**
     * Sends the text as one datagram.
     *
     * @throws IOException if it could not be sent
     */
    void send(String text) throws IOException {
        byte[] path = name.getBytes(StandardCharsets.UTF_8);
        if (path.length > NAME_BYTES_MAX) {
            throw new IOException("the path in NOTIFY_SOCKET is too long: " + name);
        }
        if (name.startsWith("@")) {
            path[0] = 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(NAME_OFFSET + path.length, Short.BYTES);
            address.set(ValueLayout.JAVA_SHORT, 0, (short) AF_UNIX);
            MemorySegment.copy(path, 0, address, ValueLayout.JAVA_BYTE, NAME_OFFSET, path.length);
            MemorySegment message = arena.allocateFrom(ValueLayout.JAVA_BYTE, text.getBytes(StandardCharsets.UTF_8));
            int socket = (int) LibC.SOCKET.invokeExact(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
            if (socket < 0) {
                throw new IOException("failed to open a Unix datagram socket");
            }
            try {
                long sentBytes = (long) LibC.SEND_TO.invokeExact(
                        socket, message, message.byteSize(), MSG_NOSIGNAL, address, (int) address.byteSize());
                if (sentBytes != message.byteSize()) {
                    throw new IOException("nothing is listening at " + name);
                }
            } finally {
                int unused = (int) LibC.CLOSE.invokeExact(socket);
            }
        } catch (Throwable e) {
            throw e instanceof IOException ioException
                    ? ioException
                    : new IOException("the C library cannot be called: " + e, e);
        }
    }

    /** The C functions, loaded lazily on the first send. */
    private static final class LibC {
        private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
        private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
        private static final ValueLayout POINTER = ValueLayout.ADDRESS;

        static final MethodHandle SOCKET = CFunctions.find("socket", INT, INT, INT, INT);
        static final MethodHandle SEND_TO = CFunctions.find("sendto", LONG, INT, POINTER, LONG, INT, POINTER, INT);
        static final MethodHandle CLOSE = CFunctions.find("close", INT, INT);
    }
}
