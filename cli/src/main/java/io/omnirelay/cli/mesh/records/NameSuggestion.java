package io.omnirelay.cli.mesh.records;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.common.GlobalOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.output.ShellWord;
import io.omnirelay.cli.output.Streams;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Adds "Did you mean" to the error of a command whose record was not found. */
public final class NameSuggestion {
    private static final Duration TIME_LIMIT_DEFAULT = Duration.ofSeconds(2);

    private NameSuggestion() {}

    /** Returns the error with a similar name in its hint, or unchanged if there is none or the lookup fails. */
    public static ErrorDetail addTo(RegistryException error, CommandSpec command, Streams streams) {
        ErrorDetail detail = error.detail();
        Optional<MeshCommand> mesh =
                error.code() == ErrorCode.NOT_FOUND ? MeshCommand.above(command) : Optional.empty();
        if (mesh.isEmpty()) {
            return detail;
        }
        Map<NameSource, String> typedNames = new LinkedHashMap<>();
        for (PositionalParamSpec argument : command.positionalParameters()) {
            for (String value : argument.originalStringValues()) {
                NameSource.of(command, argument).ifPresent(source -> typedNames.put(source, value));
            }
        }
        return findSimilar(typedNames, mesh.get().global(), streams)
                .map(name -> detail.toBuilder()
                        .setHint(("Did you mean " + ShellWord.quote(name) + "? " + detail.getHint()).strip())
                        .build())
                .orElse(detail);
    }

    private static Optional<String> findSimilar(
            Map<NameSource, String> typedNames, GlobalOptions global, Streams streams) {
        if (typedNames.isEmpty()) {
            return Optional.empty();
        }
        try (Session session = Session.open(global, streams.silenced(), TIME_LIMIT_DEFAULT)) {
            NameLookup lookup = new NameLookup(session, session.settings().deadline());
            return typedNames.entrySet().stream()
                    .flatMap(typed -> typed.getKey().similarTo(typed.getValue(), lookup).stream())
                    .findFirst();
        } catch (RegistryException | UncheckedIOException e) {
            // The user needs the original error, and not this one.
            return Optional.empty();
        }
    }
}
