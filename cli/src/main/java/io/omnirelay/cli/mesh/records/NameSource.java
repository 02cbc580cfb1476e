package io.omnirelay.cli.mesh.records;

import io.meshkit.api.NameSuggester;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Says which names an argument of a {@code mesh} command takes.
 *
 * @param group the records whose names it takes, or null if it takes a namespace
 * @param namespace the namespace of the shards or workers; otherwise empty
 */
public record NameSource(@Nullable RecordGroup group, String namespace) {
    /** Returns the source for an argument of a parsed command, or empty if the argument is not an existing name. */
    public static Optional<NameSource> of(CommandSpec command, ArgSpec argument) {
        String label = argument.paramLabel();
        if (label.equals("NAMESPACE")) {
            return Optional.of(new NameSource(null, ""));
        }
        if (label.equals("PEER")) {
            return Optional.of(new NameSource(RecordGroup.PEERS, ""));
        }
        if (argument instanceof OptionSpec option) {
            return option.longestName().equals("--cluster")
                    ? Optional.of(new NameSource(RecordGroup.CLUSTERS, ""))
                    : Optional.empty();
        }
        if (command.name().equals("create")) {
            return Optional.empty();
        }
        return RecordGroup.of(command.parent().userObject().getClass())
                .filter(group -> group.descriptor().keys().getLast().label().equals(label))
                .map(group ->
                        new NameSource(group, group.descriptor().keys().size() == 1 ? "" : firstArgument(command)));
    }

    private static String firstArgument(CommandSpec command) {
        return Objects.toString(command.positionalParameters().getFirst().getValue(), "");
    }

    /** Returns up to a page of the names that begin with the prefix. */
    public List<String> startingWith(String prefix, NameLookup lookup) {
        return search(prefix, lookup).stream()
                .filter(name -> name.startsWith(prefix))
                .toList();
    }

    /** Returns the name that is most like the given one, or empty if none is close or that name exists. */
    public Optional<String> similarTo(String name, NameLookup lookup) {
        List<String> candidates = new ArrayList<>(search("", lookup));
        if (group != null && candidates.size() >= NameLookup.PAGE_SIZE) {
            // There are too many to compare. A single typing error leaves one half of the name intact.
            candidates.addAll(search(name.substring(0, name.length() / 2), lookup));
            candidates.addAll(search(name.substring(name.length() / 2), lookup));
        }
        return candidates.contains(name) ? Optional.empty() : NameSuggester.closest(name, candidates);
    }

    private List<String> search(String text, NameLookup lookup) {
        return group == null ? lookup.namespaces() : lookup.names(group, namespace, text);
    }
}
