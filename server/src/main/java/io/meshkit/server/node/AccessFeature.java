package io.meshkit.server.node;

import io.meshkit.server.api.AccessPreprocessors;
import io.meshkit.server.api.AccessRpcHandlers;
import io.meshkit.server.runtime.config.DenialSettings;
import io.meshkit.server.runtime.config.ServerConfig;
import io.meshkit.server.security.access.DenialRecorder;
import java.util.function.BooleanSupplier;

/**
 * Wires the access-control parts of the client API when a node starts: the {@code CanI} RPC, the validation of action
 * policies (rules that require a reason or an approval), and the task that records denied requests in the audit
 * history.
 */
final class AccessFeature {
    private AccessFeature() {}

    static void register(FeatureContext context) {
        ClientState clientState = context.clientState;
        BooleanSupplier isAccessInitialized = () -> clientState.access().revision() > 0;
        DenialRecorder recorder = new DenialRecorder(
                clientState.denialBuffer(),
                context.nodeServices::submit,
                isAccessInitialized,
                context.node.liveConfig().value("record of denied attempts", AccessFeature::limits),
                clientState.denials().unrecordedCounter());
        context.node.shutdownStack().add("denied attempts", recorder.start());
        new AccessRpcHandlers(context.reads, clientState.access()).addTo(context.rpcs);
        AccessPreprocessors.addTo(context.rpcs, context.nodeServices.random());
    }

    private static DenialRecorder.Limits limits(ServerConfig config) {
        return new DenialRecorder.Limits(
                config.get(DenialSettings.FLUSH_INTERVAL_MS), config.get(DenialSettings.ROWS_PER_FLUSH_MAX));
    }
}
