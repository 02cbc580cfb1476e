package io.omnirelay.cli.common;

import com.google.common.net.InetAddresses;
import io.meshkit.api.RegistryException;
import io.meshkit.domain.services.HostPort;
import java.util.List;
import java.util.regex.Pattern;

/** Validates and normalizes the host names and IP addresses of members that are given in options. */
public final class Hosts {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]{0,252}[A-Za-z0-9])?");

    private Hosts() {}

    /**
     * Returns a host name or IPv4 address unchanged, and an IPv6 address, with or without brackets, in its shortest
     * form (RFC 5952), so that two spellings of one address are equal.
     *
     * @throws RegistryException INVALID_REQUEST if the host is none of these, or is a wildcard address
     */
    public static String canonical(String host) {
        rejectWildcard(host);
        if (NAME.matcher(host).matches()) {
            return host;
        }
        String unbracketedHost =
                host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        // An IPv6 zone id (%eth0) has a meaning only on one machine, and no certificate can name it.
        if (!unbracketedHost.contains("%") && InetAddresses.isInetAddress(unbracketedHost)) {
            return InetAddresses.toAddrString(InetAddresses.forString(unbracketedHost));
        }
        throw RegistryException.invalid(
                "'" + host + "' is not a valid host",
                "Specify a reachable host name, IPv4 address or IPv6 address, without a port or a zone.");
    }

    /** Rejects 0.0.0.0 and :: in any spelling. A node can listen on them, but others cannot reach it there. */
    public static void rejectWildcard(String host) {
        if (HostPort.isWildcard(host)) {
            throw RegistryException.invalid(
                    "'" + host + "' is a wildcard address, so it cannot be a member's host",
                    "Specify the name or address at which others reach the member. To listen on all interfaces, set"
                            + " listen.host in its server.yaml.");
        }
    }

    public static List<String> canonical(List<String> hosts) {
        return hosts.stream().map(Hosts::canonical).toList();
    }
}
