package io.omnirelay.agent.process;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The process state (environment, descriptors, signals and limits) with which the user started {@code omnirelay}. Child
 * commands, such as those of {@code mesh run}, must inherit it unchanged. The launcher shell script and the JVM both
 * alter it, so the script first records it in environment variables, which this class parses.
 *
 * <p>A <em>raw</em> string holds undecoded bytes, one per character (ISO 8859-1), so that no byte is lost.
 *
 * @param environment raw {@code NAME=VALUE} entries, in their original order
 * @param descriptors the open file descriptors
 * @param blockedSignals the signal mask; bit n - 1 stands for signal n
 * @param ignoredSignals the ignored signals in the same form; empty if the system does not show them
 * @param openFiles the soft limit on open files, which the JVM raises
 * @param stackKiB the soft limit on the stack, which the launcher may change
 */
record InheritedProcessState(
        List<String> environment,
        Set<Integer> descriptors,
        long blockedSignals,
        OptionalLong ignoredSignals,
        OptionalLong openFiles,
        OptionalLong stackKiB) {
    /** The system property with the number of {@code OMNIRELAY_CALLER_n} variables that hold the recorded state. */
    private static final String PART_COUNT_PROPERTY = "omnirelay.caller.parts";

    /** The encoding in which the JVM has decoded its arguments and its environment. */
    static final Charset ENCODING = Charset.forName(System.getProperty("sun.jnu.encoding"), StandardCharsets.UTF_8);

    /** True if the launcher script started this JVM; false in a test runner or another host program. */
    static final boolean STARTED_BY_LAUNCHER = System.getProperty(PART_COUNT_PROPERTY) != null;

    static final InheritedProcessState CURRENT = readRecordedState().orElseGet(InheritedProcessState::ofJvm);

    private static Optional<InheritedProcessState> readRecordedState() {
        StringBuilder encoded = new StringBuilder();
        for (int part = 1; part <= Integer.getInteger(PART_COUNT_PROPERTY, 0); part++) {
            encoded.append(System.getenv().getOrDefault("OMNIRELAY_CALLER_" + part, ""));
        }
        String recordedText = new String(Base64.getDecoder().decode(encoded.toString()), StandardCharsets.ISO_8859_1);
        return recordedText.isEmpty() ? Optional.empty() : Optional.of(parse(recordedText));
    }

    /**
     * Parses the launcher's text: {@code NAME: VALUE} lines, an empty line, and the NUL-terminated environment
     * variables.
     */
    private static InheritedProcessState parse(String recordedText) {
        String[] sections = recordedText.split("\n\n", 2);
        Map<String, String> fields = new HashMap<>();
        for (String line : sections[0].split("\n", -1)) {
            String[] field = line.split(":", 2);
            fields.put(field[0], field[1].strip());
        }
        String ignoredSignals = fields.get("SigIgn");
        return new InheritedProcessState(
                split(sections[1], "\0"),
                split(fields.getOrDefault("Descriptors", ""), " ").stream()
                        .map(Integer::valueOf)
                        .collect(Collectors.toSet()),
                Long.parseUnsignedLong(fields.getOrDefault("SigBlk", "0"), 16),
                ignoredSignals == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(Long.parseUnsignedLong(ignoredSignals, 16)),
                parseLimit(fields.getOrDefault("OpenFiles", "")),
                parseLimit(fields.getOrDefault("StackKiB", "")));
    }

    private static OptionalLong parseLimit(String text) {
        return text.matches("\\d{1,15}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    private static List<String> split(String text, String separator) {
        return Arrays.stream(text.split(separator, -1))
                .filter(part -> !part.isEmpty())
                .toList();
    }

    /** Falls back to the JVM's own state, and undoes only the launcher's change of the locale. */
    private static InheritedProcessState ofJvm() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        String locale = System.getProperty("omnirelay.user.lc-all");
        if (locale != null) {
            variables.compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale);
        }
        OptionalLong unknown = OptionalLong.empty();
        return new InheritedProcessState(toRawEntries(variables), Set.of(0, 1, 2), 0, unknown, unknown, unknown);
    }

    /** Returns the raw entries of the caller's environment, with these variables added or replaced. */
    List<String> environmentWith(Map<String, String> variables) {
        List<String> entries = new ArrayList<>(environment);
        entries.removeIf(entry -> variables.containsKey(entry.split("=", 2)[0]));
        entries.addAll(toRawEntries(variables));
        return entries;
    }

    static List<String> toRawEntries(Map<String, String> variables) {
        return variables.entrySet().stream()
                .map(variable -> toRaw(variable.getKey() + "=" + variable.getValue()))
                .toList();
    }

    boolean ignores(int signal) {
        return ((ignoredSignals.orElse(0) >>> (signal - 1)) & 1) == 1;
    }

    static String toRaw(String text) {
        Charset encoding = ENCODING.newEncoder().canEncode(text) ? ENCODING : StandardCharsets.UTF_8;
        return new String(text.getBytes(encoding), StandardCharsets.ISO_8859_1);
    }
}
