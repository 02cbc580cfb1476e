package io.omnirelay.transport.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Reads text files that users edit: UTF-8, or UTF-16 with a byte order mark. Windows shells write UTF-16, and Windows
 * editors put a byte order mark before UTF-8. Other encodings are not guessed, because a wrong guess garbles text.
 */
public final class TextFiles {
    private TextFiles() {}

    /** Returns a reader that skips the byte order mark, and throws a CharacterCodingException for malformed text. */
    public static Reader reader(InputStream bytes) {
        return new UnicodeReader(bytes);
    }

    /** Returns the encoding in which {@link #reader} would read the stream, and closes the stream. */
    public static Charset charset(InputStream bytes) throws IOException {
        try (UnicodeReader reader = new UnicodeReader(bytes)) {
            // The reader chooses the encoding when it is first read.
            int unused = reader.read(new char[0]);
            return Charset.forName(reader.getEncoding());
        }
    }

    /** Returns the text of the file, without a byte order mark. */
    public static String read(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            StringWriter text = new StringWriter();
            reader(bytes).transferTo(text);
            return text.toString();
        } catch (CharacterCodingException e) {
            throw new IOException("the file is not in UTF-8; save it with that encoding", e);
        }
    }

    /** Reads a PEM file without rejecting invalid characters, because only its ASCII blocks matter. */
    public static String readPem(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return withoutByteOrderMark(new String(bytes, charset(new ByteArrayInputStream(bytes))));
    }

    public static String withoutByteOrderMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
