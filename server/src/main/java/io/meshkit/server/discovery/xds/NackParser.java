package io.meshkit.server.discovery.xds;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the resources that an xDS client has rejected. A NACK refers to a whole response, but Envoy still applies its
 * valid clusters, and grpc-java its valid resources of any type. Only the error message names the invalid ones. A
 * message of an unknown form counts against every resource that the response changed.
 */
final class NackParser {
    /** Envoy continues with {@code NAME: REASON, NAME: REASON}. */
    private static final String ENVOY_PREFIX = "Error adding/updating cluster(s) ";

    private static final Pattern ENVOY_ENTRY =
            Pattern.compile("(?:^" + Pattern.quote(ENVOY_PREFIX) + "|, )([^\\s,]+): ");

    /** Envoy appends this after cutting a message at 4,096 bytes. */
    private static final String ENVOY_TRUNCATED = "...(truncated)";

    private static final Pattern GRPC_JAVA_ENTRY =
            Pattern.compile("(?:^|\n)[CELR]DS response (?:\\w+ )?'([^\\s']+)' (?:validation|unexpected) error: ");

    /** Bounds the work that one message causes. */
    private static final int PARSED_LENGTH_MAX = 65_536;

    private NackParser() {}

    /**
     * Returns the reason for each rejected resource, by name.
     *
     * @param changedNames the resources that the response added or changed
     * @param knownNames all resources of the client. A state-of-the-world response repeats unchanged clusters, so the
     *     client can reject those again.
     */
    static Map<String, String> rejectedResources(String message, List<String> changedNames, Set<String> knownNames) {
        List<MatchResult> entries = (message.startsWith(ENVOY_PREFIX) ? ENVOY_ENTRY : GRPC_JAVA_ENTRY)
                .matcher(message)
                .region(0, Math.min(message.length(), PARSED_LENGTH_MAX))
                .results()
                .filter(entry -> knownNames.contains(entry.group(1)))
                .toList();
        Map<String, String> reasons = new HashMap<>();
        for (int i = 0; i < entries.size(); i++) {
            MatchResult entry = entries.get(i);
            int end = i + 1 < entries.size() ? entries.get(i + 1).start() : message.length();
            reasons.put(entry.group(1), XdsStream.sanitize(message.substring(entry.end(), end)));
        }
        if (entries.isEmpty() || message.endsWith(ENVOY_TRUNCATED) || message.length() > PARSED_LENGTH_MAX) {
            String reason = entries.isEmpty()
                    ? XdsStream.sanitize(message)
                    : "possibly rejected; the list of errors was truncated, so see the client's log";
            changedNames.stream().filter(knownNames::contains).forEach(name -> reasons.putIfAbsent(name, reason));
        }
        return reasons;
    }
}
