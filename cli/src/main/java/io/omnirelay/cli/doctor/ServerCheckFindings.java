package io.omnirelay.cli.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Turns the output of {@code server run --check}, which validates a node's configuration, into findings for the
 * diagnostic command {@code omnirelay doctor}. It extracts TLS problems, skipped handshakes, and members whose
 * configured address differs from the one stored in the Raft membership.
 * Lines are recognized by their severity and the key of their setting, so their wording may change.
 */
public final class ServerCheckFindings {
    private static final Pattern TLS_PROBLEM = Pattern.compile("(?m)^  ((?:tls\\.[a-z.]+|replication): .*)$");
    private static final Pattern TLS_SKIPPED = Pattern.compile("(?m)^  note: skipped: (tls\\.[a-z.]+: .*)$");

    private static final Pattern CHANGED_ADDRESS = Pattern.compile("(?m)^  (?:warning: )?(members: .*)$");

    private ServerCheckFindings() {}

    public static List<Finding> parse(String node, String output, int exitCode) {
        List<Finding> findings = new ArrayList<>(tlsFindings(node, output, exitCode));
        CHANGED_ADDRESS
                .matcher(output)
                .results()
                .forEach(line -> findings.add(Check.ADDRESSES.warning(node, line.group(1), "")));
        return findings;
    }

    private static List<Finding> tlsFindings(String node, String output, int exitCode) {
        List<Finding> findings = new ArrayList<>();
        TLS_PROBLEM.matcher(output).results().forEach(line -> findings.add(Check.TLS.warning(node, line.group(1), "")));
        TLS_SKIPPED.matcher(output).results().forEach(line -> findings.add(Check.TLS.unknown(node, line.group(1))));
        if (!findings.isEmpty()) {
            return findings;
        }
        return List.of(
                exitCode == 0
                        ? Check.TLS.ok(node, "TLS handshakes succeed with its certificate files")
                        : Check.TLS.unknown(
                                node,
                                "server run --check fails: " + output.strip().replaceAll("\\s+", " ")));
    }
}
