package io.meshkit.domain.config;

import io.meshkit.api.ErrorCode;
import io.meshkit.domain.kernel.CommandContext;
import io.meshkit.domain.rpc.RpcRule;
import io.meshkit.domain.validation.Errors;
import io.meshkit.v1.ConfigDocument;
import io.meshkit.v1.ConfigVersion;
import io.meshkit.v1.ErrorDetail;
import io.meshkit.v1.PutConfigRequest;
import org.jspecify.annotations.Nullable;

/** Decides whether an earlier version of a document may become the current one again. */
public final class Rollbacks {
    private static final RpcRule GET_VERSION = RpcRule.forGetRpc("config_version");

    private Rollbacks() {}

    /** @param source the version that the request names, or null if there is none */
    static @Nullable ErrorDetail check(
            CommandContext context,
            PutConfigRequest request,
            @Nullable ConfigDocument record,
            @Nullable Version source) {
        String name = request.getName();
        // The response has the content, so whoever may only write must not get it this way.
        ErrorDetail forbidden =
                context.authority().checkAccess(GET_VERSION, ConfigKind.CONFIG.ref(name), record, context.timeMs());
        if (forbidden != null) {
            return forbidden;
        }
        if (source == null) {
            return ConfigQueries.noSuchVersion(name, request.getFromRevision());
        }
        if (source.summary().getPurged()) {
            return ConfigQueries.wasPurged(name, source.summary());
        }
        return request.getAllowWithdrawn() ? null : checkNotWithdrawn(name, source.summary());
    }

    /** Returns an error if someone has decided against the version, or if that cannot be ruled out. */
    public static @Nullable ErrorDetail checkNotWithdrawn(String name, ConfigVersion version) {
        String problem = switch (version.getState()) {
            case CONFIG_VERSION_STATE_CURRENT,
                    CONFIG_VERSION_STATE_REPLACED,
                    CONFIG_VERSION_STATE_CANDIDATE,
                    CONFIG_VERSION_STATE_PURGED -> "";
            case CONFIG_VERSION_STATE_ABORTED -> "was withdrawn, because its release was aborted";
            case CONFIG_VERSION_STATE_UNDONE -> "was withdrawn, because a restore has undone it";
            case CONFIG_VERSION_STATE_UNSPECIFIED, UNRECOGNIZED ->
                "may have been withdrawn, which the history no longer tells";
        };
        return problem.isEmpty()
                ? null
                : Errors.ofField(
                        ErrorCode.PRECONDITION_FAILED,
                        "allowWithdrawn",
                        "version " + version.getVersion() + " of config " + name + " " + problem,
                        "Choose another version from: omnirelay mesh config history " + name
                                + ". To use this one anyway, add --allow-withdrawn, or set allowWithdrawn.");
    }
}
