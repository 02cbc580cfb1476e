package io.meshkit.server.security.admission;

import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.meshkit.options.Scope;
import java.util.List;
import java.util.Map;

/**
 * Classifies RPCs and plain routes for admission control. A call's kind determines which resource it is charged
 * to, its CPU priority, and whether it must queue with other expensive reads.
 */
public enum CallKind {
    /** A health check without a credential. It is never refused, because a refusal would cost as much as the answer. */
    HEALTH(Resource.MEMORY),
    KEEP_ALIVE(Resource.CALLS),
    /** An RPC that requires the role {@code mesh.admin}. */
    ADMINISTRATION(Resource.CALLS),
    /** A mutation, or a read of one record. */
    SMALL(Resource.CALLS),
    /** A read of one page. */
    LIST(Resource.CALLS),
    /** A read of all records of a kind, which can take seconds. */
    SCAN(Resource.CALLS),
    /** A scrape of the metrics. */
    METRICS(Resource.CALLS),
    WATCH(Resource.WATCHES),
    /** A stream that reads all records, and takes a turn among the scans for each page. */
    BACKUP(Resource.WATCHES),
    XDS_STREAM(Resource.XDS_STREAMS),
    PROBE_STREAM(Resource.PROBE_STREAMS);

    private static final String HEALTH_PREFIX = HealthGrpc.SERVICE_NAME + "/";
    private static final String KEEP_ALIVE_METHOD = "meshkit.v1.LeaseService/KeepAlive";
    private static final String BACKUP_METHOD = "meshkit.v1.SnapshotService/SaveBackup";
    private static final List<String> LIST_PREFIXES = List.of("/List", "/Diff", "/Review");
    private static final List<String> SCAN_PREFIXES =
            List.of("/Simulate", "/Count", "/Summarize", "/Hash", "/GetStateHash");

    /** The resource of which each call holds one unit. */
    final Resource resource;

    CallKind(Resource resource) {
        this.resource = resource;
    }

    /**
     * Classifies an RPC.
     *
     * @param scopes the access scope that each RPC requires, by full method name
     */
    static CallKind of(MethodDescriptor<?, ?> method, Map<String, Scope> scopes) {
        String name = method.getFullMethodName();
        if (name.startsWith(HEALTH_PREFIX)) {
            return HEALTH;
        }
        if (name.equals(BACKUP_METHOD)) {
            return BACKUP;
        }
        if (!method.getType().serverSendsOneMessage()) {
            return name.startsWith("envoy.") ? XDS_STREAM : name.endsWith("/WatchProbes") ? PROBE_STREAM : WATCH;
        }
        if (name.equals(KEEP_ALIVE_METHOD)) {
            return KEEP_ALIVE;
        }
        if (scopes.get(name) == Scope.SCOPE_ADMIN) {
            return ADMINISTRATION;
        }
        int slash = name.indexOf('/');
        return startsWithAny(name, slash, LIST_PREFIXES)
                ? LIST
                : startsWithAny(name, slash, SCAN_PREFIXES) ? SCAN : SMALL;
    }

    private static boolean startsWithAny(String name, int offset, List<String> prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix, offset)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true for calls that are exempt from the rate limit and may use reserved capacity. */
    boolean hasPriority() {
        return this == HEALTH || this == KEEP_ALIVE || this == ADMINISTRATION;
    }

    boolean isStream() {
        return this == WATCH || this == BACKUP || this == XDS_STREAM || this == PROBE_STREAM;
    }
}
