package io.omnirelay.cli.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the protos, documented names and feature levels of the classes on the class path, for {@code .ci/release/record}. */
final class Recorder {
    private Recorder() {}

    /** @param args the directory to write to */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        Files.write(directory.resolve(ProtoSurface.FILE), ProtoSurface.lines());
        Files.write(directory.resolve(DocumentedNames.FILE), DocumentedNames.lines());
        FeatureLevels.now().write(directory);
    }
}
