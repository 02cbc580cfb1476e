package io.omnirelay.cli.startup;
import java.nio.file.Path;
import java.io.IOException;

/** Implemented by the root command, because only it knows all commands. */
public interface HelpPageWriter {
/** Writes the help of every command into the directory, from which the launcher prints it. */
void writeHelpPages(Path directory) throws IOException;
}
