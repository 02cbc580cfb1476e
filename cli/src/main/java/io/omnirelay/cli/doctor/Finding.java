package io.omnirelay.cli.doctor;

import java.util.Locale;

/**
 * The result of one check.
 *
 * @param subject what was looked at: a node, this machine, the quorum
 * @param found   the value, or why it could not be found
 * @param help    what to do about it; empty if nothing is wrong
 * @param command to type for that, or the setting to change; may be empty
 */
public record Finding(Check check, String subject, Result result, String found, String help, String command) {

    public enum Result {
        WARNING,
        /** It could not be checked, which does not mean that it is healthy. */
        UNKNOWN,
        WELL;

        /** As programs see it: {@code warning}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Finding with(String commandOrSetting) {
        return new Finding(check, subject, result, found, help, commandOrSetting);
    }

    /** The same finding for another subject. */
    Finding of(String other) {
        return new Finding(check, other, result, found, help, command);
    }

    public boolean isWarning() {
        return result == Result.WARNING;
    }

    /** On one line, for the notes below a table. */
    public String line() {
        return subject + ": " + found + (help.isEmpty() ? "" : ": " + help) + (command.isEmpty() ? "" : ": " + command);
    }
}
