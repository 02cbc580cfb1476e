package io.omnirelay.cli.file;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Replaces the directories among a command's input names with the YAML and JSON files in them. It includes
 * subdirectories, because moving a file into one must not prune its records. It skips hidden names, such as .git.
 */
final class InputNames {
    private static final Pattern RECORDS_FILE = Pattern.compile("(?is)[^.].*\\.(ya?ml|json)");

    private InputNames() {}

    static List<String> expand(List<String> names) {
        List<String> files = new ArrayList<>();
        for (String name : names) {
            // An empty path would be the working directory.
            if (name.isBlank()) {
                throw RegistryException.invalid(
                        "a file name is empty",
                        "Nothing was sent. If the name comes from a variable, check that it is set.");
            }
            files.addAll(!name.equals("-") && Files.isDirectory(Path.of(name)) ? filesIn(name) : List.of(name));
        }
        return files;
    }

    private static List<String> filesIn(String name) {
        Path root = Path.of(name);
        List<String> files = new ArrayList<>();
        try {
            Files.walkFileTree(
                    root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                            boolean isHidden = !directory.equals(root)
                                    && String.valueOf(directory.getFileName()).startsWith(".");
                            return isHidden ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                            String fileName = String.valueOf(file.getFileName());
                            // A broken link may stand for a directory of records, so it must fail as an unreadable
                            // file.
                            boolean isBrokenLink = attributes.isSymbolicLink() && !fileName.startsWith(".");
                            if (isBrokenLink || RECORDS_FILE.matcher(fileName).matches()) {
                                files.add(file.toString());
                            }
                            return FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException e) {
            throw unreadableDirectory(name, e);
        }
        if (files.isEmpty()) {
            throw RegistryException.invalid(
                    name + " has no files that end in .yaml, .yml or .json",
                    "Nothing was sent. Specify the directory that contains the records.");
        }
        return files.stream().sorted().toList();
    }

    private static RegistryException unreadableDirectory(String directory, IOException cause) {
        String file =
                cause instanceof FileSystemException error && error.getFile() != null ? error.getFile() : directory;
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " cannot be read: " + FileErrors.reason(cause),
                "Nothing was sent. Check the permissions and links in " + directory + ".",
                cause);
    }
}
