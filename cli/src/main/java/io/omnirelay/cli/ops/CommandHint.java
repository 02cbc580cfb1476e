package io.omnirelay.cli.ops;

/**
 * A hint or warning that may end with a colon and an omnirelay command. Reports print the command on a line of its own,
 * so that it can be copied.
 *
 * @param command empty if there is none
 */
public record CommandHint(String text, String command) {
    private static final String SEPARATOR = ": ";

    public static CommandHint parse(String hint) {
        int index = hint.indexOf(SEPARATOR + "omnirelay ");
        return index < 0
                ? new CommandHint(hint, "")
                : new CommandHint(hint.substring(0, index), hint.substring(index + SEPARATOR.length()));
    }

    public String onOneLine() {
        return command.isEmpty() ? text : text + SEPARATOR + command;
    }

    public String withCommandOnOwnLine() {
        return command.isEmpty() ? text : text + ":\n" + command;
    }
}
