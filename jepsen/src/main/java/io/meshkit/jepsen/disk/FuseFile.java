package io.meshkit.jepsen.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * A minimal FUSE server for a single file, mounted over a regular file. Fault tests use it as the image of a loop
 * device, so that this process sees every write and sync of the simulated disk and can delay or drop them.
 */
final class FuseFile {
    /** Provides the file's content. All methods are called on one thread. */
    interface Content {
        long size();

        /** Opens the file, and returns a handle that is passed to later calls. */
        long open() throws IOException;

        void read(long handle, long offset, ByteBuffer into) throws IOException;

        void write(long handle, long offset, ByteBuffer from) throws IOException;

        void sync(long handle) throws IOException;
    }

    private static final int WRITE_BYTES_MAX = 128 << 10;
    private static final int REQUEST_HEADER_BYTES = 40;
    private static final int REPLY_HEADER_BYTES = 16;
    private static final int ROOT_MODE = 0100600;

    // Opcodes and protocol constants from linux/fuse.h.
    private static final int FORGET = 2;
    private static final int GETATTR = 3;
    private static final int SETATTR = 4;
    private static final int OPEN = 14;
    private static final int READ = 15;
    private static final int WRITE = 16;
    private static final int RELEASE = 18;
    private static final int FSYNC = 20;
    private static final int FLUSH = 25;
    private static final int INIT = 26;
    private static final int INTERRUPT = 36;
    private static final int BATCH_FORGET = 42;
    private static final int VERSION = 7;
    private static final int MINOR_VERSION = 31;
    private static final int BIG_WRITES = 1 << 5;

    private static final int EIO = 5;
    private static final int ENODEV = 19;
    private static final int ENOSYS = 38;

    private final Content content;
    private final int fuseDescriptor;
    private final MemorySegment request;
    private final MemorySegment reply;

    private FuseFile(Content content, int fuseDescriptor) {
        this.content = content;
        this.fuseDescriptor = fuseDescriptor;
        this.request = Arena.ofAuto().allocate(WRITE_BYTES_MAX + 4096);
        this.reply = Arena.ofAuto().allocate(WRITE_BYTES_MAX + 4096);
    }

    /** Mounts the content over an existing file, and serves it on a daemon thread until this process exits. */
    static void serve(Content content, Path mountPoint) throws IOException {
        int fuseDescriptor = DiskSyscalls.open("/dev/fuse", DiskSyscalls.READ_WRITE);
        DiskSyscalls.mount(
                "jepsen",
                mountPoint.toString(),
                "fuse",
                "fd=" + fuseDescriptor + ",rootmode=" + Integer.toOctalString(ROOT_MODE) + ",user_id=0,group_id=0");
        FuseFile file = new FuseFile(content, fuseDescriptor);
        Thread.ofPlatform().name("served-file").daemon().start(file::serve);
    }

    private void serve() {
        try {
            while (true) {
                long length = DiskSyscalls.read(fuseDescriptor, request);
                if (length == -ENODEV) {
                    return; // No longer mounted.
                }
                if (length < 0) {
                    continue; // The request was interrupted.
                }
                ByteBuffer in = request.asSlice(0, length).asByteBuffer().order(ByteOrder.nativeOrder());
                // The offsets are those of struct fuse_in_header, and of fuse_out_header for the reply.
                int opcode = in.getInt(4);
                long requestId = in.getLong(8);
                if (opcode == FORGET || opcode == BATCH_FORGET || opcode == INTERRUPT) {
                    continue; // Expects no reply.
                }
                ByteBuffer out =
                        reply.asByteBuffer().order(ByteOrder.nativeOrder()).position(REPLY_HEADER_BYTES);
                int error = 0;
                try {
                    error = handleRequest(opcode, in.position(REQUEST_HEADER_BYTES), out);
                } catch (IOException e) {
                    error = EIO;
                }
                int size = error == 0 ? out.position() : REPLY_HEADER_BYTES;
                out.putInt(0, size).putInt(4, -error).putLong(8, requestId);
                DiskSyscalls.write(fuseDescriptor, reply.asSlice(0, size));
            }
        } catch (IOException e) {
            throw new IllegalStateException("failed to serve a FUSE request for the simulated disk", e);
        }
    }

    /** Handles one request, and returns 0 or an errno. */
    private int handleRequest(int opcode, ByteBuffer in, ByteBuffer out) throws IOException {
        switch (opcode) {
            case INIT ->
                out.putInt(VERSION)
                        .putInt(MINOR_VERSION)
                        .putInt(WRITE_BYTES_MAX) // Maximum read-ahead.
                        .putInt(BIG_WRITES)
                        .putInt(0) // Defaults for the limits of background requests.
                        .putInt(WRITE_BYTES_MAX)
                        .putInt(1) // Time granularity in nanoseconds.
                        .put(new byte[36]);
            case GETATTR, SETATTR -> writeAttributes(out);
            case OPEN -> out.putLong(content.open()).putLong(0);
            case READ -> {
                long handle = in.getLong();
                long offset = in.getLong();
                int size = (int) Math.max(0, Math.min(in.getInt(), content.size() - offset));
                content.read(handle, offset, out.limit(out.position() + size));
            }
            case WRITE -> {
                long handle = in.getLong();
                long offset = in.getLong();
                int size = in.getInt();
                // The data follows the 40 bytes of struct fuse_write_in.
                content.write(
                        handle, offset, in.position(REQUEST_HEADER_BYTES + 40).limit(REQUEST_HEADER_BYTES + 40 + size));
                out.putInt(size).putInt(0);
            }
            case FSYNC -> content.sync(in.getLong());
            case FLUSH, RELEASE -> {}
            default -> {
                return ENOSYS;
            }
        }
        return 0;
    }

    /** Writes a {@code fuse_attr_out} struct. */
    private void writeAttributes(ByteBuffer out) {
        out.putLong(0).putLong(0); // The validity period: the kernel must not cache these attributes.
        // Inode number, size and number of blocks.
        out.putLong(1).putLong(content.size()).putLong(content.size() / 512);
        out.put(new byte[3 * 8 + 3 * 4]); // The access, modification and change times.
        // Mode, link count, uid, gid, rdev, block size and flags.
        out.putInt(ROOT_MODE)
                .putInt(1)
                .putInt(0)
                .putInt(0)
                .putInt(0)
                .putInt(4096)
                .putInt(0);
    }
}
