package io.omnirelay.cli.output;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of files that this product writes, so that a mistyped name does not make one replace another. */
public enum FileKind {
    BACKUP("a backup", "MESHKIT BACKUP "),
    EXPORT("a file of records", "# omnirelay mesh export|(?s).*\\bkind\"?: \"?Mesh\\b"),
    AUDIT_EXPORT("an export of the audit history", "\\{\"revision\":.*\"verb\":"),
    TOKEN("a token", "mk[tjr]_"),
    PEM("a key or a certificate", "-----BEGIN "),
    CONTEXT("a client's connection file", "(?s).*\\bkind: ClientContext\\b"),
    NODE_SETTINGS("a quorum's settings", "# One node of the quorum\\.|# Who may do what\\."),
    /** A missing or empty file, which anything may replace. */
    NONE("", "\\s*\\z"),
    /** A user's file, or a document from the registry. */
    OTHER("a file of another kind", "");

    private static final int HEAD_BYTES = 512;

    private final String description;
    private final Pattern beginning;

    FileKind(String description, String beginning) {
        this.description = description;
        this.beginning = Pattern.compile(beginning);
    }

    public static FileKind of(Path file) {
        if (!Files.isRegularFile(file)) {
            return NONE;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return of(in.readNBytes(HEAD_BYTES));
        } catch (IOException e) {
            throw writeFailed(file.toString(), e);
        }
    }

    public static FileKind of(byte[] content) {
        String head = new String(content, 0, Math.min(content.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
        return Stream.of(values())
                .filter(kind -> kind.beginning.matcher(head).lookingAt())
                .findFirst()
                .orElseThrow();
    }

    /** @throws io.meshkit.api.RegistryException ALREADY_EXISTS if the file is of another kind */
    public void requireMayReplace(Path file) {
        FileKind existing = of(file);
        if (existing != NONE && existing != this) {
            throw RegistryException.of(
                    ErrorCode.ALREADY_EXISTS,
                    file + " was not replaced, because it is " + existing.description,
                    "Specify another file, or delete this one first.");
        }
    }

    static RegistryException writeFailed(String name, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "cannot write " + name + ": " + FileErrors.reason(cause),
                "Check the path, its permissions and the free disk space. Any existing file is unchanged.",
                cause);
    }
}
