package io.meshkit.server.leader.leases;

import java.util.List;

/**
 * What the {@link ExpiryGuard} is holding, why and until when.
 *
 * @param peers the ids of the peers whose expiry it delays
 * @param reason a clause that can follow "because"
 * @param sinceMs Unix ms
 * @param untilMs Unix ms, or 0 if the hold has no limit
 */
record GuardStatus(List<String> peers, String reason, long sinceMs, long untilMs) {
    static final GuardStatus IDLE = new GuardStatus(List.of(), "", 0, 0);

    boolean isEngaged() {
        return !peers.isEmpty();
    }
}
