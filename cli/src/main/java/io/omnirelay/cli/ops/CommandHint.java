package io.omnirelay.cli.ops;

/**
 * A hint or warning that may end with a colon and an omnirelay command. Reports print the command on a line of its own,
 * so that it can be copied.
 *
 * @param command empty if there is none
 */
public record CommandHint(String text, String command) {
    private static final String SEPARATOR = ": ";

    public static CommandHint withoutCommand(String text) {
        return new CommandHint(text, "");
    }

    /** Splits a server's text, which has no field for the command. Only the layout may depend on the result. */
    public static CommandHint ofServerText(String hint) {
        int index = hint.indexOf(SEPARATOR + "omnirelay ");
        return index < 0
                ? withoutCommand(hint)
                : new CommandHint(hint.substring(0, index), hint.substring(index + SEPARATOR.length()));
    }

    public String onOneLine() {
        return command.isEmpty() ? text : text + SEPARATOR + command;
    }

    public String withCommandOnOwnLine() {
        return command.isEmpty() ? text : text + ":\n" + command;
    }
}
