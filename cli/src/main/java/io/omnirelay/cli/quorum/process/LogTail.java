package io.omnirelay.cli.quorum.process;

import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts from a node's console log the few last lines that best explain why its process exited.
 *
 * <p>A node that fails prints the reason as plain lines after its log entries, as does a JVM that cannot start.
 */
final class LogTail {
    private static final int LINES_MAX = 5;
    private static final int WIDTH_MAX = 400;
    private static final int TAIL_BYTES_MAX = 64 * 1024;
    private static final Pattern LOG_ENTRY =
            Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} (ERROR|WARN|INFO|DEBUG|TRACE) +.*");
    private static final Pattern EXCEPTION_LINE = Pattern.compile("(Caused by: )?[\\w.$]+(Exception|Error)(: .*)?");

    private LogTail() {}

    /**
     * Reads the relevant lines from a console log.
     *
     * @param from the offset at which this process's output begins; 0 if unknown
     * @return at most five lines; none if it wrote nothing
     */
    static List<String> read(Path console, long from) {
        try (FileChannel file = FileChannel.open(console)) {
            long begin = Math.max(Math.min(from, file.size()), file.size() - TAIL_BYTES_MAX);
            ByteBuffer tail = ByteBuffer.allocate((int) (file.size() - begin));
            while (tail.hasRemaining() && file.read(tail, begin + tail.position()) >= 0) {
                // Reads to the end.
            }
            // This constructor replaces invalid bytes, in case the node wrote in another encoding.
            return selectRelevant(new String(tail.array(), 0, tail.position(), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        } catch (IOException e) {
            return Files.exists(console)
                    ? List.of("(" + console + " cannot be read: " + FileErrors.reason(e) + ")")
                    : List.of();
        }
    }

    static List<String> selectRelevant(List<String> lines) {
        List<String> contentLines = lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("\t"))
                .toList();
        LinkedList<String> trailingLines = new LinkedList<>();
        int index = contentLines.size() - 1;
        for (; index >= 0 && !LOG_ENTRY.matcher(contentLines.get(index)).matches(); index--) {
            trailingLines.addFirst(contentLines.get(index));
        }
        if (trailingLines.isEmpty()) {
            return truncate(lastErrorOrLine(contentLines));
        }
        List<String> messageLines = trailingLines.stream()
                .filter(line -> !EXCEPTION_LINE.matcher(line).matches())
                .toList();
        if (!messageLines.isEmpty()) {
            return truncate(messageLines);
        }
        if (index >= 0) {
            // An exception says little without the log line that it belongs to.
            trailingLines.addFirst(contentLines.get(index));
        }
        return truncate(trailingLines);
    }

    /** Returns the newest ERROR entry after the last INFO entry, or else the last line. */
    private static List<String> lastErrorOrLine(List<String> contentLines) {
        for (int i = contentLines.size() - 1; i >= 0; i--) {
            Matcher entryMatcher = LOG_ENTRY.matcher(contentLines.get(i));
            if (entryMatcher.matches() && entryMatcher.group(1).equals("ERROR")) {
                return List.of(contentLines.get(i));
            }
            if (entryMatcher.matches() && entryMatcher.group(1).equals("INFO")) {
                break;
            }
        }
        return contentLines.isEmpty() ? List.of() : List.of(contentLines.get(contentLines.size() - 1));
    }

    private static List<String> truncate(List<String> lines) {
        List<String> truncatedLines = new ArrayList<>();
        for (String line : lines.subList(0, Math.min(lines.size(), LINES_MAX))) {
            String text = line.stripTrailing();
            truncatedLines.add(text.length() > WIDTH_MAX ? text.substring(0, WIDTH_MAX) + "..." : text);
        }
        return List.copyOf(truncatedLines);
    }
}
