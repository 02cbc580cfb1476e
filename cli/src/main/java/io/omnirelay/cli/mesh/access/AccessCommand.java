package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.EndAccessRequest;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.tables.AccessTexts;
import io.omnirelay.cli.output.Json;
import io.omnirelay.cli.output.Streams;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh access}: inspects and revokes permissions, and groups the commands for roles, bindings and
 * tokens. As in Kubernetes RBAC, a binding grants a role to a principal (an authenticated identity) or a group. A
 * "verb" in the API is the name of an RPC.
 */
@Command(
        name = "access",
        description = "Manages access control: roles, bindings and tokens.",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // picocli sets the parent command.
public final class AccessCommand {

    private static final String RPC_HELP = "RPC name from the API, for example CordonPeer.";
    private static final String PRINCIPAL_HELP =
            "Principal name as shown in the audit history; for a client certificate, its SPIFFE id.";

    @ParentCommand
    MeshCommand mesh;

    @IgnoredOptions("--consistency")
    @Command(description = "Shows your principal, the credential that authenticated you, and your bindings.")
    int whoami() {
        return mesh.view(
                QuorumServiceGrpc.getWhoAmIMethod(),
                WhoAmIRequest.getDefaultInstance(),
                identity -> AccessTexts.printWhoAmI(identity, mesh.streams()));
    }

    @IgnoredOptions("--consistency")
    @Command(description = "Shows the bindings that name a principal, and its tokens.")
    int show(@Parameters(paramLabel = "PRINCIPAL", description = PRINCIPAL_HELP) String principal) {
        return new PrincipalAccess(mesh).show(principal);
    }

    @Command(
            description = {
                "Ends all access of a principal in every region: its bindings, credentials and approval votes.",
                "A principal with a JWT or a certificate is also blocked, so that it loses the rights of its groups."
            })
    int end(
            @Parameters(paramLabel = "PRINCIPAL", description = PRINCIPAL_HELP) String principal,
            @Option(
                            names = "--allow-unknown-subject",
                            description = "Proceed even if the registry does not know the principal.")
                    boolean allowUnknown,
            @Option(names = "--allow-lockout", description = "Proceed even if no administrator would remain.")
                    boolean allowLockout,
            @Option(names = "--force", description = "The same as both --allow options.") boolean force,
            @Mixin MutationFlags flags) {
        EndAccessRequest request = EndAccessRequest.newBuilder()
                .setPrincipal(principal)
                .setAllowUnknownSubject(allowUnknown || force)
                .setAllowLockout(allowLockout || force)
                .build();
        return new EndAccess(mesh, request, flags).run();
    }

    @Command(
            description = {
                "Removes the block of a principal, which then has the rights of its groups again.",
                "The credentials from before its access ended stay invalid."
            })
    int unblock(
            @Parameters(paramLabel = "PRINCIPAL", description = PRINCIPAL_HELP) String principal,
            @Mixin MutationFlags flags) {
        return new PrincipalAccess(mesh).unblock(principal, flags);
    }

    @IgnoredOptions("--consistency")
    @Command(
            description = {
                "Lists the principals and groups that may call an RPC; requires mesh.admin.",
                "Without --name, --namespace, --cluster, --peer-role or --label, the check is for any record."
            })
    int who(@Parameters(paramLabel = "VERB", description = RPC_HELP) String rpc, @Mixin Target target) {
        return new PrincipalAccess(mesh).listAllowed(target.toRequest(rpc).build());
    }

    /** The options that describe the record for which a permission is checked. */
    static final class Target {
        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Check for this record (NAMESPACE/SHARD for a shard). If it exists, its current"
                        + " fields are used.")
        @Nullable
        String name;

        @Option(names = "--namespace", paramLabel = "NAMESPACE", description = "Check for a shard in this namespace.")
        @Nullable
        String namespace;

        @Option(names = "--cluster", paramLabel = "ID", description = "Check for this cluster, or a peer in it.")
        @Nullable
        String cluster;

        @Option(names = "--peer-role", paramLabel = "ROLE", description = "Check for a peer with this role.")
        @Nullable
        String peerRole;

        @Option(
                names = "--label",
                paramLabel = "KEY=VALUE",
                description = "Check for a record with this label. Repeatable.")
        @Nullable
        Map<String, String> labels;

        CanIRequest.Builder toRequest(String rpc) {
            return CanIRequest.newBuilder()
                    .setVerb(rpc)
                    .setName(Texts.orEmpty(name))
                    .setNamespace(Texts.orEmpty(namespace))
                    .setClusterId(Texts.orEmpty(cluster))
                    .setPeerRole(Texts.orEmpty(peerRole))
                    .putAllLabels(labels == null ? Map.of() : labels);
        }
    }

    @Command(
            name = "can-i",
            description = {
                "Checks whether an RPC would be allowed, and shows the bindings that allow it or why it is denied.",
                "Without --name, --namespace, --cluster, --peer-role or --label, the check is for any record."
            },
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:The RPC would be allowed.", "3:The RPC would be denied."})
    int canI(
            @Parameters(paramLabel = "VERB", description = RPC_HELP) String rpc,
            @Option(
                            names = "--principal",
                            paramLabel = "PRINCIPAL",
                            description = "Check for another principal; requires mesh.admin. Default: yourself.")
                    @Nullable
                    String principal,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            split = ",",
                            description =
                                    "With --principal: a group that the principal belongs to. Repeatable. Default: the groups of its tokens and of its last sign-in.")
                    @Nullable
                    List<String> groups,
            @Mixin Target target) {
        if (groups != null && principal == null) {
            throw OptionValues.requires("--group", "--principal");
        }
        CanIRequest request = target.toRequest(rpc)
                .setPrincipal(Texts.orEmpty(principal))
                .addAllGroups(Texts.orEmpty(groups))
                .setWithKnownGroups(groups == null)
                .build();
        try (Session session = mesh.session()) {
            CanIResponse response = session.call(AccessServiceGrpc.getCanIMethod(), request);
            Streams streams = mesh.streams();
            switch (mesh.global().format()) {
                case JSON -> streams.out().println(Json.indented(response));
                case YAML -> streams.out().print(Json.yamlWithDefaults(response));
                case TABLE -> streams.out().println(canIText(rpc, response));
            }
            return response.getAllowed() ? 0 : ErrorCode.FORBIDDEN.exitCode();
        }
    }

    private static String canIText(String rpc, CanIResponse response) {
        if (!response.getAllowed()) {
            return "no: " + response.getReason();
        }
        String grantingBindings =
                response.getBindingsCount() == 0 ? "" : ", by " + String.join(", ", response.getBindingsList());
        StringJoiner requirements = new StringJoiner("; ", "\npolicies require: ", "").setEmptyValue("");
        response.getRequirementsList()
                .forEach(requirement ->
                        requirements.add(requirement.getDetail() + " (" + requirement.getPolicy() + ")"));
        return "yes: " + response.getPrincipal() + " may use " + rpc + " (" + response.getScope() + ")"
                + grantingBindings + requirements;
    }
}
