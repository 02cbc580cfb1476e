package io.omnirelay.cli.mesh.peers;

import io.meshkit.v1.GetVersionsRequest;
import io.meshkit.v1.GetVersionsResponse;
import io.meshkit.v1.ListVersionsRequest;
import io.meshkit.v1.PageRequest;
import io.meshkit.v1.PeerVersions;
import io.meshkit.v1.SummarizeVersionsRequest;
import io.meshkit.v1.VersionServiceGrpc;
import io.omnirelay.cli.common.Texts;
import io.omnirelay.cli.mesh.ListFlags;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.SortFlag;
import io.omnirelay.cli.mesh.tables.RecordTables;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/**
 * {@code omnirelay mesh versions}: shows the software, wire and API versions that peers (registered service instances)
 * have declared, for example to follow a rolling upgrade of the user's services.
 */
@Command(name = "versions", description = "Shows the versions that peers support.", addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // The parent is set by picocli.
public final class VersionsCommand {

    @ParentCommand
    MeshCommand mesh;

    @Command(description = "Lists versions in order of peer id.")
    int list(
            @Mixin ListFlags flags,
            @Mixin SortFlag sort,
            @Option(names = "--mesh-version", paramLabel = "VERSION") @Nullable String meshVersion,
            @Option(names = "--role", paramLabel = "ROLE") @Nullable String role,
            @Option(names = "--cluster", paramLabel = "ID") @Nullable String cluster) {
        return mesh.list(
                VersionServiceGrpc.getListVersionsMethod(),
                ListVersionsRequest.newBuilder()
                        .setPage(PageRequest.newBuilder().setSize(flags.pageSize()))
                        .setOrderBy(sort.orderBy)
                        .setMeshVersion(Texts.orEmpty(meshVersion))
                        .setRole(Texts.orEmpty(role))
                        .setClusterId(Texts.orEmpty(cluster))
                        .build(),
                PeerVersions.class,
                RecordTables.VERSIONS,
                flags);
    }

    @Command(description = "Shows the versions that one peer supports.")
    int get(@Parameters(paramLabel = "PEER", description = "The peer's id.") String peer) {
        return mesh.show(
                VersionServiceGrpc.getGetVersionsMethod(),
                GetVersionsRequest.newBuilder().setPeerId(peer).build(),
                GetVersionsResponse::getVersions);
    }

    @Command(description = "Counts the peers by version, and shows what all of them support.")
    int summary() {
        return mesh.show(
                VersionServiceGrpc.getSummarizeVersionsMethod(),
                SummarizeVersionsRequest.getDefaultInstance(),
                response -> response.toBuilder().clearReadInfo().build());
    }
}
