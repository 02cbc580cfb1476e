package io.omnirelay.cli;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.ErrorDetail;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.records.HistoryCommand;
import io.omnirelay.cli.mesh.records.RecordGroup;
import io.omnirelay.cli.mesh.records.WatchCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Gives each {@link RecordGroup} the commands {@code watch} and {@code history}, and {@code create} and
 * {@code update} if it has {@code put}, unless it declares them itself. They work in the same way for every kind of
 * record.
 */
final class SharedVerbs {
    private SharedVerbs() {}

    /** Returns the names and descriptions of the commands to add to a group that declares the given ones. */
    static Map<String, String> missingFrom(Class<?> groupClass, List<String> declaredNames) {
        Map<String, String> verbs = new LinkedHashMap<>();
        RecordGroup.of(groupClass).ifPresent(group -> {
            if (declaredNames.contains("put")) {
                verbs.put(
                        "create",
                        "Creates a new " + group.noun() + ". Unlike put, it fails if the " + group.noun() + " exists.");
            }
            if (declaredNames.contains("put") && group != RecordGroup.CONFIG) {
                verbs.put(
                        "update",
                        "Changes the specified fields of a " + group.noun()
                                + ", and keeps the others. A list is replaced, and labels are merged.");
            }
            verbs.put("watch", WatchCommand.description(group));
            verbs.put("history", HistoryCommand.description(group));
        });
        verbs.keySet().removeAll(declaredNames);
        return verbs;
    }

    /** @param put builds a new instance of the group's {@code put} command */
    static CommandLine build(Class<?> groupClass, String name, Supplier<CommandLine> put) {
        RecordGroup group = RecordGroup.of(groupClass).orElseThrow();
        return switch (name) {
            case "watch" -> WatchCommand.of(group);
            case "history" -> HistoryCommand.of(group);
            case "create" -> createOnly(asVerb(put.get(), RecordWrite.Verb.CREATE));
            case "update" -> asVerb(put.get(), RecordWrite.Verb.UPDATE);
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** Replaces the registry's hint for an existing record, which refers to a request field that the user did not set. */
    static ErrorDetail withHintToPut(ErrorDetail detail, CommandSpec command) {
        boolean hasPut = List.of("create", "put").contains(command.name())
                && command.mixins().values().stream()
                        .anyMatch(mixin -> mixin.userObject() instanceof MutationFlags flags && flags.createsOnly);
        return hasPut && detail.getCode().equals(ErrorCode.ALREADY_EXISTS.name())
                ? detail.toBuilder()
                        .setHint(
                                command.mixins().values().stream()
                                                .anyMatch(mixin -> mixin.userObject() instanceof RecordWrite)
                                        ? "To change it, use update. To replace it, use put --replace."
                                        : "To replace it, use put instead of create.")
                        .build()
                : detail;
    }

    private static CommandLine asVerb(CommandLine put, RecordWrite.Verb verb) {
        RecordWrite.configure(put.getCommandSpec(), verb);
        // The notes of put are about replacing a record.
        put.getCommandSpec().usageMessage().footer(new String[0]);
        return put;
    }

    private static CommandLine createOnly(CommandLine put) {
        for (CommandSpec mixin : put.getCommandSpec().mixins().values()) {
            if (mixin.userObject() instanceof MutationFlags flags) {
                flags.createsOnly = true;
            }
        }
        return put;
    }
}
