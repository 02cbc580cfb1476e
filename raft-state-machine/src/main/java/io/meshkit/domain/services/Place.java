package io.meshkit.domain.services;

import io.meshkit.v1.ServiceLocality;

/** Where a peer or a client is; empty parts are unknown. */
public record Place(String region, String zone) {
    public static final Place UNKNOWN = new Place("", "");

    /** How far a peer is for a client here: 0, 1 or 2. */
    public int distance(Place peer, ServiceLocality preference) {
        if (preference == ServiceLocality.SERVICE_LOCALITY_UNSPECIFIED) {
            return 0;
        }
        if (!region.isEmpty() && !region.equals(peer.region)) {
            return 2;
        }
        return preference == ServiceLocality.SERVICE_LOCALITY_ZONE && !zone.isEmpty() && zone.equals(peer.zone) ? 0 : 1;
    }
}
