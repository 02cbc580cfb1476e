package io.meshkit.server.security.admission;

import io.meshkit.server.runtime.config.AdmissionSettings;
import io.meshkit.server.runtime.config.DiscoverySettings;
import io.meshkit.server.runtime.config.JournalSettings;
import io.meshkit.server.runtime.config.ServerConfig;

/**
 * The limits of admission control, which protects a node from overload, with machine-dependent defaults filled in. An
 * identity is an authenticated client. Each resource has three pools: a shared one, a reserve that lets light users
 * continue when others have filled the shared pool, and a priority pool for lease keep-alives and administrators.
 *
 * @param identityOpsPerSecond sustained calls per second of one identity; 0 means unlimited
 * @param identityBurstOps calls that one identity may make at once after a pause, ≥ 1
 * @param identityCallsMax concurrent calls of one identity, ≥ 1
 * @param callsMax concurrent calls of all identities, in all three pools, ≥ 1
 * @param reservedPercent the size of the priority pool, as a percentage of each limit
 * @param listsMax lists that are read and encoded at the same time, ≥ 1
 * @param watchesMax the shared pool of watches, ≥ 1
 * @param xdsStreamsMax the shared pool of xDS streams, ≥ 1
 * @param memoryBytesMax the shared pool of heap for requests and for the state of streams
 * @param unsentBytesMax the shared pool for responses that have not been delivered yet
 * @param listBytesMax the shared pool for undelivered responses of large lists
 */
public record AdmissionLimits(
        long identityOpsPerSecond,
        long identityBurstOps,
        int identityCallsMax,
        int callsMax,
        int reservedPercent,
        int listsMax,
        long watchesMax,
        long xdsStreamsMax,
        long memoryBytesMax,
        long unsentBytesMax,
        long listBytesMax) {
    private static final int PROBE_STREAMS_MAX = 100;

    /** The ratio of the shared pool's size to the reserve's. */
    private static final int SHARED_PER_RESERVE = 4;

    private static final int HALF_OF_THE_CORES =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private static final long SIXTH_OF_THE_HEAP = Runtime.getRuntime().maxMemory() / 6;

    public static AdmissionLimits of(ServerConfig config) {

        return new AdmissionLimits(
                config.get(AdmissionSettings.IDENTITY_OPS_PER_SECOND),
                config.get(AdmissionSettings.IDENTITY_BURST_OPS),
                config.get(AdmissionSettings.IDENTITY_CALLS_MAX),
                config.get(AdmissionSettings.CALLS_MAX),
                config.get(AdmissionSettings.RESERVED_PERCENT),
                (int) orIfZero(config.get(AdmissionSettings.LISTS_MAX), HALF_OF_THE_CORES),
                config.get(JournalSettings.WATCH_WATCHERS_MAX),
                config.get(DiscoverySettings.XDS_STREAMS_MAX),
                orIfZero(config.get(AdmissionSettings.MEMORY_BYTES_MAX), SIXTH_OF_THE_HEAP),
                orIfZero(config.get(AdmissionSettings.UNSENT_BYTES_MAX), SIXTH_OF_THE_HEAP),
                config.get(AdmissionSettings.RESPONSE_BYTES_MAX));
    }

    /**
     * Returns a pool's size. For calls, the three pools add up to the configured limit. For other resources, the limit
     * is the shared pool's size, and the other two pools are additional.
     */
    long size(Resource resource, Pool pool) {
        if (resource == Resource.CALLS && pool != Pool.SHARED) {
            return pool == Pool.RESERVE ? ordinaryCallsMax() - sharedPoolSize(resource) : callsMax - ordinaryCallsMax();
        }
        return switch (pool) {
            case SHARED -> sharedPoolSize(resource);
            case RESERVE -> sharedPoolSize(resource) / SHARED_PER_RESERVE;
            case PRIORITY -> sharedPoolSize(resource) * reservedPercent / 100;
        };
    }

    private long sharedPoolSize(Resource resource) {
        return switch (resource) {
            case CALLS -> ordinaryCallsMax() - ordinaryCallsMax() / (SHARED_PER_RESERVE + 1);
            case WATCHES -> watchesMax;
            case XDS_STREAMS -> xdsStreamsMax;
            case PROBE_STREAMS -> PROBE_STREAMS_MAX;
            case MEMORY -> memoryBytesMax;
            case RESPONSES -> unsentBytesMax;
            case LIST_RESPONSES -> listBytesMax;
        };
    }

    /** How many calls may run at once without using the pool of keep-alives and administrators, ≥ 1. */
    int ordinaryCallsMax() {
        return Math.max(1, callsMax - (int) ((long) callsMax * reservedPercent / 100));
    }

    /** Returns the maximum concurrent calls of one identity, including keep-alives and admin calls. */
    int identityCallsWithReserveMax() {
        return identityCallsMax + Math.toIntExact(Math.ceilDiv((long) identityCallsMax * reservedPercent, 100));
    }

    private static long orIfZero(long configured, long otherwise) {
        return configured == 0 ? otherwise : configured;
    }
}
