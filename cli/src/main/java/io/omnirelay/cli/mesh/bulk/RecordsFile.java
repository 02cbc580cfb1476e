package io.omnirelay.cli.mesh.bulk;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.cli.adapters.RecordAdapter;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.file.Records;
import io.omnirelay.cli.output.Streams;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that select the input file of {@code mesh import}, {@code apply} and {@code diff}, and the kinds of
 * records to read from it. The file is given as an argument or, as in kubectl, with {@code -f}.
 */
final class RecordsFile {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "YAML or JSON file of kind Mesh, or Consul services in JSON; - for standard input.")
    @Nullable
    String fileArgument;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            description = "Same as the FILE argument.")
    @Nullable
    String fileOption;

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

    Records open(Streams streams) {
        List<RecordAdapter> kinds = RecordAdapters.selectByListNames(onlyKinds);
        return Records.open(name(), streams.in(), kinds, nodeAddress, streams::note);
    }

    /**
     * Returns the file name.
     *
     * @throws RegistryException INVALID_REQUEST unless exactly one of FILE and -f is given
     */
    String name() {
        String name = fileArgument == null ? fileOption : fileArgument;
        if (name == null || (fileArgument != null && fileOption != null)) {
            throw RegistryException.of(
                    ErrorCode.INVALID_REQUEST,
                    "exactly one file is required",
                    "Specify one file, such as -f mesh.yaml, or - for standard input.");
        }
        return name;
    }
}
