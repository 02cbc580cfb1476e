package io.omnirelay.cli.mesh;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options with which an update of a peer or a cluster removes labels and endpoints, which are otherwise merged. */
public final class Removals {
    @Option(names = "--remove-label", paramLabel = "KEY", description = "Remove this label. Repeatable.")
    List<String> labels = List.of();

    @Option(names = "--remove-endpoint", paramLabel = "TRANSPORT", description = "Remove this endpoint. Repeatable.")
    List<String> transports = List.of();

    public List<String> labelPaths() {
        return labels.stream().map(key -> "meta.labels." + key).toList();
    }

    /** Returns true if the update concerns endpoints, and so needs the current ones. */
    public boolean changesEndpoints(List<?> given) {
        return !given.isEmpty() || !transports.isEmpty();
    }

    /** Returns the current endpoints, of which the given ones replace those with the same transport. */
    public <E> List<E> mergeEndpoints(List<E> current, List<E> given, Function<E, String> transport) {
        Map<String, List<E>> byTransport = new LinkedHashMap<>();
        for (List<E> endpoints : List.of(current, given)) {
            byTransport.putAll(endpoints.stream()
                    .collect(Collectors.groupingBy(transport, LinkedHashMap::new, Collectors.toList())));
        }
        transports.forEach(byTransport::remove);
        return byTransport.values().stream().flatMap(List::stream).toList();
    }
}
