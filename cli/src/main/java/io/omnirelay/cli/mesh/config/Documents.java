package io.omnirelay.cli.mesh.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigMutationResponse;
import io.meshkit.v1.ConfigServiceGrpc;
import io.meshkit.v1.GetConfigRequest;
import io.meshkit.v1.GetConfigResponse;
import io.meshkit.v1.GetConfigVersionRequest;
import io.meshkit.v1.GetConfigVersionResponse;
import io.meshkit.v1.PutConfigRequest;
import io.omnirelay.cli.common.Session;
import io.omnirelay.cli.file.ConfigContent;
import io.omnirelay.cli.mesh.MeshCommand;
import io.omnirelay.cli.mesh.MutationFlags;
import io.omnirelay.cli.output.Format;
import io.omnirelay.cli.output.Streams;
import io.omnirelay.cli.output.UnifiedDiff;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes whole config documents (named configuration files in the registry) over one session, on behalf of
 * the {@code mesh config} commands.
 */
record Documents(MeshCommand mesh, Session session) {
    ConfigDocument readCurrent(String name) {
        return getCurrent(name).getConfig();
    }

    ConfigDocument read(String name, long revision) {
        return getVersion(name, revision).getConfig();
    }

    GetConfigResponse getCurrent(String name) {
        return session.call(
                ConfigServiceGrpc.getGetConfigMethod(),
                GetConfigRequest.newBuilder().setName(name).build());
    }

    GetConfigVersionResponse getVersion(String name, long revision) {
        return session.call(
                ConfigServiceGrpc.getGetConfigVersionMethod(),
                GetConfigVersionRequest.newBuilder()
                        .setName(name)
                        .setRevision(revision)
                        .build());
    }

    /** Returns the current document, or null if there is none or the caller may not read it. */
    @Nullable
    ConfigDocument findExisting(String name) {
        try {
            return session.client().config().get(name);
        } catch (RegistryException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.FORBIDDEN) {
                return null;
            }
            throw e;
        }
    }

    /** Writes the content and prints the result. For a dry run or an approval request, also prints a diff. */
    ConfigMutationResponse write(
            PutConfigRequest.Builder request, @Nullable ConfigDocument existing, MutationFlags flags) {
        var method = ConfigServiceGrpc.getPutConfigMethod();
        ConfigMutationResponse response = session.call(method, request.build(), flags.options());
        mesh.printMutation(method, response);
        Streams streams = mesh.streams();
        if (flags.changesNothing() && mesh.global().format() == Format.TABLE && streams.rows() != Streams.Rows.NAMES) {
            ConfigDocument newDocument = response.getConfig();
            UnifiedDiff.print(
                    UnifiedDiff.diff(
                            existing == null ? "/dev/null" : label(existing),
                            existing == null ? "" : ConfigContent.text(existing),
                            newDocument.getName(),
                            ConfigContent.text(newDocument)),
                    streams);
        }
        return response;
    }

    /** Returns the label of a version in a diff: NAME@REVISION. */
    static String label(ConfigDocument config) {
        return config.getName() + "@" + config.getMeta().getModRevision();
    }
}
