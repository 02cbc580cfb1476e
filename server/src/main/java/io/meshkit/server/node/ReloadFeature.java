package io.meshkit.server.node;

import io.meshkit.server.node.reload.ReloadRpcHandlers;
import io.meshkit.server.node.reload.Reloader;
import io.meshkit.server.observe.Logging;
import io.meshkit.server.observe.TlsControl;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Wires configuration reloading when a node starts. It makes the {@link Reloader}, which applies changed settings to
 * the running node, record each reload in the audit history. It also makes the log level reloadable, and registers the
 * reload RPCs and the HTTP route for TLS certificates.
 */
record ReloadFeature(Reloader reloader) {
    void register(FeatureContext api) {
        NodeContext node = api.node;
        reloader.startAuditing(api.replica.self().value(), api.nodeServices::submit, node.executor());
        reloader.register(node.metrics());
        Consumer<String> applyLevel = Logging::level;
        Supplier<String> levelInEffect = Logging::level;
        node.liveConfig().register("log", currentConfig -> currentConfig.log().level(), applyLevel, levelInEffect);
        new ReloadRpcHandlers(node.config().node(), reloader).addTo(api.rpcs);
        api.routes.add(new TlsControl(node.certificates(), node.clock()).route());
    }
}
