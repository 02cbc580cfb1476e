package io.omnirelay.internal.config;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The name of this machine, for the default names of peers and instances. */
public final class HostName {
    private static final int HOST_CHARS_MAX = 100;

    private HostName() {}

    /** Returns the host name, reduced to the characters and length that a peer id allows. */
    public static String get() {
        String name = System.getenv("HOSTNAME");
        if (name == null || name.isEmpty()) {
            try {
                name = InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                name = "worker";
            }
        }
        String sanitizedName = name.replaceAll("[^A-Za-z0-9._-]", "-").replaceAll("^[^A-Za-z0-9]+", "");
        return sanitizedName.isEmpty()
                ? "worker"
                : sanitizedName.substring(0, Math.min(sanitizedName.length(), HOST_CHARS_MAX));
    }
}
