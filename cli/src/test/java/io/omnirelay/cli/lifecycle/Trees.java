package io.omnirelay.cli.lifecycle;

import io.meshkit.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

final class Trees {
    private Trees() {}

    /** Copies a file or a directory as {@code tar} does: with permissions and links, and over what exists. */
    static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.resolve("..").normalize());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (!Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
                    Files.copy(
                            file,
                            target,
                            LinkOption.NOFOLLOW_LINKS,
                            StandardCopyOption.COPY_ATTRIBUTES,
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        return to;
    }

    static Path replace(Path from, Path to) throws IOException {
        DurableFiles.deleteTree(to);
        return copy(from, to);
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
