package io.meshkit.process;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Shell scripts that stand in for programs which this module cannot depend on. */
final class Scripts {
    /** Writes the files of a quorum, and notes each call in the file {@code $CALLS}. */
    private static final String OMNIRELAY = """
            data=${3#--data=}
            case "$2 $4" in
              "up --fail") echo 'the port is taken'; status=1 ;;
              up*) mkdir -p "$data/node-1"; echo secret > "$data/ca.key"; echo started > "$data/node-1/console.log" ;;
            esac
            echo "$2${4:+ $4}" >> "$CALLS"
            if [ "$4" = --hang ]; then echo hanging >> "$CALLS"; exec sleep 600; fi
            exit ${status:-0}
            """;

    private Scripts() {}

    static Omnirelay omnirelay(Path calls) {
        return new Omnirelay(List.of("sh", "-c", OMNIRELAY, "omnirelay"), Map.of("CALLS", calls.toString()));
    }

    static SupervisedProcess node(Path directory, String id, String script) {
        return SupervisedProcess.of(
                id,
                new BackgroundProcess.Spec(
                        List.of("sh", "-c", script), directory, directory.resolve(id + ".log"), Map.of()));
    }
}
