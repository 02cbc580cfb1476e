package io.omnirelay.cli.mesh.access;

import io.meshkit.api.ErrorCode;
import io.meshkit.v1.AccessServiceGrpc;
import io.meshkit.v1.CanIRequest;
import io.meshkit.v1.CanIResponse;
import io.meshkit.v1.QuorumServiceGrpc;
import io.meshkit.v1.WhoAmIRequest;
import io.omnirelay.cli.common.IgnoredOptions;
import io.omnirelay.cli.common.OptionValues;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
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

/** {@code omnirelay mesh access}. */
@Command(
        name = "access",
        description = "Who may do what: roles, bindings and tokens.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class AccessCommand {

    private static final String VERB = "As in the contract, for example CordonPeer.";
    private static final String PRINCIPAL = "As in the audit history; of a client certificate its SPIFFE id.";

    @ParentCommand
    MeshCommand mesh;

    @IgnoredOptions("--consistency")
    @Command(description = "Shows as whom the quorum knows you, by which credential, and your bindings.")
    int whoami() {
        return mesh.view(
                QuorumServiceGrpc.getWhoAmIMethod(),
                WhoAmIRequest.getDefaultInstance(),
                me -> AccessTexts.whoAmI(me, mesh.streams()));
    }

    @IgnoredOptions("--consistency")
    @Command(description = "Shows everything that a principal has: what is bound to it by name, and its tokens.")
    int show(@Parameters(paramLabel = "PRINCIPAL", description = PRINCIPAL) String principal) {
        return new HolderCommands(mesh).show(principal);
    }

    @Command(description = "Ends all access of a principal: revokes what is bound to it by name, then its tokens.")
    int end(
            @Parameters(paramLabel = "PRINCIPAL", description = PRINCIPAL) String principal,
            @Option(names = "--force", description = RolesCommand.FORCE) boolean force,
            @Mixin MutationFlags flags) {
        return new HolderCommands(mesh).end(principal, force, flags);
    }

    @IgnoredOptions("--consistency")
    @Command(
            description = {
                "Lists the principals and groups who may use a verb; needs mesh.admin.",
                "Without --name, --namespace, --cluster, --peer-role and --label: on anything."
            })
    int who(@Parameters(paramLabel = "VERB", description = VERB) String verb, @Mixin Target target) {
        return new HolderCommands(mesh).who(target.of(verb).build());
    }

    /** The record that a verb would be used on. */
    static final class Target {
        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "On this record; of a shard namespace/shard. If it exists, it counts as it is.")
        @Nullable
        String name;

        @Option(names = "--namespace", paramLabel = "NAMESPACE", description = "On a shard of this namespace.")
        @Nullable
        String namespace;

        @Option(names = "--cluster", paramLabel = "ID", description = "On this cluster, or a peer of it.")
        @Nullable
        String cluster;

        @Option(names = "--peer-role", paramLabel = "ROLE", description = "On a peer with this role.")
        @Nullable
        String peerRole;

        @Option(names = "--label", paramLabel = "KEY=VALUE", description = "On a record with it. Repeatable.")
        @Nullable
        Map<String, String> labels;

        CanIRequest.Builder of(String verb) {
            return CanIRequest.newBuilder()
                    .setVerb(verb)
                    .setName(Texts.of(name))
                    .setNamespace(Texts.of(namespace))
                    .setClusterId(Texts.of(cluster))
                    .setPeerRole(Texts.of(peerRole))
                    .putAllLabels(labels == null ? Map.of() : labels);
        }
    }

    @Command(
            name = "can-i",
            description = {
                "Asks whether a verb would be allowed, by which bindings or why not; changes nothing.",
                "Without --name, --namespace, --cluster, --peer-role and --label: on anything."
            },
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:It would.", "3:It would not."})
    int canI(
            @Parameters(paramLabel = "VERB", description = VERB) String verb,
            @Option(
                            names = "--principal",
                            paramLabel = "PRINCIPAL",
                            description = "Somebody else; needs mesh.admin. Default: you.")
                    @Nullable
                    String principal,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            split = ",",
                            description = "With --principal: a group of theirs. Repeatable.")
                    @Nullable
                    List<String> groups,
            @Mixin Target target) {
        if (groups != null && principal == null) {
            throw OptionValues.invalid("--group", String.join(",", groups), "--principal too: your own are known");
        }
        CanIRequest request = target.of(verb)
                .setPrincipal(Texts.of(principal))
                .addAllGroups(Texts.of(groups))
                .build();
        try (Session session = mesh.session()) {
            CanIResponse answer = session.call(AccessServiceGrpc.getCanIMethod(), request);
            Streams streams = mesh.streams();
            switch (mesh.global().format()) {
                case JSON -> streams.out().println(Json.of(answer));
                case YAML -> streams.out().print(Json.yamlOf(answer));
                case TABLE -> streams.out().println(told(verb, answer));
            }
            return answer.getAllowed() ? 0 : ErrorCode.FORBIDDEN.exitCode();
        }
    }

    private static String told(String verb, CanIResponse answer) {
        if (!answer.getAllowed()) {
            return "no: " + answer.getReason();
        }
        String by = answer.getBindingsCount() == 0 ? "" : ", by " + String.join(", ", answer.getBindingsList());
        StringJoiner asked = new StringJoiner("; ", "\npolicies ask for: ", "").setEmptyValue("");
        answer.getRequirementsList()
                .forEach(requirement -> asked.add(requirement.getDetail() + " (" + requirement.getPolicy() + ")"));
        return "yes: " + answer.getPrincipal() + " may use " + verb + " (" + answer.getScope() + ")" + by + asked;
    }
}
