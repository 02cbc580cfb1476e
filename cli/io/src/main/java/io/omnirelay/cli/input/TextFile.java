package io.omnirelay.cli.input;

import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.TemporaryFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A command's input file, which can be read repeatedly from its beginning. Input from standard input or a pipe is
 * copied to a temporary file, which {@link #close} deletes. UTF-8, UTF-16 and UTF-32 are detected.
 */
public final class TextFile implements AutoCloseable {

    private static final int SMALL_BYTES_MAX = 2 << 20;

    private final String name;
    private final Path path;
    private final @Nullable Path temporaryCopy;

    private TextFile(String name, Path path, @Nullable Path temporaryCopy) {
        this.name = name;
        this.path = path;
        this.temporaryCopy = temporaryCopy;
    }

    /**
     * @param name the file name, or "-" for standard input
     * @throws RegistryException INVALID_REQUEST if it cannot be read
     */
    public static TextFile open(String name, InputStream standardInput) {
        try {
            if (name.equals("-")) {
                return copyToTemporaryFile(name, standardInput);
            }
            Path path = Path.of(name);
            if (Files.isRegularFile(path)) {
                try (InputStream readabilityCheck = Files.newInputStream(path)) {
                    return new TextFile(name, path, null);
                }
            }
            try (InputStream pipe = Files.newInputStream(path)) {
                return copyToTemporaryFile(name, pipe);
            }
        } catch (IOException e) {
            throw InputErrors.unreadable(name, e);
        }
    }

    private static TextFile copyToTemporaryFile(String name, InputStream source) throws IOException {
        try (TemporaryFile temporaryCopy = TemporaryFile.inSystemDirectory("omnirelay-", ".input")) {
            temporaryCopy.path().toFile().deleteOnExit();
            source.transferTo(temporaryCopy.output());
            return new TextFile(name, temporaryCopy.path(), temporaryCopy.keep());
        }
    }

    public String name() {
        return name;
    }

    /** Reads from the first character, without a byte order mark. Malformed text throws a CharacterCodingException. */
    public Reader reader() throws IOException {
        InputStream bytes = Files.newInputStream(path);
        try {
            byte[] head = bytes.readNBytes(Encodings.HEAD_BYTES);
            bytes.close();
            bytes = Files.newInputStream(path);
            Charset charset = Encodings.detect(head);
            if (charset == StandardCharsets.UTF_8 && hasUtf8Bom(head)) {
                bytes.skipNBytes(3);
            }
            return new BufferedReader(new InputStreamReader(bytes, charset.newDecoder()), 1 << 16);
        } catch (IOException e) {
            bytes.close();
            throw e;
        }
    }

    private static boolean hasUtf8Bom(byte[] head) {
        return head.length >= 3 && head[0] == (byte) 0xEF && head[1] == (byte) 0xBB && head[2] == (byte) 0xBF;
    }

    /** Returns true if the file is truncated: it begins with {@code firstLine} but lacks {@code lastLine}. */
    public boolean isTruncated(String firstLine, String lastLine) {
        try (BufferedReader lines = new BufferedReader(reader())) {
            String line = lines.readLine();
            if (line == null || !line.stripTrailing().equals(firstLine)) {
                return false;
            }
            while (line != null && !line.stripTrailing().equals(lastLine)) {
                line = lines.readLine();
            }
            return line == null;
        } catch (IOException e) {
            throw readError(e);
        }
    }

    /** Converts a read failure to an error for the user, with the line number if the encoding is the cause. */
    public RegistryException readError(IOException cause) {
        if (!(cause instanceof CharacterCodingException)) {
            return InputErrors.unreadable(name, cause);
        }
        try (InputStream headStream = Files.newInputStream(path);
                InputStream fullStream = Files.newInputStream(path)) {
            Charset charset = Encodings.detect(headStream.readNBytes(Encodings.HEAD_BYTES));
            return InputErrors.wrongEncoding(name, charset, Encodings.malformedLine(fullStream, charset));
        } catch (IOException e) {
            return InputErrors.unreadable(name, e);
        }
    }

    /** Returns the whole text for diagnosing syntax errors, or "" if the file is too large. */
    String textIfSmall() throws IOException {
        if (Files.size(path) > SMALL_BYTES_MAX) {
            return "";
        }
        try (Reader text = reader()) {
            return text.readAllAsString();
        }
    }

    @Override
    public void close() {
        try {
            if (temporaryCopy != null) {
                Files.deleteIfExists(temporaryCopy);
            }
        } catch (IOException e) {
            // The temporary file is also registered with deleteOnExit.
        }
    }
}
