package io.meshkit.server.api;

import io.meshkit.server.runtime.calls.RpcHandlers;
import io.meshkit.v1.SimulateMutationsRequest;

/** Handles SimulateMutations, which takes its snapshot as a read does, and decides as mutations do. Thread-safe; blocks. */
public final class SimulationRpcHandlers {
    private final Reads reads;
    private final Mutations mutations;

    public SimulationRpcHandlers(Reads reads, Mutations mutations) {
        this.reads = reads;
        this.mutations = mutations;
    }

    public void addTo(RpcHandlers rpcs) {
        rpcs.on(
                SimulateMutationsRequest.class,
                (request, caller, deadline) -> reads.readAtLevel(
                        request.getRead(),
                        deadline,
                        (view, info) -> mutations
                                .simulate(view, request, caller, deadline)
                                .setReadInfo(info)
                                .build()));
    }
}
