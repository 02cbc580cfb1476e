package io.meshkit.domain.services;

import io.meshkit.v1.ServiceLocality;

/** The region and zone of a peer or a client, for locality-aware service discovery. An empty string means unknown. */
public record Location(String region, String zone) {
    public static final Location UNKNOWN = new Location("", "");

    /**
     * Ranks a peer for a client at this location: 0 for the same zone (if the service prefers zones), 1 for the same
     * region, 2 for another region. It is always 0 if the service has no locality preference.
     */
    public int distance(Location peer, ServiceLocality preference) {
        if (preference == ServiceLocality.SERVICE_LOCALITY_UNSPECIFIED) {
            return 0;
        }
        if (!region.isEmpty() && !region.equals(peer.region)) {
            return 2;
        }
        return preference == ServiceLocality.SERVICE_LOCALITY_ZONE && !zone.isEmpty() && zone.equals(peer.zone) ? 0 : 1;
    }
}
