package io.omnirelay.cli.snapshot;

import static io.omnirelay.internal.backup.BackupWriter.FORMAT;
import static io.omnirelay.internal.backup.BackupWriter.MAGIC;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.AuditEntry;
import io.meshkit.v1.BackupEnd;
import io.meshkit.v1.BackupHeader;
import io.meshkit.v1.BackupPart;
import io.meshkit.v1.RegistryRecord;
import io.omnirelay.internal.secrets.Sha256;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Parses one backup file and verifies its checksum. The file has a magic line with the format version, followed by
 * gzipped protobuf parts: a header, then records, credential hashes and audit entries, and a trailer with the SHA-256
 * of all earlier parts.
 */
final class BackupReader {
    private static final int LINE_BYTES_MAX = 32;
    private static final Pattern MAGIC_LINE = Pattern.compile(MAGIC + "([0-9]{1,9})");

    private final Path path;
    private final String name;

    /** @param name the file's name in error messages */
    BackupReader(Path path, String name) {
        this.path = path;
        this.name = name;
    }

    /** The format version and the header of a file. */
    record Preamble(int format, BackupHeader header) {}

    /**
     * Reads only the header.
     *
     * @throws RegistryException INVALID_REQUEST if the file is not a backup or cannot be read; CORRUPTION if it is
     *     damaged
     */
    Preamble readPreamble() {
        return openAndParse((preamble, in) -> preamble);
    }

    /** Passes the content to the reader, and returns the trailer. It fails like {@link #readPreamble}. */
    BackupEnd read(BackupFile.Reader reader) {
        return openAndParse((preamble, in) -> read(preamble.header(), in, reader));
    }

    /**
     * Passes on only the records, and does not read the rest of the file.
     *
     * @param checksum as an earlier {@link #read} has reported it to {@link BackupFile.Reader#recordsEnd}
     */
    void readRecords(byte[] checksum, Consumer<RegistryRecord> consumer) {
        byte[] found = openAndParse((preamble, in) -> {
            while (true) {
                byte[] checksumBeforePart = Sha256.intermediateHash(in.getMessageDigest());
                BackupPart part = BackupParts.next(in);
                if (part == null || !part.hasRecords()) {
                    return checksumBeforePart;
                }
                part.getRecords().getRecordsList().forEach(consumer);
            }
        });
        if (!MessageDigest.isEqual(found, checksum)) {
            throw damaged(name, "its content has changed while it was being read");
        }
    }

    private BackupEnd read(BackupHeader header, DigestInputStream in, BackupFile.Reader reader) throws IOException {
        MessageDigest digest = in.getMessageDigest();
        long recordCount = 0;
        // The backup's audit entries (its history) begin right after this revision.
        long revision = header.getHistoryAfter();
        boolean isAfterRecords = false;
        while (true) {
            byte[] checksumBeforePart = Sha256.intermediateHash(digest);
            BackupPart part = BackupParts.next(in);
            if (part == null) {
                throw new EOFException();
            }
            if (!isAfterRecords && !part.hasRecords()) {
                isAfterRecords = true;
                reader.recordsEnd(checksumBeforePart);
            }
            switch (part.getPartCase()) {
                case RECORDS -> {
                    if (isAfterRecords) {
                        throw damaged(name, "it contains an unexpected part");
                    }
                    recordCount += part.getRecords().getRecordsCount();
                    part.getRecords().getRecordsList().forEach(reader::record);
                }
                case CREDENTIALS -> {
                    part.getCredentials().getHashesList().forEach(reader::credential);
                    part.getCredentials().getPurgedContentList().forEach(reader::purgedContent);
                    if (!part.getCredentials().getRenewalKey().isEmpty()) {
                        reader.renewalKey(part.getCredentials().getRenewalKey());
                    }
                }
                case HISTORY -> {
                    for (AuditEntry entry : part.getHistory().getEntriesList()) {
                        // Revisions must be consecutive, except that the entry of an earlier restore may skip ahead.
                        boolean isRestoreJump = entry.getRevision() > revision && BackupFile.replacesRecords(entry);
                        if (entry.getRevision() != revision + 1 && !isRestoreJump) {
                            throw damaged(name, "revision " + (revision + 1) + " is missing from its audit history");
                        }
                        revision = entry.getRevision();
                        reader.entry(entry);
                    }
                }
                case END -> {
                    BackupEnd end = part.getEnd();
                    if (!MessageDigest.isEqual(
                                    checksumBeforePart, end.getSha256().toByteArray())
                            || end.getRecords() != recordCount
                            || revision != header.getRevision()) {
                        throw damaged(name, "its content does not match its checksum");
                    }
                    if (in.read() >= 0) {
                        throw damaged(name, "it has unexpected data after its end");
                    }
                    return end;
                }
                case HEADER, PART_NOT_SET -> throw damaged(name, "it contains an unexpected part");
            }
        }
    }

    /** Reads what follows the header. */
    private interface ContentParser<T> {
        T read(Preamble preamble, DigestInputStream in) throws IOException;
    }

    private <T> T openAndParse(ContentParser<T> parser) {
        try (InputStream fileStream = new BufferedInputStream(Files.newInputStream(path), 1 << 16)) {
            int format = parseFormatVersion(firstLine(fileStream));
            try (DigestInputStream in =
                    new DigestInputStream(new GZIPInputStream(fileStream, 1 << 16), Sha256.newDigest())) {
                BackupPart firstPart = BackupParts.next(in);
                if (firstPart == null || !firstPart.hasHeader()) {
                    throw damaged(name, "it has no header");
                }
                return parser.read(new Preamble(format, firstPart.getHeader()), in);
            }
        } catch (EOFException e) {
            throw damaged(name, "the file is truncated");
        } catch (ZipException | InvalidProtocolBufferException e) {
            throw damaged(name, "its content cannot be read");
        } catch (IOException e) {
            throw BackupErrors.unreadable(name, e);
        }
    }

    private static String firstLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n' && line.length() < LINE_BYTES_MAX; c = in.read()) {
            line.append((char) c);
        }
        return line.toString();
    }

    private int parseFormatVersion(String line) {
        Matcher matcher = MAGIC_LINE.matcher(line);
        if (!matcher.matches()) {
            throw RegistryException.invalid(
                    name + " is not a backup",
                    "Specify a file written by omnirelay mesh backup save. To load a file of records, use omnirelay"
                            + " mesh import FILE.");
        }
        int format = Integer.parseInt(matcher.group(1));
        if (format < 1 || format > FORMAT) {
            throw RegistryException.invalid(
                    name + " has format " + format + ", but this version of omnirelay reads only backup formats 1 to "
                            + FORMAT,
                    "Use the version of omnirelay that created it, or a later one.");
        }
        return format;
    }

    private static RegistryException damaged(String name, String reason) {
        return RegistryException.of(
                ErrorCode.CORRUPTION, name + " is damaged: " + reason, "Use another copy of it, or another backup.");
    }
}
