package io.omnirelay.cli.mesh.access;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.DeleteRoleRequest;
import io.meshkit.v1.GetRoleRequest;
import io.meshkit.v1.GetRoleResponse;
import io.meshkit.v1.ListRolesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PutRoleRequest;
import io.meshkit.v1.Role;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access roles}: lists, shows, creates and deletes custom access roles. A role is a named set of
 * permissions, each an access level such as {@code mesh.read}, optionally limited to certain RPCs.
 */
@Command(
        name = "roles",
        description = "Manages custom roles. mesh.observe, mesh.read, mesh.operate and mesh.admin are built in.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class RolesCommand {
    private static final String NAME_HELP = "The role's name; a new name must not match mesh.*.";
    static final String FORCE_HELP = "Proceed even if this would remove all admin access to the registry.";

    @ParentCommand
    AccessCommand access;

    @Command(description = "Lists roles in order of name, without the built-in ones.")
    int list(
            @Mixin ListFlags flags,
            @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the name.")
                    @Nullable
                    String search) {
        return access.mesh.list(
                AccessServiceGrpc.getListRolesMethod(),
                ListRolesRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                Role.class,
                AccessTexts.ROLES,
                flags);
    }

    @Command(description = "Shows one role.")
    int get(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name) {
        return access.mesh.show(
                AccessServiceGrpc.getGetRoleMethod(),
                GetRoleRequest.newBuilder().setName(name).build(),
                GetRoleResponse::getRole);
    }

    @Command(
            description =
                    "Creates or replaces a role. It refuses to reset settings that are not specified, unless --replace"
                            + " is set.")
    int put(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(
                            names = "--permission",
                            paramLabel = "SCOPE[:VERB,...]",
                            description = "Permission to include, for example mesh.read or"
                                    + " mesh.operate:CordonPeer,UncordonPeer. Repeatable; the role allows"
                                    + " whatever any of them allows.")
                    @Nullable
                    List<String> permissions,
            @Option(names = "--description", paramLabel = "TEXT") @Nullable String description,
            @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Repeatable.") @Nullable
                    Map<String, String> labels,
            @Option(
                            names = {"-f", "--file"},
                            paramLabel = "FILE",
                            description = "Read the role from a YAML or JSON file; - for standard input.")
                    @Nullable
                    String file,
            @Option(names = "--force", description = FORCE_HELP) boolean force,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        try (Session session = access.mesh.session()) {
            var prepared = write.prepare(
                    session,
                    access.mesh.streams(),
                    RecordAdapters.ROLE,
                    Role.newBuilder().setName(name),
                    file,
                    role -> {
                        if (permissions != null) {
                            role.clearPermissions();
                            permissions.forEach(text -> role.addPermissions(AccessTexts.parsePermission(text)));
                        }
                        Optional.ofNullable(description).ifPresent(role::setDescription);
                        Optional.ofNullable(labels)
                                .ifPresent(given -> role.getMetaBuilder().putAllLabels(given));
                    },
                    flags);
            if (prepared.record().getPermissionsCount() == 0) {
                throw RegistryException.invalid(
                        "role " + name + " has no permissions",
                        "Specify at least one --permission, or a --file with permissions.");
            }
            var method = AccessServiceGrpc.getPutRoleMethod();
            access.mesh.printMutation(
                    method,
                    session.call(
                            method,
                            PutRoleRequest.newBuilder()
                                    .setRole(prepared.record())
                                    .setForce(force)
                                    .build(),
                            prepared.options()));
        }
        return 0;
    }

    @Command(description = "Deletes a role.")
    int delete(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Option(names = "--force", description = FORCE_HELP) boolean force,
            @Mixin MutationFlags flags) {
        return access.mesh.mutate(
                AccessServiceGrpc.getDeleteRoleMethod(),
                DeleteRoleRequest.newBuilder().setName(name).setForce(force).build(),
                flags,
                "delete",
                name);
    }
}
