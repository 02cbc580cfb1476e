package io.omnirelay.cli.mesh.policies;

import io.meshkit.v1.DeleteQuotaRequest;
import io.meshkit.v1.GetQuotaRequest;
import io.meshkit.v1.GetQuotaResponse;
import io.meshkit.v1.ListQuotasRequest;
import io.meshkit.v1.NamespaceQuota;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PutQuotaRequest;
import io.meshkit.v1.QuotaServiceGrpc;
import io.omnirelay.cli.adapters.RecordAdapters;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.input.OptionValues;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.mesh.RecordWrite;
import io.omnirelay.cli.mesh.tables.Tables;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh quotas}: manages the limits on how many shards (units of work that the registry assigns to
 * service instances) each namespace may contain.
 */
@Command(
        name = "quotas",
        description = "Manages quotas on the number of shards per namespace.",
        synopsisSubcommandLabel = "COMMAND",
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class QuotasCommand {
    private static final String NAMESPACE_HELP =
            "The namespace; * sets the default for namespaces without their own quota.";

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Lists quotas in order of namespace. For their usage, see mesh capacity.")
    int list(
            @Mixin ListFlags flags,
            @Option(names = "--search", paramLabel = "TEXT", description = "Filter by a substring of the namespace.")
                    @Nullable
                    String search) {
        return mesh.list(
                QuotaServiceGrpc.getListQuotasMethod(),
                ListQuotasRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setSearch(Texts.orEmpty(search))
                        .build(),
                NamespaceQuota.class,
                Tables.QUOTAS,
                flags);
    }

    @Command(description = "Shows one quota.")
    int get(@Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace) {
        return mesh.show(
                QuotaServiceGrpc.getGetQuotaMethod(),
                GetQuotaRequest.newBuilder().setNamespace(namespace).build(),
                GetQuotaResponse::getNamespaceQuota);
    }

    @Command(description = "Creates or replaces the quota of a namespace. Existing shards are kept.")
    int put(
            @Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Option(
                            names = "--shards-max",
                            paramLabel = "N",
                            description = "Maximum number of shards, 0 or more. Required unless the quota is updated.")
                    @Nullable
                    Long shardsMax,
            @Option(names = "--description", paramLabel = "TEXT") @Nullable String description,
            @Mixin RecordWrite write,
            @Mixin MutationFlags flags) {
        if (shardsMax == null && !write.isUpdate()) {
            throw OptionValues.missing("--shards-max", "the maximum number of shards");
        }
        try (Session session = mesh.session()) {
            var prepared = write.prepare(
                    session,
                    mesh.streams(),
                    RecordAdapters.QUOTA,
                    NamespaceQuota.newBuilder().setNamespace(namespace),
                    null,
                    quota -> {
                        Optional.ofNullable(shardsMax).ifPresent(quota::setShardsMax);
                        Optional.ofNullable(description).ifPresent(quota::setDescription);
                    },
                    flags);

            var method = QuotaServiceGrpc.getPutQuotaMethod();
            mesh.printMutation(
                    method,
                    session.call(
                            method,
                            PutQuotaRequest.newBuilder()
                                    .setNamespaceQuota(prepared.record())
                                    .build(),
                            prepared.options()));
        }
        return 0;
    }

    @Command(description = "Deletes a quota. The namespace is then limited by the * quota, or by the registry's limit.")
    int delete(
            @Parameters(paramLabel = "NAMESPACE", description = NAMESPACE_HELP) String namespace,
            @Mixin MutationFlags flags) {
        return mesh.mutate(
                QuotaServiceGrpc.getDeleteQuotaMethod(),
                DeleteQuotaRequest.newBuilder().setNamespace(namespace).build(),
                flags,
                "delete",
                namespace);
    }
}
