package io.omnirelay.transport.policy;

/**
 * An error, warning or note from evaluating a transport policy, which determines the transports and encodings that
 * clients may use.
 *
 * @param rule the stable name of the check, as listed in docs/reference/transport.md
 * @param subject the endpoint, category or exception ({@code exceptions[0]}) that it concerns
 * @param hint how to fix it; may be empty
 */
public record PolicyFinding(Severity severity, String rule, String subject, String message, String hint) {
    public enum Severity {
        /** A violation: the node does not start, or the change to the policy is rejected. */
        ERROR,
        WARNING,
        INFO;

        public String label() {
            return switch (this) {
                case ERROR -> "error";
                case WARNING -> "warning";
                case INFO -> "info";
            };
        }
    }

    @Override
    public String toString() {
        return subject + ": " + message + " (" + rule + ")" + (hint.isEmpty() ? "" : ". " + hint);
    }
}
