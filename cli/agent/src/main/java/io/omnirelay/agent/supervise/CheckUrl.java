package io.omnirelay.agent.supervise;

import java.io.ByteArrayOutputStream;
import java.net.IDN;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of a health check, parsed as leniently as curl does. {@link java.net.URI} refuses much that people use, such
 * as an underscore in a host name or a brace in a query.
 *
 * @param userInfo as it was written; empty if there is none
 * @param host in ASCII, without the brackets of an IPv6 address
 * @param port -1 if there is none
 * @param path as it was written, or "/"
 * @param query with its question mark; empty if there is none
 */
record CheckUrl(String scheme, String userInfo, String host, int port, String path, String query) {
    private static final Pattern URL_PATTERN = Pattern.compile("(?<scheme>[A-Za-z]+)://(?:(?<user>[^/?#]*)@)?"
            + "(?:\\[(?<ip>[0-9A-Fa-f.]*:[0-9A-Fa-f:.]+)(?:%(?:25)?(?<zone>[\\w.-]+))?]"
            + "|(?<name>[\\p{L}\\p{M}\\p{N}_.-]+))"
            + "(?::(?<port>[0-9]{1,5})?)?(?<path>/[^?#]*)?(?<query>\\?[^#]*)?(?:#.*)?");

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    static CheckUrl parse(String text) {
        Matcher url = URL_PATTERN.matcher(text.strip());
        if (!url.matches() || text.strip().chars().anyMatch(Character::isISOControl)) {
            throw invalidCheckError(text);
        }
        int port = Integer.parseInt(part(url, "port", "-1"));
        if (port == 0 || port > 65_535) {
            throw invalidCheckError(text);
        }
        String name = IDN.toASCII(part(url, "name", ""));
        String zone = part(url, "zone", "");
        return new CheckUrl(
                part(url, "scheme", "").toLowerCase(Locale.ROOT),
                part(url, "user", ""),
                part(url, "ip", name) + (zone.isEmpty() ? "" : "%" + zone),
                port,
                part(url, "path", "/"),
                part(url, "query", ""));
    }

    private static String part(Matcher url, String group, String defaultValue) {
        return Objects.requireNonNullElse(url.group(group), defaultValue);
    }

    /** Returns the error for an invalid check, with the credentials and the query masked. */
    static IllegalArgumentException invalidCheckError(String text) {
        String maskedText = text.replaceFirst("(?s)^(\\w+:/+)?.*@", "$1***@").replaceFirst("(?s)\\?.*", "?***");
        return new IllegalArgumentException("invalid health check '" + maskedText + "'; expected " + HealthChecks.FORMS
                + (text.contains("@") ? ". In a password, write / as %2F, ? as %3F and # as %23" : ""));
    }

    /** Returns true if the reference, such as the target of a redirect, has a host of its own. */
    static boolean hasHost(String reference) {
        return reference.matches("([A-Za-z]+:)?//.*");
    }

    /** Resolves a reference against this URL (RFC 3986). */
    CheckUrl resolve(String reference) {
        if (hasHost(reference)) {
            return parse(reference.startsWith("//") ? scheme + ":" + reference : reference);
        }
        String base = switch (reference.charAt(0)) {
            case '/' -> "";
            case '?' -> path;
            case '#' -> path + query;
            default -> path.substring(0, path.lastIndexOf('/') + 1);
        };
        return parse(scheme + "://" + authority() + base + reference);
    }

    /** The host and port, as in a Host header. */
    String authority() {
        return (host.contains(":") ? "[" + host + "]" : host) + (port < 0 ? "" : ":" + port);
    }

    /** Returns the path and query for the request line, escaping only spaces, control and non-ASCII bytes. */
    String requestTarget() {
        StringBuilder target = new StringBuilder();
        for (byte b : (withoutDotSegments(path) + query).getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ') {
                target.append((char) b);
            } else {
                target.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return target.toString();
    }

    private static String withoutDotSegments(String path) {
        Deque<String> segments = new ArrayDeque<>();
        // A trailing "/." or "/.." gets a slash first, so that the result ends in one (RFC 3986).
        for (String segment : path.replaceFirst("/\\.\\.?$", "$0/").substring(1).split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.equals(".")) {
                segments.add(segment);
            }
        }
        return "/" + String.join("/", segments);
    }

    /** Decodes percent escapes. Plus signs and stray percent signs are left unchanged. */
    static byte[] decode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        int i = 0;
        while (i < bytes.length) {
            boolean escape = bytes[i] == '%'
                    && i + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2]);
            decoded.write(
                    escape
                            ? HexFormat.fromHexDigit(bytes[i + 1]) * 16 + HexFormat.fromHexDigit(bytes[i + 2])
                            : bytes[i]);
            i += escape ? 3 : 1;
        }
        return decoded.toByteArray();
    }

    /** Returns the URL without the credentials and the query, which may be secret. */
    @Override
    public String toString() {
        return scheme + "://" + authority() + path;
    }
}
