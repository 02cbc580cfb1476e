package io.omnirelay.cli.mesh.access;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.client.MeshKitClient;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.AccessToken;
import io.meshkit.v1.Binding;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.GrantAccessRequest;
import io.meshkit.v1.ListBindingsRequest;
import io.meshkit.v1.ListTokensRequest;
import io.meshkit.v1.MutationOptions;
import io.meshkit.v1.RevokeAccessRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.kinds.RecordGroup;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.TextTable;
import io.omnirelay.transport.internal.formats.Inline;
import io.omnirelay.transport.internal.formats.JsonWriter;
import io.omnirelay.transport.internal.formats.Mapping;
import java.util.List;
import java.util.TreeSet;

/**
 * Implements the {@code mesh access} commands that span several bindings and tokens: showing the access of a
 * principal, removing the expiry of its bindings, and listing the principals that may call an RPC. As in Kubernetes
 * RBAC, a principal is an authenticated identity, and a binding grants a role to a principal or group.
 */
final class PrincipalAccess {
    /** Starts the description of a token from {@code access grant}. Stored tokens have it, so it must not change. */
    static final String GRANT_MARKER = "access grant";

    /** {@code access grant} creates its bindings at most this long before it issues the token. */
    private static final long SAME_GRANT_TOLERANCE_MS = 10_000;

    private final MeshCommand mesh;

    PrincipalAccess(MeshCommand mesh) {
        this.mesh = mesh;
    }

    static List<Binding> listBindings(MeshKitClient client, String principal) {
        return client.access()
                .bindings(
                        ListBindingsRequest.newBuilder().setPrincipal(principal).build())
                .toList();
    }

    static List<AccessToken> listTokens(MeshKitClient client, String principal) {
        return client.access()
                .tokens(ListTokensRequest.newBuilder().setPrincipal(principal).build())
                .toList();
    }

    /** Shows the bindings that name the principal, and its tokens. */
    int show(String principal) {
        try (Session session = mesh.session()) {
            List<Binding> bindings = listBindings(session.client(), principal);
            List<AccessToken> tokens = listTokens(session.client(), principal);
            if (mesh.global().format() == Format.TABLE) {
                print(RecordGroup.BINDINGS.table(), bindings);
                print(RecordGroup.TOKENS.table(), tokens);
            } else {
                Mapping json = Mapping.of("principal", principal)
                        .with("bindings", toJsonArray(bindings))
                        .with("tokens", toJsonArray(tokens));
                mesh.streams().out().print(Json.format(mesh.global().format(), json));
            }
        }
        return 0;
    }

    int unblock(String principal, MutationFlags flags) {
        try (Session session = mesh.session()) {
            List<Binding> blocks = listBindings(session.client(), principal).stream()
                    .filter(Binding::getBlocked)
                    .toList();
            if (blocks.isEmpty()) {
                throw RegistryException.of(
                        ErrorCode.NOT_FOUND,
                        principal + " is not blocked",
                        "To see the blocks, run: omnirelay mesh access bindings list");
            }
            flags.confirm("unblock", principal, mesh.streams());
            var method = AccessServiceGrpc.getRevokeAccessMethod();
            for (Binding block : blocks) {
                RevokeAccessRequest request =
                        RevokeAccessRequest.newBuilder().setId(block.getId()).build();
                var response = session.call(method, request, flags.optionsIfUnchanged(block.getMeta()));
                mesh.print(response, () -> {
                    mesh.streams()
                            .out()
                            .println(principal + ": " + MeshCommand.outcome("unblocked", response.getResult()));
                    MeshCommand.printRequirements(response.getResult(), mesh.streams());
                });
            }
        }
        return 0;
    }

    private static Inline toJsonArray(List<? extends Message> records) {
        return new Inline(
                records.stream().map(Json::indented).map(JsonWriter::raw).toList());
    }

    private void print(TextTable<Message> table, List<? extends Message> rows) {
        TextTable<Message>.Printer printer = table.printer(mesh.streams());
        rows.forEach(printer::add);
        printer.finish();
    }

    /**
     * Removes the expiry of the bindings that {@code access grant} created together with the token, and prints a note
     * for the principal's other expiring bindings.
     */
    void removeBindingExpiry(AccessToken token, MutationFlags flags) {
        MutationOptions options = MutationOptions.newBuilder()
                .setReason(flags.options().getReason())
                .setChangeTicket(flags.options().getChangeTicket())
                .build();
        try (Session session = mesh.session()) {
            for (Binding binding : listBindings(session.client(), token.getPrincipal())) {
                long expiresAtMs = Timestamps.toMillis(binding.getExpiresAt());
                if (expiresAtMs <= session.clock().nowMs()) {
                    continue;
                }
                String name = "binding " + binding.getId();
                // A binding belongs to the same grant as the token if both expire at almost the same time. The
                // difference can be negative, because the CLI only estimates the registry's clock.
                long gapMs = Math.abs(Timestamps.toMillis(token.getExpiresAt()) - expiresAtMs);
                if (!token.getDescription().startsWith(GRANT_MARKER) || gapMs > SAME_GRANT_TOLERANCE_MS) {
                    mesh.streams()
                            .note(name + " still expires at " + Timestamps.toString(binding.getExpiresAt())
                                    + ". If the token needs it, grant it again without an expiry.");
                } else if (flags.changesNothing()) {
                    mesh.textOut().println("dry run, would remove the expiry of " + name);
                } else {
                    session.call(
                            AccessServiceGrpc.getGrantAccessMethod(),
                            GrantAccessRequest.newBuilder()
                                    .setBinding(binding.toBuilder().clearExpiresAt())
                                    .build(),
                            options.toBuilder()
                                    .setExpectedVersion(binding.getMeta().getVersion())
                                    .build());
                    mesh.textOut().println("removed the expiry of " + name);
                }
            }
        }
    }

    /** Prints the principals and groups that may call an RPC, by calling CanI for each one that has a binding. */
    int listAllowed(CanIRequest checkRequest) {
        try (Session session = mesh.session()) {
            TreeSet<String> allowedSubjects = new TreeSet<>();
            TreeSet<String> checkedSubjects = new TreeSet<>();
            session.client()
                    .access()
                    .bindings(ListBindingsRequest.getDefaultInstance())
                    .forEach(binding -> {
                        String subject = binding.hasGroup() ? "group " + binding.getGroup() : binding.getPrincipal();
                        if (checkedSubjects.add(subject) && isAllowed(session, binding, checkRequest)) {
                            allowedSubjects.add(subject);
                        }
                    });
            if (mesh.global().format() == Format.TABLE) {
                allowedSubjects.forEach(mesh.streams().out()::println);
            } else {
                Inline json = new Inline(Mapping.of("allowed", allowedSubjects));
                mesh.streams().out().print(Json.format(mesh.global().format(), json));
            }
        }
        return 0;
    }

    /** Checks a binding's subject. A group is checked through a fictitious principal that is only in that group. */
    private static boolean isAllowed(Session session, Binding binding, CanIRequest checkRequest) {
        CanIRequest.Builder request = checkRequest.toBuilder();
        if (binding.hasGroup()) {
            request.setPrincipal("a member of " + binding.getGroup()).addGroups(binding.getGroup());
        } else {
            request.setPrincipal(binding.getPrincipal());
        }
        CanIResponse response = session.call(AccessServiceGrpc.getCanIMethod(), request.build());
        return response.getAllowed();
    }
}
