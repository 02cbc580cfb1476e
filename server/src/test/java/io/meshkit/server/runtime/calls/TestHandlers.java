package io.meshkit.server.runtime.calls;

import java.util.function.Consumer;

public final class TestHandlers {

    private TestHandlers() {}

    /** Returns a table with the handlers of one feature. */
    public static RpcHandlers of(Consumer<RpcHandlers> feature) {
        RpcHandlers rpcs = new RpcHandlers();
        feature.accept(rpcs);
        return rpcs;
    }
}
