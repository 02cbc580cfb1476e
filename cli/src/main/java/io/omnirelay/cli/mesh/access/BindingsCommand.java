package io.omnirelay.cli.mesh.access;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GetBindingResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.doctor.IsolationChecks;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access bindings}: lists, shows, creates and revokes role bindings. As in Kubernetes RBAC, a
 * binding grants a role to a principal (an authenticated identity) or a group.
 */
@Command(
        name = "bindings",
        description = "Manages bindings, which grant roles to principals and groups.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class BindingsCommand {
    private static final String ID_HELP = "The binding's id.";

    @ParentCommand
    AccessCommand access;

    @Command(description = "Lists bindings in order of id.")
    int list(
            @Mixin ListFlags flags,
            @Option(names = "--principal", paramLabel = "PRINCIPAL", description = "Filter by principal (exact match).")
                    @Nullable
                    String principal,
            @Option(names = "--group", paramLabel = "GROUP", description = "Filter by group (exact match).") @Nullable
                    String group,
            @Option(names = "--role", paramLabel = "ROLE", description = "Filter by role (exact match).") @Nullable
                    String role,
            @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the id.") @Nullable
                    String search) {
        return access.mesh.list(
                AccessServiceGrpc.getListBindingsMethod(),
                ListBindingsRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setPrincipal(Texts.orEmpty(principal))
                        .setGroup(Texts.orEmpty(group))
                        .setRole(Texts.orEmpty(role))
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                Binding.class,
                AccessTexts.BINDINGS,
                flags);
    }

    @Command(description = "Shows one binding.")
    int get(@Parameters(paramLabel = "ID", description = ID_HELP) String id) {
        return access.mesh.show(
                AccessServiceGrpc.getGetBindingMethod(),
                GetBindingRequest.newBuilder().setId(id).build(),
                GetBindingResponse::getBinding);
    }

    @Command(
            name = "create",
            description = "Grants a role to a principal or group; replaces any binding with the same id.")
    int grant(
            @Mixin BindingFields fields,
            @Option(names = "--force", description = RolesCommand.FORCE_HELP) boolean force,
            @Mixin MutationFlags flags) {
        try (Session session = access.mesh.session()) {
            Binding binding = fields.toBinding(access.mesh.streams(), session.clock());
            // Warns or fails if a service selects its peers by labels alone, which would defeat a --peer-role
            // restriction.
            IsolationChecks.checkBeforeGrant(session, List.of(binding), access.mesh.streams()::note);
            access.mesh.mutate(
                    session,
                    AccessServiceGrpc.getGrantAccessMethod(),
                    GrantAccessRequest.newBuilder()
                            .setBinding(binding)
                            .setForce(force)
                            .build(),
                    flags);
        }
        return 0;
    }

    @Command(
            name = "delete",
            description = "Revokes a binding. Changes that are applied afterwards are authorized without it.")
    int revoke(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Option(names = "--force", description = RolesCommand.FORCE_HELP) boolean force,
            @Mixin MutationFlags flags) {
        flags.confirm("revoke", id, access.mesh.streams());
        return access.mesh.mutate(
                AccessServiceGrpc.getRevokeAccessMethod(),
                RevokeAccessRequest.newBuilder().setId(id).setForce(force).build(),
                flags,
                response -> EarlierBindings.warnIfInSet(response.getBinding(), access.mesh.streams()));
    }
}
