package io.omnirelay.cli.input;

import io.meshkit.api.RegistryException;
import io.omnirelay.transport.json.Suggestions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.Node;

/**
 * Collects the validation errors ("faults") of one YAML input file of the CLI, each with its line and column, so that
 * they can be reported together. Not thread-safe.
 */
public final class Faults {
    private static final int SHOWN_MAX = 20;
    private static final int PATH_CHARS_MAX = 256;
    private static final Comparator<Fault> BY_POSITION =
            Comparator.comparingInt(Fault::line).thenComparingInt(Fault::column);

    private final String file;
    /**
     * The first errors by position. The rest are only counted, because YAML aliases can repeat an error without limit.
     */
    private final List<Fault> firstFaults = new ArrayList<>();

    private long count;

    /** One validation error with its position in the file. */
    private record Fault(int line, int column, String text) {}

    public Faults(String file) {
        this.file = file;
    }

    /**
     * Records an error at the position of a YAML node.
     *
     * @param path the field's path, such as peers[3].zone; may be empty
     */
    public void add(Node location, String path, String problem) {
        add(location.getStartMark(), path, problem);
    }

    public void add(Mark location, String path, String problem) {
        int line = location.getLine() + 1;
        int column = location.getColumn() + 1;
        String positionPrefix = "line " + line + ", column " + column + ": ";
        firstFaults.add(new Fault(line, column, positionPrefix + (path.isEmpty() ? "" : path + ": ") + problem));
        count++;
        if (firstFaults.size() > SHOWN_MAX) {
            firstFaults.sort(BY_POSITION);
            firstFaults.removeLast();
        }
    }

    /** Appends a field name to a path. A long path is truncated at the front, to bound memory use. */
    static String childPath(String path, String name) {
        String fullPath = path.isEmpty() ? name : path + "." + name;
        return fullPath.length() <= PATH_CHARS_MAX
                ? fullPath
                : "…" + fullPath.substring(fullPath.length() - PATH_CHARS_MAX);
    }

    public void addUnknownField(Node location, String path, String name, Collection<String> validNames) {
        String suggestion = Suggestions.closest(name, validNames)
                .map(field -> "; did you mean " + field + "?")
                .orElse("");
        add(location, path, "unknown field" + suggestion);
    }

    public boolean isEmpty() {
        return firstFaults.isEmpty();
    }

    /** Throws INVALID_REQUEST with the first twenty errors, if there are any. */
    public void throwIfAny() {
        if (!firstFaults.isEmpty()) {
            throw asException();
        }
    }

    RegistryException asException() {
        List<String> texts =
                firstFaults.stream().sorted(BY_POSITION).map(Fault::text).toList();
        String problems = texts.size() == 1 ? texts.get(0) : count + " errors:\n  " + String.join("\n  ", texts);
        if (count > SHOWN_MAX) {
            problems += "\n  and " + (count - SHOWN_MAX) + " more";
        }
        return InputErrors.invalidContent(file, problems);
    }
}
