package io.omnirelay.internal.config;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.omnirelay.transport.internal.formats.TextLimits;
import io.omnirelay.transport.internal.formats.TextLimits.ExceededException;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates config documents in the Java properties format, and parses them into flat JSON objects. As in Spring Boot,
 * a {@code #---} line separates several documents in one text.
 */
final class PropertiesTrees {
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^[#!]---[ \\t]*$");

    private PropertiesTrees() {}

    /** Returns one tree for each document in the text, which must have passed {@link #check}. */
    static List<JsonElement> parse(String text) {
        List<JsonElement> documents = new ArrayList<>();
        for (StringBuilder part : split(text)) {
            Map<String, String> sortedEntries = new TreeMap<>();
            load(part.toString(), sortedEntries::put);
            JsonObject document = new JsonObject();
            sortedEntries.forEach(document::addProperty);
            documents.add(document);
        }
        return documents;
    }

    /**
     * Splits the text as Spring Boot does. A separator line is ignored if it continues a multi-line value, if it
     * directly follows a comment that starts with the same character (# or !), or if a comment comes between it and the
     * next key.
     */
    private static List<StringBuilder> split(String text) {
        List<StringBuilder> parts = new ArrayList<>(List.of(new StringBuilder()));
        boolean isSeparatorPending = false;
        boolean isContinued = false;
        char commentPrefix = 0;
        for (String line : text.lines().toList()) {
            char firstChar = line.isBlank() ? ' ' : line.stripLeading().charAt(0);
            if (!isContinued && (firstChar == '#' || firstChar == '!')) {
                isSeparatorPending =
                        firstChar != commentPrefix && SEPARATOR.matcher(line).matches();
                commentPrefix = isSeparatorPending ? commentPrefix : firstChar;
                continue;
            }
            if (isSeparatorPending && !line.isBlank()) {
                parts.add(new StringBuilder());
                isSeparatorPending = false;
            }
            parts.getLast().append(line).append('\n');
            // A line that ends in an odd number of backslashes continues on the next one.
            isContinued = line.replace("\\\\", "").endsWith("\\");
            commentPrefix = 0;
        }
        return parts;
    }

    /** Throws IllegalArgumentException if the text has a malformed escape or exceeds the {@link TextLimits}. */
    static void check(String text) {
        String[] parts = SEPARATOR.split(text, TextLimits.DOCUMENTS_MAX + 1);
        if (parts.length > TextLimits.DOCUMENTS_MAX) {
            throw new ExceededException("the text has more than " + TextLimits.DOCUMENTS_MAX + " documents");
        }
        AtomicLong pathChars = new AtomicLong();
        for (String part : parts) {
            // Spring Boot repeats a key that ends in [] for each item of its value, so limit the expanded size.
            boolean isWellFormed = load(part, (key, value) -> {
                if (key.strip().endsWith("[]")) {
                    pathChars.addAndGet(
                            key.length() * value.chars().filter(c -> c == ',').count());
                }
            });
            if (!isWellFormed) {
                throw new IllegalArgumentException("line " + firstMalformedLine(text)
                        + ": \\u must be followed by four hex digits; write a backslash as \\\\");
            }
        }
        if (pathChars.get() > TextLimits.PATH_CHARS_MAX) {
            throw new ExceededException(
                    "the key paths of all values add up to more than " + TextLimits.PATH_CHARS_MAX + " characters");
        }
    }

    private static long firstMalformedLine(String text) {
        return 1
                + text.lines()
                        .takeWhile(line -> !line.contains("\\u") || load(line, (key, value) -> {}))
                        .count();
    }

    /** Passes each entry to the consumer. Returns false on a malformed escape, the only possible syntax error. */
    private static boolean load(String text, BiConsumer<String, String> entries) {
        Properties forwardingProperties = new Properties() {
            private static final long serialVersionUID = 1L;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                entries.accept((String) key, (String) value);
                return null;
            }
        };
        try {
            forwardingProperties.load(new StringReader(text));
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
