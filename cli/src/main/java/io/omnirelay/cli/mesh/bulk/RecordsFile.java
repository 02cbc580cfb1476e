package io.omnirelay.cli.mesh.bulk;

import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.output.Streams;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that select the input files of {@code mesh import}, {@code apply} and {@code diff}, and the kinds of
 * records to read from them. Files are given as arguments or, as in kubectl, with {@code -f}.
 */
final class RecordsFile {
    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description =
                    "YAML or JSON file of kind Mesh, Consul services in JSON, or a directory of such files; - for standard input.")
    List<String> fileArguments = List.of();

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            description = "Same as the FILE argument. Repeatable.")
    List<String> fileOptions = List.of();

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "KIND",
            completionCandidates = Kinds.class,
            description = "Records of these kinds only: ${COMPLETION-CANDIDATES}.")
    @Nullable
    List<String> onlyKinds;

    @Option(
            names = "--node-address",
            paramLabel = "HOST",
            description = "For Consul services without an address: that of the node that they run on.")
    String nodeAddress = "";

    /** Lists the values of {@code --only} for the help text. */
    static final class Kinds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return RecordAdapters.listNames().iterator();
        }
    }

    List<RecordAdapter> kinds() {
        return RecordAdapters.selectByListNames(onlyKinds);
    }

    Records open(Streams streams) {
        return Records.open(names(), streams.in(), kinds(), nodeAddress, streams::note);
    }

    /** Returns a short description of the input, for the audit history. */
    String describe() {
        List<String> names = names();
        return names.getFirst() + (names.size() == 1 ? "" : " and " + (names.size() - 1) + " more");
    }

    private List<String> names() {
        List<String> names =
                Stream.concat(fileOptions.stream(), fileArguments.stream()).toList();
        if (names.isEmpty()) {
            throw OptionValues.missing("FILE", "a file or a directory, such as -f mesh.yaml, or - for standard input");
        }
        return names;
    }
}
