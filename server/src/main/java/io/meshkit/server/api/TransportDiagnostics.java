package io.meshkit.server.api;

import io.meshkit.v1.GetTransportStatsResponse;
import io.meshkit.v1.ListDowngradeEventsRequest;
import io.meshkit.v1.ListDowngradeEventsResponse;

/**
 * The source of a node's transport diagnostics: statistics by transport and encoding, and the log of downgrades (calls
 * that used an allowed but not preferred transport or encoding). Implementations must be thread-safe.
 */
public interface TransportDiagnostics {
    GetTransportStatsResponse stats();

    /**
     * Returns the recorded downgrades.
     *
     * @throws io.meshkit.api.RegistryException INVALID_REQUEST if a request parameter is out of range
     */
    ListDowngradeEventsResponse events(ListDowngradeEventsRequest request);
}
