package io.omnirelay.cli.mesh.policies;

import io.meshkit.v1.ActionPolicy;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordName;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code omnirelay mesh policies}: manages action policies, which make the registry reject certain RPCs unless the
 * caller gives a reason, a change ticket, or other people's approvals. The API calls an RPC name a "verb".
 */
@Manages(RecordGroup.POLICIES)
@Command(
        name = "policies",
        description = "Manages policies that require a reason, a change ticket or approvals for changes.",
        addMethodSubcommands = false)
public final class PoliciesCommand {

    @Command(
            description = "Creates or replaces a policy. It refuses to reset settings that are not specified, unless"
                    + " --replace is set.")
    int put(@Mixin RecordName name, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        try (Session session = name.mesh().session()) {
            ActionPolicy policy = write.prepare(session, name.setIn(ActionPolicy.newBuilder()), _ -> {}, flags)
                    .build();
            if (policy.getVerbsCount() == 0) {
                throw OptionValues.missing("--rpc", "at least one RPC, for example DrainPeer, Delete* or *");
            }
            write.send(session, policy);
        }
        return 0;
    }
}
