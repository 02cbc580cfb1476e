package io.omnirelay.cli.doctor;

import java.util.Locale;

/**
 * The result of one check of {@code omnirelay doctor}.
 *
 * @param subject what was checked: a node, this machine or the quorum
 * @param observation the observed value, or why it is unavailable
 * @param help sentences that say how to fix the problem, without the last period if a command follows; may be empty
 * @param command the command to run or the setting to change; may be empty
 */
public record Finding(
        DoctorCheck check, String subject, Result result, String observation, String help, String command) {

    public enum Result {
        WARNING,
        /** The check could not run, which does not mean that the subject is healthy. */
        UNKNOWN,
        /** The check passed; shown as OK. The name is fixed, because it appears in the JSON output. */
        WELL;

        /** Returns the name used in JSON output, such as {@code warning}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Finding withCommand(String commandOrSetting) {
        return new Finding(check, subject, result, observation, help, commandOrSetting);
    }

    Finding withSubject(String newSubject) {
        return new Finding(check, newSubject, result, observation, help, command);
    }

    public boolean isWarning() {
        return result == Result.WARNING;
    }

    /** Formats the finding as one line, for commands that print warnings below a table. */
    public String toLine() {
        String separator = observation.endsWith(".") ? " " : ". ";
        return subject + ": " + observation + (help.isEmpty() ? "" : separator + help)
                + (command.isEmpty() ? "" : ": " + command);
    }
}
