package io.meshkit.raft.identity;

import io.meshkit.raft.Incarnations;
import io.meshkit.storage.CorruptionException;
import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reads and writes the checksummed files {@code starts} and {@code known-starts}, which record the process starts of
 * this Raft member and of the other members. Comparing them reveals a member that runs on an outdated copy of its data
 * directory.
 *
 * <p>Earlier releases must be able to read these files after a rollback. They reject an extra line or field, but ignore
 * trailing white space, so the 32 bits of the checksum are appended to the last line as spaces and tabs. A file without
 * them is from an earlier release and is accepted.
 */
public final class StartsFile {
    static final String HISTORY_FILE = "starts";

    /** A separator, the bits of the checksum, and the line break. */
    private static final int SUFFIX_LENGTH = 1 + Integer.SIZE + 1;

    private StartsFile() {}

    /**
     * Reads the directory's start history, which is empty if the file is missing (older releases write none).
     *
     * @throws CorruptionException if the file is damaged
     */
    public static Incarnations readHistory(Path directory) throws IOException {
        Path file = directory.resolve(HISTORY_FILE);
        if (!Files.exists(file)) {
            return Incarnations.empty(0);
        }
        try {
            String[] fields = String.join("\n", read(file)).split(" ", -1);
            List<Long> ids = new ArrayList<>();
            for (int i = 2; i < fields.length; i++) {
                ids.add(Long.parseUnsignedLong(fields[i], 16));
            }
            return new Incarnations(Long.parseLong(fields[0]), Long.parseLong(fields[1]), ids);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            throw new CorruptionException(file, "it cannot be parsed", e);
        }
    }

    /** Writes the history durably, as one line: the removal index, the count and the ids in hex. */
    public static void writeHistory(Path directory, Incarnations history) throws IOException {
        String hexIds =
                history.ids().stream().map(id -> " " + Long.toHexString(id)).collect(Collectors.joining());
        write(directory.resolve(HISTORY_FILE), List.of(history.removalIndex() + " " + history.count() + hexIds));
    }

    /**
     * Returns the file's lines.
     *
     * @throws CorruptionException if it is incomplete or does not match its checksum
     */
    static List<String> read(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        // No trace of a white-space checksum: an earlier release wrote the file.
        if (text.equals(text.stripTrailing() + "\n") && text.indexOf('\t') < 0 && !text.contains("  ")) {
            return text.lines().toList();
        }
        String content = text.substring(0, Math.max(0, text.length() - SUFFIX_LENGTH));
        if (!text.equals(withChecksum(content))) {
            throw new CorruptionException(file, "it does not match its checksum");
        }
        return content.lines().toList();
    }

    /** Replaces the file atomically and durably. */
    static void write(Path file, List<String> lines) throws IOException {
        DurableFiles.replace(file, withChecksum(String.join("\n", lines)));
    }

    private static String withChecksum(String content) {
        int crc = HexFormat.fromHexDigits(ChecksummedFile.checksum(content));
        StringBuilder text = new StringBuilder(content).append(' ');
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            text.append(((crc >>> bit) & 1) == 0 ? ' ' : '\t');
        }
        return text.append('\n').toString();
    }
}
