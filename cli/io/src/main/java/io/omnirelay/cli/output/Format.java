package io.omnirelay.cli.output;

/** The output format of a command, as selected with {@code --output} or {@code --json}. */
public enum Format {
    TABLE,
    JSON,
    YAML;

    /** Returns the lower-case name that the options accept and the help shows. */
    @Override
    public String toString() {
        return switch (this) {
            case TABLE -> "table";
            case JSON -> "json";
            case YAML -> "yaml";
        };
    }
}
