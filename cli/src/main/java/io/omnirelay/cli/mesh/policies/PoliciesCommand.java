package io.omnirelay.cli.mesh.policies;

import io.meshkit.api.RegistryException;
import io.meshkit.v1.ActionPolicy;
import io.meshkit.v1.DeleteActionPolicyRequest;
import io.meshkit.v1.GetActionPolicyRequest;
import io.meshkit.v1.GetActionPolicyResponse;
import io.meshkit.v1.ListActionPoliciesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PolicyServiceGrpc;
import io.meshkit.v1.PutActionPolicyRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.tables.PolicyTexts;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh policies}: manages action policies, which make the registry reject certain RPCs unless the
 * caller gives a reason, a change ticket, or other people's approvals. The API calls an RPC name a "verb".
 */
@Command(
        name = "policies",
        description = "Manages policies that require a reason, a change ticket or approvals for changes.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class PoliciesCommand {
    private static final String ID_HELP = "The policy's id.";

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Lists policies in order of id.")
    int list(
            @Mixin ListFlags flags,
            @Option(
                            names = "--rpc",
                            paramLabel = "RPC",
                            description = "Only policies that apply to this RPC, for example DrainPeer.")
                    @Nullable
                    String rpc,
            @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the id.") @Nullable
                    String search) {
        return mesh.list(
                PolicyServiceGrpc.getListActionPoliciesMethod(),
                ListActionPoliciesRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setVerb(Texts.orEmpty(rpc))
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                ActionPolicy.class,
                PolicyTexts.POLICIES,
                flags);
    }

    @Command(description = "Shows one policy.")
    int get(@Parameters(paramLabel = "ID", description = ID_HELP) String id) {
        return mesh.show(
                PolicyServiceGrpc.getGetActionPolicyMethod(),
                GetActionPolicyRequest.newBuilder().setId(id).build(),
                GetActionPolicyResponse::getActionPolicy);
    }

    @Command(
            description = "Creates or replaces a policy. It refuses to reset settings that are not specified, unless"
                    + " --replace is set.")
    int put(
            @Parameters(paramLabel = "ID", description = ID_HELP) String id,
            @Mixin PolicyFields fields,
            @Option(
                            names = "--allow-lockout",
                            description =
                                    "Proceed even if the policy covers calls that applications send automatically.")
                    boolean allowLockout,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        try (Session session = mesh.session()) {
            var prepared = write.prepare(
                    session,
                    mesh.streams(),
                    RecordAdapters.POLICY,
                    ActionPolicy.newBuilder().setId(id),
                    fields.file,
                    fields::applyTo,
                    flags);
            ActionPolicy policy = prepared.record().build();
            if (policy.getVerbsCount() == 0) {
                throw OptionValues.missing("--rpc", "at least one RPC, for example DrainPeer, Delete* or *");
            }
            List<String> applicationCalls = ApplicationCalls.coveredBy(policy);
            if (!applicationCalls.isEmpty() && !allowLockout) {
                throw RegistryException.precondition(
                        "this policy can lock applications out, because it covers calls that they send automatically: "
                                + String.join(", ", applicationCalls),
                        "List only other RPCs with --rpc, or add --allow-lockout.");
            }
            var method = PolicyServiceGrpc.getPutActionPolicyMethod();
            mesh.printMutation(
                    method,
                    session.call(
                            method,
                            PutActionPolicyRequest.newBuilder()
                                    .setActionPolicy(policy)
                                    .build(),
                            prepared.options()));
        }
        return 0;
    }

    @Command(description = "Deletes a policy.")
    int delete(@Parameters(paramLabel = "ID", description = ID_HELP) String id, @Mixin MutationFlags flags) {
        return mesh.mutate(
                PolicyServiceGrpc.getDeleteActionPolicyMethod(),
                DeleteActionPolicyRequest.newBuilder().setId(id).build(),
                flags,
                "delete",
                id);
    }
}
