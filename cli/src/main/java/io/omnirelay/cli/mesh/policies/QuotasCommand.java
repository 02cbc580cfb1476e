package io.omnirelay.cli.mesh.policies;

import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordName;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code omnirelay mesh quotas}: manages the limits on how many shards (units of work that the registry assigns to
 * service instances) each namespace may contain.
 */
@Manages(RecordGroup.QUOTAS)
@Command(
        name = "quotas",
        description = "Manages quotas on the number of shards per namespace.",
        addMethodSubcommands = false)
public final class QuotasCommand {

    @Command(description = "Creates or replaces the quota of a namespace. Existing shards are kept.")
    int put(@Mixin RecordName name, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        if (!write.fields.isGiven("--shards-max") && !write.isUpdate()) {
            throw OptionValues.missing("--shards-max", "the maximum number of shards");
        }
        return write.run(name, flags);
    }
}
