package io.meshkit.server.runtime.lifecycle;

import java.security.Security;

/**
 * Shortens the time for which the JVM and gRPC cache DNS lookups. With the default of 30 s, members would keep calling
 * the old address of a member that has moved, as a pod does at each restart.
 */
public final class DnsCacheTtl {
    private static final String TTL_PROPERTY = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL_PROPERTY = "networkaddress.cache.negative.ttl";
    private static final String TTL_SECONDS = "1";

    private DnsCacheTtl() {}

    /** Must be called before the first lookup. A TTL that the operator has set is left unchanged. */
    public static void shorten() {
        if (Security.getProperty(TTL_PROPERTY) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            // The JVM reads the security property, and gRPC the system property of the same name.
            System.getProperties().putIfAbsent(TTL_PROPERTY, TTL_SECONDS);
            Security.setProperty(TTL_PROPERTY, System.getProperty(TTL_PROPERTY));
            Security.setProperty(NEGATIVE_TTL_PROPERTY, TTL_SECONDS);
        }
    }
}
