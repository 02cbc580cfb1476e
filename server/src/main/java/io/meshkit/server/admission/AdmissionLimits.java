package io.meshkit.server.admission;

import io.meshkit.server.config.ServerConfig;

/**
 * The limits of admission, with the defaults that depend on the machine filled in.
 *
 * @param identityOpsPerSecond calls per second of one identity in the long run; 0: any number
 * @param identityBurstOps     calls that one identity may make at once after a pause, ≥ 1
 * @param identityCallsMax     calls of one identity being answered at once, ≥ 1
 * @param callsMax             calls of all identities being answered at once, including both reserves, ≥ 1
 * @param reservedPercent      of each limit, for keep-alives and administrators alone
 * @param listsMax             lists that are read and encoded at the same time, ≥ 1
 * @param watchesMax           the shared pool of watches, ≥ 1
 * @param xdsStreamsMax        the shared pool of xDS streams, ≥ 1
 * @param memoryBytesMax       the shared pool of heap for requests and for the state of streams
 * @param unsentBytesMax       the shared pool for responses that have not been delivered yet
 * @param listBytesMax         the shared pool for the large lists among them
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

    /** The shared pool is so many times as large as the reserve for other identities. */
    private static final int SHARED_PER_RESERVE = 4;

    private static final int HALF_OF_THE_CORES =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private static final long SIXTH_OF_THE_HEAP = Runtime.getRuntime().maxMemory() / 6;

    public static AdmissionLimits of(ServerConfig config) {
        ServerConfig.Admission admission = config.admission();
        return new AdmissionLimits(
                admission.identityOpsPerSecond(),
                admission.identityBurstOps(),
                admission.identityCallsMax(),
                admission.callsMax(),
                admission.reservedPercent(),
                admission.listsMax() == 0 ? HALF_OF_THE_CORES : admission.listsMax(),
                config.watch().watchersMax(),
                config.xds().streamsMax(),
                admission.memoryBytesMax() == 0 ? SIXTH_OF_THE_HEAP : admission.memoryBytesMax(),
                admission.unsentBytesMax() == 0 ? SIXTH_OF_THE_HEAP : admission.unsentBytesMax(),
                admission.responseBytesMax());
    }

    /** The size of one pool. The reserves of calls are part of their limit, and all other reserves are added to it. */
    long size(Resource resource, Pool pool) {
        if (resource == Resource.CALLS && pool != Pool.SHARED) {
            return pool == Pool.RESERVE ? ordinaryCallsMax() - shared(resource) : callsMax - ordinaryCallsMax();
        }
        return switch (pool) {
            case SHARED -> shared(resource);
            case RESERVE -> shared(resource) / SHARED_PER_RESERVE;
            case PRIORITY -> shared(resource) * reservedPercent / 100;
        };
    }

    private long shared(Resource resource) {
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

    /** How many calls one identity may have in flight, together with its keep-alives and administration. */
    int identityCallsWithReserveMax() {
        return identityCallsMax + Math.toIntExact(Math.ceilDiv((long) identityCallsMax * reservedPercent, 100));
    }
}
