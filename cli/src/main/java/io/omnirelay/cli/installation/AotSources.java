package io.omnirelay.cli.installation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Fingerprints the JDK and jars from which a JVM ahead-of-time (AOT) cache is built, to detect a stale cache.
 *
 * <p>Jars are identified by size and modification time. This project's jars also get a checksum, because they keep
 * their names from build to build and unpacking may preserve old times. The launcher script computes the same
 * description ({@code find_made_of}).
 *
 * @param javaHome the JDK's directory
 * @param library the directory of the jars
 */
public record AotSources(Path javaHome, Path library) {
    private static final byte[] BIT_REVERSED_BYTES = reversedBytes();

    /** Returns the fingerprint as text, or empty if the jars or the JDK cannot be read. */
    public Optional<String> fingerprint() {
        try (Stream<Path> entries = Files.list(library)) {
            // The launcher script sorts the same way, in the C locale.
            List<Path> jars = entries.filter(
                            entry -> !entry.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
            List<Path> projectJars =
                    jars.stream().filter(AotSources::isProjectJar).toList();
            if (projectJars.isEmpty()) {
                return Optional.empty();
            }
            StringBuilder text = new StringBuilder();
            appendSizeAndTime(text, javaHome.resolve("lib").resolve("modules"));
            for (Path jar : jars) {
                appendSizeAndTime(text, jar);
            }
            for (Path jar : projectJars) {
                appendChecksum(text, jar);
            }
            return Optional.of(text.toString());
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }

    private static boolean isProjectJar(Path jar) {
        String name = jar.getFileName().toString();
        return name.endsWith(".jar") && (name.startsWith("meshkit-") || name.startsWith("omnirelay-"));
    }

    private static void appendSizeAndTime(StringBuilder text, Path file) throws IOException {
        text.append(Files.size(file))
                .append(' ')
                .append(Files.getLastModifiedTime(file).toInstant().getEpochSecond())
                .append(' ')
                .append(file.getFileName())
                .append('\n');
    }

    /**
     * Appends the line that the POSIX tool {@code cksum} prints for the file, as the launcher script uses that tool.
     */
    private static void appendChecksum(StringBuilder text, Path file) throws IOException {
        // cksum differs from the JDK's CRC-32 in three ways: its bit order is reversed, it starts from a state of zero,
        // and it appends the length. Feeding four 0xFF bytes brings the JDK's initial state to zero.
        CRC32 crc = new CRC32();
        crc.update(new byte[] {-1, -1, -1, -1});
        byte[] bytes = Files.readAllBytes(file);
        int length = bytes.length;
        for (int i = 0; i < length; i++) {
            bytes[i] = BIT_REVERSED_BYTES[bytes[i] & 0xFF];
        }
        crc.update(bytes);
        for (int remainingLength = length; remainingLength != 0; remainingLength >>>= 8) {
            crc.update(BIT_REVERSED_BYTES[remainingLength & 0xFF]);
        }
        text.append(Integer.toUnsignedString(Integer.reverse((int) crc.getValue())))
                .append(' ')
                .append(length)
                .append(' ')
                .append(file.getFileName())
                .append('\n');
    }

    private static byte[] reversedBytes() {
        byte[] reversed = new byte[256];
        for (int i = 0; i < reversed.length; i++) {
            reversed[i] = (byte) (Integer.reverse(i) >>> 24);
        }
        return reversed;
    }
}
