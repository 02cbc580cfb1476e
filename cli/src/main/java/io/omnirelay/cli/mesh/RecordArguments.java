package io.omnirelay.cli.mesh;

import io.omnirelay.cli.mesh.kinds.RecordDescriptor;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** A mixin whose arguments come from the descriptor of its command's kind of record. */
@Command // picocli accepts only annotated mixins.
@SuppressWarnings("NullAway.Init") // The fields are set while the command is built.
public abstract class RecordArguments {

    CommandSpec command;
    RecordGroup group;
    RecordDescriptor<?> descriptor;

    /** Adds the arguments of each such mixin to the command, which must have its name. */
    public static void addAll(CommandSpec command, @Nullable RecordGroup group) {
        for (CommandSpec mixin : List.copyOf(command.mixins().values())) {
            if (mixin.userObject() instanceof RecordArguments arguments) {
                arguments.attach(command, group);
            }
        }
    }

    /** Keeps a group that the mixin was created with. */
    final void attach(CommandSpec mixee, @Nullable RecordGroup groupOfCommand) {
        command = mixee;
        group = Objects.requireNonNullElse(group, groupOfCommand);
        descriptor = group.descriptor();
        addArguments();
    }

    abstract void addArguments();

    public final RecordGroup group() {
        return group;
    }

    public final MeshCommand mesh() {
        return MeshCommand.above(command).orElseThrow();
    }
}
