package io.meshkit.server.lifecycle;

import java.security.Security;

/**
 * Shortens the time for which the JVM and gRPC cache DNS answers. With their 30 s, members would keep calling the former address
 * of a member that has moved, as pods do at each restart.
 */
public final class NameCache {
    private static final String TTL = "networkaddress.cache.ttl";
    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "1";

    private NameCache() {}

    /** Must be called before the first lookup. It leaves a time that the operator has set as it is. */
    public static void shorten() {
        if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            // The JVM reads the security property, and gRPC the system property of the same name.
            System.getProperties().putIfAbsent(TTL, SECONDS);
            Security.setProperty(TTL, System.getProperty(TTL));
            Security.setProperty(NEGATIVE_TTL, SECONDS);
        }
    }
}
