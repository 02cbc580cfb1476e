package io.meshkit.raft.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import io.meshkit.domain.RegistryStateMachine;
import io.meshkit.domain.kernel.StateRows;
import io.meshkit.domain.rows.WireField;
import io.meshkit.storage.StorageException;
import io.meshkit.storage.StoreView;
import io.meshkit.v1.Command;
import io.meshkit.v1.LogEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers across a crash which entry was being applied, so that the next start can name an entry that keeps halting
 * the member, and skips an entry if an operator says so.
 *
 * <p>The index is written to a memory-mapped file. That costs no system call, and the operating system keeps it however
 * the process ends. It is not synced: an entry does not make the machine lose power.
 *
 * <p>Thread: the apply thread, after {@link #open}.
 */
public final class FailedEntries {
    private static final Logger LOG = LoggerFactory.getLogger(FailedEntries.class);

    private static final int DEPTH_MAX = 256;
    private static final String FILE = "applying";
    private static final String SKIP_PREFIX = "skip-entry-";
    private static final int FILE_BYTES = 32 << 10;

    // Offsets in the file. Indexes are stored plus one, so that zeros mean none.
    private static final int APPLYING = 0;
    private static final int SUSPECT = 8;
    private static final int HALTS = 16;
    private static final int TEXT_BYTES = 20;
    private static final int TEXT = 24;

    private final Path directory;
    private final MappedByteBuffer file;
    private final Set<String> skipped;

    private FailedEntries(Path directory, MappedByteBuffer file, Set<String> skipped) {
        this.directory = directory;
        this.file = file;
        this.skipped = skipped;
    }

    /** Opens the file in the member's data directory, and logs an entry that has halted the member at least twice. */
    public static FailedEntries open(Path directory) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw")) {
            if (out.length() < FILE_BYTES) {
                // A sparse file would crash the process when it is first written on a full disk.
                out.write(new byte[FILE_BYTES]);
            }
            FailedEntries entries = new FailedEntries(
                    directory, out.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES), skipped(directory));
            entries.countHalt();
            entries.report().ifPresent(LOG::error);
            return entries;
        }
    }

    /** The names of the files by which an operator has told the member to skip entries. */
    public static Set<String> skipped(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(SKIP_PREFIX))
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    private void countHalt() {
        long applying = file.getLong(APPLYING);
        if (applying == 0) {
            return;
        }
        if (applying != file.getLong(SUSPECT)) {
            file.putLong(SUSPECT, applying).putInt(HALTS, 0).putInt(TEXT_BYTES, 0);
        }
        file.putInt(HALTS, file.getInt(HALTS) + 1).putLong(APPLYING, 0);
    }

    /** What an operator needs to know about the entry that has halted the member at least twice, if there is one. */
    Optional<String> report() {
        if (file.getInt(HALTS) < 2) {
            return Optional.empty();
        }
        byte[] text = new byte[Math.clamp(file.getInt(TEXT_BYTES), 0, FILE_BYTES - TEXT)];
        file.get(TEXT, text);
        long index = file.getLong(SUSPECT) - 1;
        return Optional.of("this node has stopped " + file.getInt(HALTS) + " times while applying log entry " + index
                + ", and will try it again. The entry holds: " + new String(text, StandardCharsets.UTF_8)
                + ". If the node ran out of memory, start it with a larger heap (-Xmx). If another member has applied"
                + " the entry, replace this member. If no member can apply it, stop them all, create the empty file "
                + SKIP_PREFIX + index + " in the data directory of every member (here: " + directory
                + "), and start them again. See \"A log entry halts the node\" in docs/troubleshooting.md");
    }

    /** Called before the entry is parsed, which may already fail. */
    public void begin(long index, ByteBuffer entry) {
        file.putLong(APPLYING, index + 1);
        if (file.getLong(SUSPECT) == index + 1) {
            byte[] text = describe(UnsafeByteOperations.unsafeWrap(entry)).getBytes(StandardCharsets.UTF_8);
            int bytes = Math.min(text.length, FILE_BYTES - TEXT);
            file.put(TEXT, text, 0, bytes).putInt(TEXT_BYTES, bytes);
        }
    }

    /** Called once the entry is in the store. */
    public void end(long index) {
        file.putLong(APPLYING, 0);
        if (file.getInt(HALTS) > 0 && file.getLong(SUSPECT) <= index + 1) {
            file.putLong(SUSPECT, 0).putInt(HALTS, 0);
        }
    }

    /** As {@link #parse(Set, StoreView, long, ByteBuffer)}, for this member. */
    public LogEntry parse(StoreView store, long index, ByteBuffer entry) throws IOException {
        return parse(skipped, store, index, entry);
    }

    /**
     * The entry, or one without commands if it is to be skipped.
     *
     * @throws IllegalStateException if a part of a skipped entry is in the store, which may not be so on other members
     */
    public static LogEntry parse(Set<String> skipped, StoreView store, long index, ByteBuffer entry)
            throws IOException {
        if (skipped.isEmpty() || !skipped.contains(SKIP_PREFIX + index)) {
            // A region replicates documents that 0.3.0 accepted, which are deeper here than protobuf allows by default.
            CodedInputStream in = CodedInputStream.newInstance(entry);
            in.setRecursionLimit(DEPTH_MAX);
            return LogEntry.parseFrom(in);
        }
        if (StateRows.commandsApplied(store, index) > 0) {
            throw new IllegalStateException("log entry " + index + " cannot be skipped, because this member has"
                    + " applied a part of it: start the member with a larger heap, or replace it");
        }
        LOG.warn("skipping log entry {}, because the data directory has the file {}{}", index, SKIP_PREFIX, index);
        return LogEntry.newBuilder().setFormat(RegistryStateMachine.LOG_FORMAT).build();
    }

    /** The RPCs and principals of the entry's commands. Parses no request. */
    private static String describe(ByteString entry) {
        Map<String, Integer> calls = new LinkedHashMap<>();
        try {
            for (WireField field : WireField.split(entry)) {
                ByteString command = field.contentOf(LogEntry.COMMANDS_FIELD_NUMBER);
                if (command != null) {
                    calls.merge(call(command), 1, Integer::sum);
                }
            }
        } catch (StorageException e) {
            return "bytes that are not a log entry";
        }
        return calls.entrySet().stream()
                .map(call -> call.getKey() + (call.getValue() == 1 ? "" : " (" + call.getValue() + " times)"))
                .collect(Collectors.joining(", "));
    }

    private static String call(ByteString command) {
        String rpc = "an RPC that this version does not know";
        String principal = "";
        for (WireField field : WireField.split(command)) {
            FieldDescriptor known = Command.getDescriptor().findFieldByNumber(field.number());
            ByteString name = field.contentOf(Command.PRINCIPAL_FIELD_NUMBER);
            if (name != null) {
                principal = name.toStringUtf8();
            } else if (known != null && known.getContainingOneof() != null) {
                rpc = known.getMessageType().getName().replaceFirst("Request$", "");
            }
        }
        return rpc + " by " + principal;
    }
}
