package io.omnirelay.cli.output;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import org.jspecify.annotations.Nullable;

/**
 * An output stream that records its first write failure, which a {@link java.io.PrintStream} on top of it would hide.
 */
public final class FailureRecordingStream extends FilterOutputStream {
    private volatile @Nullable IOException failure;

    public FailureRecordingStream(OutputStream out) {
        super(out);
    }

    /** Returns the first write failure, or null. */
    public @Nullable IOException failure() {
        return failure;
    }

    /** Returns why output was lost, or null if none was or the reader merely closed the pipe. */
    public @Nullable String lossReason() {
        IOException firstFailure = failure;
        String reason = firstFailure == null ? null : String.valueOf(firstFailure.getMessage());
        return reason == null || reason.equals(brokenPipeText()) ? null : reason;
    }

    /** Breaks a pipe to learn the error's text, because the system translates it and Java does not report its number. */
    private static @Nullable String brokenPipeText() {
        try {
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                sink.write(ByteBuffer.allocate(1));
            }
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            if (failure == null) {
                failure = e;
            }
            throw e;
        }
    }
}
