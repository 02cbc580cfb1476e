package io.omnirelay.cli.startup;

import java.io.IOException;
import java.nio.file.Path;

/** Implemented by the root command, because only it knows all commands. */
public interface HelpPageWriter {
    /** Writes the help of every command into the directory, from which the launcher prints it. */
    void writeHelpPages(Path directory) throws IOException;
}
