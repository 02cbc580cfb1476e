package io.omnirelay.cli.mesh.access;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.Role;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordName;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.kinds.Manages;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code omnirelay mesh access roles}: lists, shows, creates and deletes custom access roles. A role is a named set of
 * permissions, each an access level such as {@code mesh.read}, optionally limited to certain RPCs.
 */
@Manages(RecordGroup.ROLES)
@Command(
        name = "roles",
        description = "Manages custom roles. mesh.observe, mesh.read, mesh.operate and mesh.admin are built in.",
        addMethodSubcommands = false)
public final class RolesCommand {

    @Command(
            description =
                    "Creates or replaces a role. It refuses to reset settings that are not specified, unless --replace"
                            + " is set.")
    int put(@Mixin RecordName name, @Mixin RecordWrite write, @Mixin MutationFlags flags) {
        try (Session session = name.mesh().session()) {
            Role role = write.prepare(session, name.setIn(Role.newBuilder()), _ -> {}, flags)
                    .build();
            if (role.getPermissionsCount() == 0) {
                throw RegistryException.invalid(
                        "role " + name.value() + " has no permissions",
                        "Specify at least one --permission, or a --file with permissions.");
            }
            write.send(session, role);
        }
        return 0;
    }
}
