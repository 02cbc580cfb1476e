package io.omnirelay.cli.doctor;

import io.meshkit.v1.CheckSettingsResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the server's check of a node's configuration into findings for {@code omnirelay doctor}. It extracts invalid
 * settings, TLS problems, skipped handshakes, and members whose configured address differs from the one stored in the
 * Raft membership. Messages are recognized by their severity and the key of their setting, so their wording may change.
 */
public final class ServerCheckFindings {
    private static final Pattern TLS_PROBLEM = Pattern.compile("(tls\\.[a-z.]+|replication): ");
    private static final String SKIPPED = "skipped: ";

    private ServerCheckFindings() {}

    /** @param file the node's configuration file */
    public static List<Finding> of(String node, Path file, CheckSettingsResponse check) {
        if (check.getSettingsCount() == 0) {
            return List.of(DoctorCheck.SETTINGS.warning(
                    node,
                    "The configuration cannot be used:\n  " + String.join("\n  ", check.getProblemsList()),
                    "Correct " + file + ", or the environment variable that the message mentions."));
        }
        List<Finding> findings = new ArrayList<>(tlsFindings(node, check));
        Stream.concat(check.getProblemsList().stream(), check.getWarningsList().stream())
                .filter(message -> message.startsWith("members: "))
                .forEach(message -> findings.add(DoctorCheck.ADDRESSES.warning(node, message, "")));
        return findings;
    }

    private static List<Finding> tlsFindings(String node, CheckSettingsResponse check) {
        List<Finding> findings = new ArrayList<>();
        check.getProblemsList().stream()
                .filter(problem -> TLS_PROBLEM.matcher(problem).lookingAt())
                .forEach(problem -> findings.add(DoctorCheck.TLS.warning(node, problem, "")));
        check.getNotesList().stream()
                .filter(note -> note.startsWith(SKIPPED + "tls."))
                .forEach(note -> findings.add(DoctorCheck.TLS.unknown(node, note.substring(SKIPPED.length()))));
        if (!findings.isEmpty()) {
            return findings;
        }
        String problems = String.join("; ", check.getProblemsList()).replaceAll("\\s+", " ");
        return List.of(
                problems.isEmpty()
                        ? DoctorCheck.TLS.ok(node, "TLS handshakes succeed with its certificate files")
                        : DoctorCheck.TLS.unknown(node, "server run --check fails: " + problems));
    }
}
