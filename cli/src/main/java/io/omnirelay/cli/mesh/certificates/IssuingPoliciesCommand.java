package io.omnirelay.cli.mesh.certificates;

import io.meshkit.v1.BootstrapServiceGrpc;
import io.meshkit.v1.DeleteIssuingPolicyRequest;
import io.meshkit.v1.GetIssuingPolicyRequest;
import io.meshkit.v1.GetIssuingPolicyResponse;
import io.meshkit.v1.IssuingPolicy;
import io.meshkit.v1.ListIssuingPoliciesRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PutIssuingPolicyRequest;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.tables.BootstrapTexts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh bootstrap policies}: manages issuing policies. They restrict the identities, lifetimes and
 * number of uses of join tokens, the secrets that new workloads exchange for certificates.
 */
@Command(
        name = "policies",
        description = {
            "Manages issuing policies, which restrict join tokens and certificates. Without a policy, only the built-in"
                    + " limits apply.",
            "Otherwise a request must be covered by a policy, and the most permissive covering policy sets its limits."
        },
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class IssuingPoliciesCommand {
    private static final String NAME_HELP = "The policy's name.";

    @ParentCommand
    BootstrapCommand bootstrap;

    /**
     * The options of {@code put}: the SPIFFE ids, roles, clusters and environments that the policy covers, and its
     * limits. An omitted option sets no restriction.
     */
    static final class Fields {
        @Option(
                names = "--spiffe-id",
                paramLabel = "ID",
                split = ",",
                description =
                        "Allowed SPIFFE id, in full or as a path; a trailing /* matches any one segment, /** everything"
                                + " below. Repeatable.")
        @Nullable
        List<String> spiffeIds;

        @Option(names = "--role", paramLabel = "ROLE", split = ",", description = "Repeatable.")
        @Nullable
        List<String> roles;

        @Option(names = "--cluster", paramLabel = "ID", split = ",", description = "Repeatable.")
        @Nullable
        List<String> clusters;

        @Option(names = "--environment", paramLabel = "NAME", split = ",", description = "Repeatable.")
        @Nullable
        List<String> environments;

        @Option(names = "--ttl-max", paramLabel = "TIME", description = "Maximum lifetime of a join token, 1s to 30d.")
        @Nullable
        String ttlMax;

        @Option(
                names = "--certificate-lifetime-max",
                paramLabel = "TIME",
                description = "Maximum lifetime of a certificate, 1m to 90d.")
        @Nullable
        String certificateLifetimeMax;

        @Option(
                names = "--uses-max",
                paramLabel = "N",
                description = "Maximum number of uses of a join token, 1 to 10000.")
        @Nullable
        Integer usesMax;

        @Option(names = "--description", paramLabel = "TEXT")
        @Nullable
        String description;
    }

    @Command(description = "Lists issuing policies in order of name.")
    int list(@Mixin ListFlags flags) {
        return bootstrap.mesh.list(
                BootstrapServiceGrpc.getListIssuingPoliciesMethod(),
                ListIssuingPoliciesRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .build(),
                IssuingPolicy.class,
                BootstrapTexts.POLICIES,
                flags);
    }

    @Command(description = "Shows one issuing policy.")
    int get(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name) {
        return bootstrap.mesh.show(
                BootstrapServiceGrpc.getGetIssuingPolicyMethod(),
                GetIssuingPolicyRequest.newBuilder().setName(name).build(),
                GetIssuingPolicyResponse::getIssuingPolicy);
    }

    @Command(
            description = "Creates or replaces an issuing policy. Once a policy exists, requests that no policy covers"
                    + " are refused.")
    int put(
            @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
            @Mixin Fields fields,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        try (Session session = bootstrap.mesh.session()) {
            var prepared = write.prepare(
                    session,
                    bootstrap.mesh.streams(),
                    RecordAdapters.ISSUING_POLICY,
                    IssuingPolicy.newBuilder().setName(name),
                    null,
                    policy -> apply(fields, policy),
                    flags);

            var method = BootstrapServiceGrpc.getPutIssuingPolicyMethod();
            bootstrap.mesh.printMutation(
                    method,
                    session.call(
                            method,
                            PutIssuingPolicyRequest.newBuilder()
                                    .setIssuingPolicy(prepared.record())
                                    .build(),
                            prepared.options()));
        }
        return 0;
    }

    private static void apply(Fields fields, IssuingPolicy.Builder policy) {
        Texts.replace(policy, "spiffe_ids", fields.spiffeIds);
        Texts.replace(policy, "roles", fields.roles);
        Texts.replace(policy, "cluster_ids", fields.clusters);
        Texts.replace(policy, "environments", fields.environments);
        Optional.ofNullable(fields.description).ifPresent(policy::setDescription);
        if (fields.ttlMax != null) {
            policy.setTokenTtlMax(Texts.duration("--ttl-max", fields.ttlMax));
        }
        if (fields.certificateLifetimeMax != null) {
            policy.setCertificateLifetimeMax(
                    Texts.duration("--certificate-lifetime-max", fields.certificateLifetimeMax));
        }
        if (fields.usesMax != null) {
            if (fields.usesMax < 1) {
                throw OptionValues.invalid("--uses-max", fields.usesMax.toString(), "a number from 1 to 10000");
            }
            policy.setTokenUsesMax(fields.usesMax);
        }
    }

    @Command(description = "Deletes an issuing policy. When none is left, only the built-in limits apply.")
    int delete(@Parameters(paramLabel = "NAME", description = NAME_HELP) String name, @Mixin MutationFlags flags) {
        return bootstrap.mesh.mutate(
                BootstrapServiceGrpc.getDeleteIssuingPolicyMethod(),
                DeleteIssuingPolicyRequest.newBuilder().setName(name).build(),
                flags,
                "delete",
                name);
    }
}
