package io.omnirelay.cli.mesh.access;

import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.Binding;
import io.meshkit.v1.GetBindingRequest;
import io.meshkit.v1.GetBindingResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.RevokeAccessRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.doctor.IsolationChecks;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Streams;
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
            description =
                    "Grants a role to a principal or group. With the id of an existing binding, it refuses to drop a restriction or an expiry, unless --replace is set.")
    int grant(
            @Mixin BindingFields fields,
            @Option(names = "--force", description = RolesCommand.FORCE_HELP) boolean force,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        return write(Binding.newBuilder(), fields, force, write, flags);
    }

    @Command(
            description =
                    "Changes the specified fields of a binding, and keeps the others. A list is replaced, and labels are merged.")
    int update(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin BindingFields fields,
            @Option(names = "--force", description = RolesCommand.FORCE_HELP) boolean force,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        if (fields.id != null) {
            throw OptionValues.conflict("ID", "--id");
        }
        return write(Binding.newBuilder().setId(id), fields, force, write, flags);
    }

    private int write(
            Binding.Builder named, BindingFields fields, boolean force, RecordWrite write, MutationFlags flags) {
        Streams streams = access.mesh.streams();
        try (Session session = access.mesh.session()) {
            var prepared = write.prepare(
                    session,
                    streams,
                    RecordAdapters.BINDING,
                    named,
                    fields.file,
                    binding -> fields.applyTo(binding, session.clock()),
                    flags);
            Binding binding = BindingFields.complete(prepared.record());
            // Warns or fails if a service selects its peers by labels alone, which would defeat a --peer-role
            // restriction.
            IsolationChecks.checkBeforeGrant(session, List.of(binding), streams::note);
            var method = AccessServiceGrpc.getGrantAccessMethod();
            access.mesh.printMutation(
                    method,
                    session.call(
                            method,
                            GrantAccessRequest.newBuilder()
                                    .setBinding(binding)
                                    .setForce(force)
                                    .build(),
                            prepared.options()));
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
                flags);
    }
}
