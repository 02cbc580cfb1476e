package io.meshkit.domain.services;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed address of a peer's endpoint, classified for service discovery as an IP address, a host name or unusable.
 * One malformed address would make xDS clients reject the whole service, so only the strict forms that every parser
 * accepts count as IP addresses.
 *
 * @param host a name in lower case, an IPv4 address, or an IPv6 address with all eight groups
 */
public record HostPort(String host, int port, Kind kind) {
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^\\[].*):([0-9]{1,5})");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern IPV6_GROUP = Pattern.compile("[0-9a-f]{1,4}");
    /** Dot-separated DNS labels. The last must contain a letter, so a malformed IPv4 address is not a name. */
    private static final Pattern NAME =
            Pattern.compile("([a-z0-9_-]{1,63}\\.(?!$))*+(?=[0-9_-]*[a-z])[a-z0-9_-]{1,63}\\.?");

    private static final Pattern IPV4_WILDCARD = Pattern.compile("0+(\\.0+){0,3}");
    private static final List<String> IPV6_WILDCARDS = List.of("0:0:0:0:0:0:0:0", "0:0:0:0:0:ffff:0:0");

    private static final int IPV6_GROUP_COUNT = 8;

    public enum Kind {
        IP,
        NAME,
        /** The address is malformed, or is a wildcard such as 0.0.0.0. */
        UNUSABLE
    }

    /** Parses an address, which is unusable unless it has the form {@code host:port}. */
    public static HostPort of(String address) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        if (!parts.matches()) {
            return new HostPort(address, 0, Kind.UNUSABLE);
        }
        String host = parts.group(1).toLowerCase(Locale.ROOT);
        int port = Integer.parseInt(parts.group(2));
        if (host.startsWith("[")) {
            return parseIpv6(host.substring(1, host.length() - 1), port);
        }
        if (IPV4.matcher(host).matches() && !host.equals("0.0.0.0")) {
            return new HostPort(host, port, Kind.IP);
        }
        return new HostPort(host, port, NAME.matcher(host).matches() ? Kind.NAME : Kind.UNUSABLE);
    }

    /** Returns true for 0.0.0.0 and :: in any spelling, with or without brackets and a zone. */
    public static boolean isWildcard(String host) {
        String bareHost = host.toLowerCase(Locale.ROOT).replaceAll("^\\[|]$|%.*", "");
        String hexGroups = bareHost.replaceFirst(":0+(\\.0+){3}$", ":0:0");
        return IPV4_WILDCARD.matcher(host).matches()
                || IPV6_WILDCARDS.contains(parseIpv6(hexGroups, 0).host());
    }

    private static HostPort parseIpv6(String text, int port) {
        int doubleColonIndex = text.indexOf("::");
        List<String> groups =
                new ArrayList<>(groups(doubleColonIndex < 0 ? text : text.substring(0, doubleColonIndex)));
        if (doubleColonIndex >= 0) {
            List<String> trailingGroups = groups(text.substring(doubleColonIndex + 2));
            groups.addAll(
                    Collections.nCopies(Math.max(1, IPV6_GROUP_COUNT - groups.size() - trailingGroups.size()), "0"));
            groups.addAll(trailingGroups);
        }
        if (groups.size() != IPV6_GROUP_COUNT || !groups.stream().allMatch(IPV6_GROUP.asMatchPredicate())) {
            return new HostPort(text, port, Kind.UNUSABLE);
        }
        groups.replaceAll(group -> Integer.toHexString(Integer.parseInt(group, 16)));
        return new HostPort(
                String.join(":", groups), port, groups.stream().allMatch("0"::equals) ? Kind.UNUSABLE : Kind.IP);
    }

    private static List<String> groups(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(":", -1));
    }

    public boolean isIp() {
        return kind == Kind.IP;
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
