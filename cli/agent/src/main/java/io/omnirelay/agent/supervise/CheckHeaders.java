package io.omnirelay.agent.supervise;

import io.meshkit.probes.ProbeParams;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The request headers of an HTTP or gRPC health check, taken from {@code params.headers} (one per line) and from the
 * credentials in its URL. It also redacts those secrets from responses.
 */
final class CheckHeaders {
    static final String PARAM = "headers";

    private static final Pattern LINE = Pattern.compile("([\\w!#$%&'*+.^`|~-]+):([\\t\\P{Cc}]*)");
    private static final Set<String> NON_SECRET_HEADERS = Set.of("host", "accept", "user-agent", "connection");

    /** Shorter values, as in {@code ?full=1}, are not redacted, because they would match unrelated text. */
    private static final int SECRET_CHARS_MIN = 4;

    private final List<Map.Entry<String, String>> headers = new ArrayList<>();
    private final List<String> secrets;

    CheckHeaders(ProbeParams params, CheckUrl url) {
        params.text(PARAM, "").lines().filter(line -> !line.isBlank()).forEach(line -> headers.add(parseHeader(line)));
        if (!url.userInfo().isEmpty() && value("Authorization").isEmpty()) {
            byte[] pair = CheckUrl.decode(url.userInfo() + (url.userInfo().contains(":") ? "" : ":"));
            headers.add(
                    Map.entry("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair)));
        }
        secrets = collectSecrets(url);
    }

    /**
     * Validates {@code Name: value} lines, and joins them into the value of {@code params.headers}.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    static String toParamValue(List<String> lines) {
        lines.forEach(CheckHeaders::parseHeader);
        return String.join("\n", lines);
    }

    private static Map.Entry<String, String> parseHeader(String line) {
        Matcher header = LINE.matcher(line);
        if (!header.matches()) {
            // The line is not shown, because it may hold a secret.
            throw new IllegalArgumentException("a header must have the form 'Name: value', on one line");
        }
        return Map.entry(header.group(1), header.group(2).strip());
    }

    /** Returns the headers to send. As in curl, one without a value only suppresses the default of that name. */
    List<Map.Entry<String, String>> all() {
        return headers.stream().filter(header -> !header.getValue().isEmpty()).toList();
    }

    /** Like {@link #all}, but includes the headers without a value. */
    List<Map.Entry<String, String>> configured() {
        return List.copyOf(headers);
    }

    Optional<String> value(String name) {
        return headers.stream()
                .filter(header -> header.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Hides the request's secrets in a response, because error pages often repeat the request. */
    String redact(String response) {
        String redacted = response;
        for (String secret : secrets) {
            redacted = redacted.replace(secret, "***");
        }
        return redacted;
    }

    /**
     * Returns the strings to redact, longest first. Each alphanumeric word of a secret is also redacted by itself,
     * because a response may escape the characters between the words.
     */
    private List<String> collectSecrets(CheckUrl url) {
        // Take the password or, if there is none, the user name, which is then a token.
        List<String> password = encodedAndDecoded(url.userInfo().replaceFirst("^[^:]*:(?=.)", ""))
                .filter(text -> !text.isEmpty())
                .toList();
        Stream<String> queryValues = Stream.of(
                        url.query().replaceFirst("^\\?", "").split("&", -1))
                .flatMap(pair -> encodedAndDecoded(pair.substring(pair.indexOf('=') + 1)));
        Stream<String> headerValues = headers.stream()
                .filter(header -> !NON_SECRET_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT)))
                .map(Map.Entry::getValue);
        Stream<String> parts = Stream.concat(password.stream(), Stream.concat(queryValues, headerValues))
                .flatMap(value -> Stream.concat(Stream.of(value), Stream.of(value.split("[^A-Za-z0-9]+", -1))))
                .filter(part -> part.length() >= SECRET_CHARS_MIN);
        return Stream.concat(password.stream(), parts)
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    private static Stream<String> encodedAndDecoded(String escaped) {
        return Stream.of(escaped, new String(CheckUrl.decode(escaped), StandardCharsets.UTF_8));
    }
}
