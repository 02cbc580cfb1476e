package io.omnirelay.cli.file;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.ConfigValues;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigFormat;
import io.omnirelay.cli.common.OversizedMessages;
import io.omnirelay.cli.input.InputErrors;
import io.omnirelay.cli.input.StructReader;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Names;
import io.omnirelay.internal.files.FileErrors;
import io.omnirelay.transport.internal.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Converts between local files and config documents, the named configuration values that the registry stores. A
 * document is either a text in a declared format, or a structured JSON object.
 */
public final class ConfigContent {
    /** The value of {@code --format} for a document that is not a text. */
    public static final String STRUCTURED = "structured";

    /** Guards memory against a huge file. The registry enforces its own, much lower limit. */
    private static final int BYTES_MAX = 8 << 20;

    private ConfigContent() {}

    /** Returns the format that the extension of a file name or key indicates. */
    public static ConfigFormat formatOf(String file) {
        return switch (file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "yaml", "yml" -> ConfigFormat.CONFIG_FORMAT_YAML;
            case "json" -> ConfigFormat.CONFIG_FORMAT_JSON;
            case "properties" -> ConfigFormat.CONFIG_FORMAT_PROPERTIES;
            default -> ConfigFormat.CONFIG_FORMAT_TEXT;
        };
    }

    /** Returns the document's format as a value of {@code --format}. */
    public static String formatName(ConfigDocument config) {
        return config.hasText() ? Names.format(config.getText().getFormat()) : STRUCTURED;
    }

    /** Returns the content of a text document, or a structured document as YAML. */
    public static String text(ConfigDocument config) {
        return config.hasText() ? config.getText().getContent() : Json.yaml(config.getDocument());
    }

    /**
     * Parses a text into a config document.
     *
     * @param file the file name for error messages
     * @throws RegistryException INVALID_REQUEST if the text is malformed
     */
    public static ConfigDocument parse(String name, String format, String file, String text) {
        ConfigDocument.Builder config = ConfigDocument.newBuilder().setName(name);
        if (format.equals(STRUCTURED)) {
            return config.setDocument(StructReader.parse(file, TextFiles.withoutByteOrderMark(text)))
                    .build();
        }
        config.getTextBuilder()
                .setFormatValue(
                        Names.parse(ConfigFormat.getDescriptor(), format).getNumber())
                .setContent(text);
        OversizedMessages.problemOfRecord(config.build()).ifPresent(problem -> {
            throw OversizedMessages.refusal(file + ": " + problem);
        });
        ConfigValues.checkSyntax(file, config.getText());
        return config.build();
    }

    /**
     * Reads a file, or standard input for "-", preserving its line endings and the byte order mark of UTF-8.
     *
     * @param notes receives a message if the file is converted from UTF-16 or UTF-32
     */
    public static String read(String file, InputStream standardInput, Consumer<String> notes) {
        try (InputStream in = file.equals("-") ? standardInput : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw RegistryException.of(
                        ErrorCode.LIMIT_EXCEEDED,
                        file + " is too large for a config document, which holds at most 512 KiB",
                        "Split it into several documents.");
            }
            Charset charset = charset(bytes);
            String text = decode(file, bytes, charset);
            if (text.contains("\0")) {
                throw InputErrors.zeroBytes(file);
            }
            if (charset.equals(StandardCharsets.UTF_8)) {
                return text;
            }
            notes.accept(file + " is in " + charset + ", and is converted to UTF-8");
            return TextFiles.withoutByteOrderMark(text);
        } catch (IOException e) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    file + " cannot be read: " + FileErrors.reason(e),
                    "Specify a text file, or - for standard input.",
                    e);
        }
    }

    /** The API reference promises UTF-32 for config documents, whose byte order mark TextFiles does not know. */
    private static Charset charset(byte[] bytes) throws IOException {
        int head = bytes.length < Integer.BYTES ? 0 : ByteBuffer.wrap(bytes).getInt();
        return head == 0xFFFE0000 || head == 0x0000FEFF
                ? StandardCharsets.UTF_32
                : TextFiles.charset(new ByteArrayInputStream(bytes));
    }

    /** @throws RegistryException INVALID_REQUEST with the line of the first malformed character */
    static String decode(String file, byte[] bytes, Charset charset) {
        CharBuffer text = CharBuffer.allocate(bytes.length);
        CoderResult result = charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true);
        text.flip();
        if (result.isError()) {
            throw InputErrors.wrongEncoding(
                    file, charset, 1 + text.chars().filter(c -> c == '\n').count());
        }
        return text.toString();
    }
}
