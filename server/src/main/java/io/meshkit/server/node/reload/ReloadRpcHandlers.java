package io.meshkit.server.node.reload;

import com.google.protobuf.Message;
import com.google.protobuf.util.Timestamps;
import io.meshkit.api.RegistryException;
import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.server.runtime.config.ResolvedSettings.Difference;
import io.meshkit.v1.CheckSettingsRequest;
import io.meshkit.v1.ListSettingsReloadsRequest;
import io.meshkit.v1.ListSettingsReloadsResponse;
import io.meshkit.v1.ReloadSettingsRequest;
import io.meshkit.v1.ReloadSettingsResponse;
import io.meshkit.v1.SettingChange;
import io.meshkit.v1.SettingsReload;
import java.util.List;

/** Handles the operator RPCs that check or reload this node's configuration, and list its reloads. Thread-safe. */
public final class ReloadRpcHandlers {
    private final String node;
    private final Reloader reloader;

    public ReloadRpcHandlers(String node, Reloader reloader) {
        this.node = node;
        this.reloader = reloader;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(ListSettingsReloadsRequest.class, (_, _, _) -> list());
        rpcs.on(ReloadSettingsRequest.class, (_, principal, _) -> reload(principal.name()));
        rpcs.on(CheckSettingsRequest.class, (_, _, _) -> reloader.check());
    }

    private Message list() {
        // "Waiting" lists the changed settings that take effect only after a restart.
        return ListSettingsReloadsResponse.newBuilder()
                .setNode(node)
                .addAllReloads(reloader.history().stream()
                        .map(ReloadRpcHandlers::toProto)
                        .toList())
                .addAllWaiting(toSettingChanges(reloader.pendingRestart()))
                .build();
    }

    private Message reload(String principalName) {
        Reload reload = reloader.reload(principalName);
        if (reload.refused()) {
            throw RegistryException.precondition(
                    "the settings of " + node + " were not reloaded, and the previous ones stay in use: "
                            + String.join("; ", reload.problems()),
                    "Fix that node's configuration and retry. To check it first, run on its host:"
                            + " omnirelay server run --check --config FILE");
        }
        return ReloadSettingsResponse.newBuilder()
                .setNode(node)
                .setReload(toProto(reload))
                .build();
    }

    private static SettingsReload toProto(Reload reload) {
        return SettingsReload.newBuilder()
                .setId(reload.id())
                .setTime(Timestamps.fromMillis(reload.time().toEpochMilli()))
                .setOutcome(reload.outcome())
                .setRequestedBy(reload.trigger())
                .addAllChanges(toSettingChanges(reload.changes()))
                .addAllWaiting(toSettingChanges(reload.pendingRestart()))
                .addAllProblems(reload.problems())
                .build();
    }

    private static List<SettingChange> toSettingChanges(List<Difference> differences) {
        return differences.stream()
                .map(difference -> SettingChange.newBuilder()
                        .setSetting(difference.key())
                        .setFrom(difference.from())
                        .setTo(difference.to())
                        .build())
                .toList();
    }
}
