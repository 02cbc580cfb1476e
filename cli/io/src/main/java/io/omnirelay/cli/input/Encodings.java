package io.omnirelay.cli.input;

import io.omnirelay.transport.internal.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * Detects whether a file is in UTF-8, UTF-16 or UTF-32. Other encodings are not guessed, as a wrong guess garbles text.
 */
public final class Encodings {
    /** The number of leading bytes that {@link #detect} examines. */
    static final int HEAD_BYTES = 4;

    private Encodings() {}

    /**
     * Detects the encoding from the byte order mark, or else from the zero bytes that pad ASCII characters in UTF-16
     * and UTF-32. The default is UTF-8.
     */
    public static Charset detect(byte[] firstBytes) {
        // The first four bytes as a big-endian int, or -1, which matches none of the patterns below.
        int head = firstBytes.length < HEAD_BYTES
                ? -1
                : ByteBuffer.wrap(firstBytes).getInt();
        if (head == 0xFFFE0000 || head == 0xFEFF) {
            return StandardCharsets.UTF_32;
        }
        // UTF-16 if the file starts with a UTF-16 byte order mark, otherwise UTF-8.
        Charset bomCharset = TextFiles.charset(firstBytes);
        if (head == 0 || !bomCharset.equals(StandardCharsets.UTF_8)) {
            return bomCharset;
        }
        // Without a byte order mark, one ASCII character in UTF-32 is three zero bytes and one byte below 0x80.
        //
        // Two ASCII characters in UTF-16 (second test) alternate such bytes. Each test covers both byte orders.
        if ((head & 0x80FFFFFF) == 0 || (head & 0xFFFFFF80) == 0) {
            return firstBytes[0] == 0 ? StandardCharsets.UTF_32BE : StandardCharsets.UTF_32LE;
        }
        if ((head & 0x80FF80FF) == 0 || (head & 0xFF80FF80) == 0) {
            return firstBytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        }
        return bomCharset;
    }

    /** Returns the line number of the first malformed character. */
    static long malformedLine(InputStream in, Charset charset) throws IOException {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer bytes = ByteBuffer.allocate(1 << 16);
        CharBuffer text = CharBuffer.allocate(bytes.capacity());
        long line = 1;
        boolean hasMore = true;
        while (hasMore) {
            byte[] next = in.readNBytes(bytes.remaining());
            CoderResult result = decoder.decode(bytes.put(next).flip(), text.clear(), false);
            line += text.flip().chars().filter(c -> c == '\n').count();
            bytes.compact();
            hasMore = next.length > 0 && !result.isError();
        }
        return line;
    }
}
