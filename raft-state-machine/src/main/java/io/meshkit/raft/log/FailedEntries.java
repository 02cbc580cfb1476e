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
 * Diagnoses a log entry that crashes the member every time it is applied. The index of the entry being applied is
 * recorded in a file, so that the next start can report it. An operator can skip such an entry by creating the file
 * {@code skip-entry-INDEX} in the data directory.
 *
 * <p>The index file is memory-mapped: a write costs no system call and survives any crash of the process. It is not
 * synced, because an entry cannot cause a power loss. After {@link #open}, only the apply thread may use this class.
 */
public final class FailedEntries {
    private static final Logger LOG = LoggerFactory.getLogger(FailedEntries.class);

    private static final int PROTOBUF_DEPTH_MAX = 256;
    private static final String FILE = "applying";
    private static final String SKIP_PREFIX = "skip-entry-";
    private static final int FILE_BYTES = 32 << 10;

    // The file's layout. The suspect is the entry during which the member last halted. Indexes are stored plus one, so
    // that zero means none.
    private static final int APPLYING_INDEX_OFFSET = 0;
    private static final int SUSPECT_INDEX_OFFSET = 8;
    private static final int HALT_COUNT_OFFSET = 16;
    private static final int DESCRIPTION_LENGTH_OFFSET = 20;
    private static final int DESCRIPTION_OFFSET = 24;

    private final Path directory;
    private final MappedByteBuffer file;
    private final Set<String> skipFileNames;

    private FailedEntries(Path directory, MappedByteBuffer file, Set<String> skipFileNames) {
        this.directory = directory;
        this.file = file;
        this.skipFileNames = skipFileNames;
    }

    /** Opens the file in the member's data directory, and logs an entry that has halted the member at least twice. */
    public static FailedEntries open(Path directory) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw")) {
            if (out.length() < FILE_BYTES) {
                // A sparse file would crash the process when it is first written on a full disk.
                out.write(new byte[FILE_BYTES]);
            }
            FailedEntries entries = new FailedEntries(
                    directory,
                    out.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES),
                    listSkipFiles(directory));
            entries.countHaltIfApplyWasInterrupted();
            entries.report().ifPresent(LOG::error);
            return entries;
        }
    }

    /** Returns the names of the {@code skip-entry-INDEX} files in the directory. */
    public static Set<String> listSkipFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(SKIP_PREFIX))
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    private void countHaltIfApplyWasInterrupted() {
        long interruptedIndexPlusOne = file.getLong(APPLYING_INDEX_OFFSET);
        if (interruptedIndexPlusOne == 0) {
            return;
        }
        if (interruptedIndexPlusOne != file.getLong(SUSPECT_INDEX_OFFSET)) {
            file.putLong(SUSPECT_INDEX_OFFSET, interruptedIndexPlusOne)
                    .putInt(HALT_COUNT_OFFSET, 0)
                    .putInt(DESCRIPTION_LENGTH_OFFSET, 0);
        }
        file.putInt(HALT_COUNT_OFFSET, file.getInt(HALT_COUNT_OFFSET) + 1).putLong(APPLYING_INDEX_OFFSET, 0);
    }

    /** Returns a report for the operator if an entry has halted the member at least twice. */
    Optional<String> report() {
        if (file.getInt(HALT_COUNT_OFFSET) < 2) {
            return Optional.empty();
        }
        byte[] text = new byte[Math.clamp(file.getInt(DESCRIPTION_LENGTH_OFFSET), 0, FILE_BYTES - DESCRIPTION_OFFSET)];
        file.get(DESCRIPTION_OFFSET, text);
        long index = file.getLong(SUSPECT_INDEX_OFFSET) - 1;
        return Optional.of(
                "This node has stopped " + file.getInt(HALT_COUNT_OFFSET) + " times while applying log entry " + index
                        + ", and will try it again. The entry holds: " + new String(text, StandardCharsets.UTF_8)
                        + ". If the node ran out of memory, start it with a larger heap (-Xmx). If another member has applied"
                        + " the entry, replace this member. If no member can apply it, stop them all, create the empty file "
                        + SKIP_PREFIX + index + " in the data directory of every member (here: " + directory
                        + "), and start them again. See \"A log entry halts the node\" in docs/operations/troubleshooting.md");
    }

    /** Records that the entry is being applied. Must be called before parsing it, which can also fail. */
    public void begin(long index, ByteBuffer entry) {
        file.putLong(APPLYING_INDEX_OFFSET, index + 1);
        if (file.getLong(SUSPECT_INDEX_OFFSET) == index + 1) {
            byte[] text = describe(UnsafeByteOperations.unsafeWrap(entry)).getBytes(StandardCharsets.UTF_8);
            int bytes = Math.min(text.length, FILE_BYTES - DESCRIPTION_OFFSET);
            file.put(DESCRIPTION_OFFSET, text, 0, bytes).putInt(DESCRIPTION_LENGTH_OFFSET, bytes);
        }
    }

    /** Records that the entry has been written to the store, and clears the suspect if it is not a later entry. */
    public void end(long index) {
        file.putLong(APPLYING_INDEX_OFFSET, 0);
        if (file.getInt(HALT_COUNT_OFFSET) > 0 && file.getLong(SUSPECT_INDEX_OFFSET) <= index + 1) {
            file.putLong(SUSPECT_INDEX_OFFSET, 0).putInt(HALT_COUNT_OFFSET, 0);
        }
    }

    /** Parses the entry, honoring this member's skip files. */
    public LogEntry parse(StoreView store, long index, ByteBuffer entry) throws IOException {
        return parse(skipFileNames, store, index, entry);
    }

    /**
     * Parses the entry, or returns one without commands if it is to be skipped.
     *
     * @throws IllegalStateException if a skipped entry is already partly applied, since members could then diverge
     */
    public static LogEntry parse(Set<String> skipFileNames, StoreView store, long index, ByteBuffer entry)
            throws IOException {
        if (skipFileNames.isEmpty() || !skipFileNames.contains(SKIP_PREFIX + index)) {
            // Cross-region replication may carry documents that release 0.3.0 accepted, which can nest deeper than
            // protobuf's default limit.
            CodedInputStream in = CodedInputStream.newInstance(entry);
            in.setRecursionLimit(PROTOBUF_DEPTH_MAX);
            return LogEntry.parseFrom(in);
        }
        if (StateRows.commandsApplied(store, index) > 0) {
            throw new IllegalStateException("log entry " + index + " cannot be skipped, because this member has"
                    + " applied a part of it: start the member with a larger heap, or replace it");
        }
        LOG.warn(
                "Skipping log entry {}, because the data directory has the file {}{}. Its mutations are not"
                        + " applied. Every member must skip this entry, or their data will differ",
                index,
                SKIP_PREFIX,
                index);
        return LogEntry.newBuilder().setFormat(RegistryStateMachine.LOG_FORMAT).build();
    }

    /** Lists the RPCs and principals of the entry's commands without parsing the requests. */
    private static String describe(ByteString entry) {
        Map<String, Integer> calls = new LinkedHashMap<>();
        try {
            for (WireField field : WireField.split(entry)) {
                ByteString command = field.contentOf(LogEntry.COMMANDS_FIELD_NUMBER);
                if (command != null) {
                    calls.merge(describeCommand(command), 1, Integer::sum);
                }
            }
        } catch (StorageException e) {
            return "bytes that are not a log entry";
        }
        return calls.entrySet().stream()
                .map(call -> call.getKey() + (call.getValue() == 1 ? "" : " (" + call.getValue() + " times)"))
                .collect(Collectors.joining(", "));
    }

    private static String describeCommand(ByteString command) {
        String rpc = "an RPC that this version does not know";
        String principal = "";
        for (WireField field : WireField.split(command)) {
            FieldDescriptor fieldDescriptor = Command.getDescriptor().findFieldByNumber(field.number());
            ByteString name = field.contentOf(Command.PRINCIPAL_FIELD_NUMBER);
            if (name != null) {
                principal = name.toStringUtf8();
            } else if (fieldDescriptor != null && fieldDescriptor.getContainingOneof() != null) {
                rpc = fieldDescriptor.getMessageType().getName().replaceFirst("Request$", "");
            }
        }
        return rpc + " by " + principal;
    }
}
