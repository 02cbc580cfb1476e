package io.omnirelay.cli.input;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.internal.files.TemporaryFile;
import io.omnirelay.transport.internal.TextFiles;
import io.omnirelay.transport.internal.formats.LimitingReader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * A command's input file, which can be read repeatedly from its beginning. Input from standard input or a pipe is
 * copied to a temporary file, which {@link #close} deletes. {@link TextFiles} decodes it.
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
            throw unreadable(name, e);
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
        return new BufferedReader(TextFiles.reader(Files.newInputStream(path)), 1 << 16);
    }

    /** Returns true if the file is truncated: it begins with {@code firstLine} but lacks {@code lastLine}. */
    public boolean isTruncated(String firstLine, String lastLine) {
        try (Reader text = reader();
                Reader whole = reader()) {
            char[] head = new char[firstLine.length()];
            if (text.read(head) < head.length || !firstLine.contentEquals(CharBuffer.wrap(head))) {
                return false;
            }
            // A line must fit into memory before it is read.
            LimitingReader.checkLines(whole);
            BufferedReader lines = new BufferedReader(text);
            String line = lines.readLine();
            if (line != null && !line.isBlank()) {
                return false;
            }
            while (line != null && !line.stripTrailing().equals(lastLine)) {
                line = lines.readLine();
            }
            return line == null;
        } catch (YAMLException e) {
            // The parser reports it.
            return false;
        } catch (IOException e) {
            throw readError(e);
        }
    }

    /** Converts a read failure to an error for the user, with the line number if the encoding is the cause. */
    public RegistryException readError(IOException cause) {
        if (!(cause instanceof CharacterCodingException)) {
            return unreadable(name, cause);
        }
        try (InputStream bytes = Files.newInputStream(path)) {
            Charset charset = TextFiles.charset(Files.newInputStream(path));
            // Unlike reader(), an InputStreamReader continues after malformed text, and puts U+FFFD in its place.
            Reader text = new BufferedReader(new InputStreamReader(bytes, charset));
            long line = 1;
            for (int c = text.read(); c >= 0 && c != '\uFFFD'; c = text.read()) {
                line += c == '\n' ? 1 : 0;
            }
            return InputErrors.wrongEncoding(name, charset, line);
        } catch (IOException e) {
            return unreadable(name, e);
        }
    }

    /** Returns the whole text for diagnosing syntax errors, or "" if the file is too large. */
    public String textIfSmall() throws IOException {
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

    private static RegistryException unreadable(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                name + " cannot be read: " + FileErrors.reason(cause),
                "Specify a YAML or JSON file, or - for standard input.",
                cause);
    }
}
