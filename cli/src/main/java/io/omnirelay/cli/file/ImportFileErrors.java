package io.omnirelay.cli.file;

import io.meshkit.api.ErrorCode;
import io.meshkit.api.RegistryException;
import io.omnirelay.internal.files.FileErrors;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The errors for files of records, config documents, and exports of Consul and etcd. */
public final class ImportFileErrors {
    private ImportFileErrors() {}

    static RegistryException truncatedExport(String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is truncated: the export's last line, '" + MeshFile.LAST_LINE + "', is missing",
                "Nothing was sent. Use a complete export; to import this file anyway, remove its first line.");
    }

    static RegistryException blankName() {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                "a file name is empty",
                "Nothing was sent. If the name comes from a variable, check that it is set.");
    }

    static RegistryException unreadableDirectory(String directory, IOException cause) {
        String file =
                cause instanceof FileSystemException error && error.getFile() != null ? error.getFile() : directory;
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " cannot be read: " + FileErrors.reason(cause),
                "Nothing was sent. Check the permissions and links in " + directory + ".",
                cause);
    }

    static RegistryException emptyDirectory(String directory) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                directory + " has no files that end in .yaml, .yml or .json",
                "Nothing was sent. Specify the directory that contains the records.");
    }

    static RegistryException unreadableDocument(String file, IOException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " cannot be read: " + FileErrors.reason(cause),
                "Specify a text file, or - for standard input.",
                cause);
    }

    static RegistryException documentTooLarge(String file) {
        return RegistryException.of(
                ErrorCode.LIMIT_EXCEEDED,
                file + " is too large for a config document, which holds at most 512 KiB",
                "Split it into several documents.");
    }

    static RegistryException hclNotSupported(String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is in HCL, and only Consul's JSON can be imported",
                "Import the services from the running Consul agent instead:"
                        + " curl localhost:8500/v1/agent/services | omnirelay mesh import -");
    }

    static RegistryException malformedJson(String file, Optional<String> position) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is malformed JSON"
                        + position.map(text -> " at " + text).orElse(""),
                "Nothing was sent. Correct the file.");
    }

    static RegistryException wrongFieldType(String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " has a Consul service with a field of the wrong type",
                "Nothing was sent. Check that each service is an object, and that its name, address, port, each tag and each meta value are strings or numbers.");
    }

    static RegistryException malformedExport(
            String file, String source, Optional<String> syntaxError, RuntimeException cause) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " is not a complete export of " + source
                        + syntaxError.map(error -> ": " + error).orElse(""),
                "Create it with: "
                        + (source.equals("etcd") ? "etcdctl get --prefix PREFIX -w json" : "consul kv export PREFIX"),
                cause);
    }

    static RegistryException partialExport(String file) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " has only some of the keys, because etcd truncated the result",
                "Export them again without --limit.");
    }

    static RegistryException noKeys(String file, String prefix) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " has no keys" + (prefix.isEmpty() ? "" : " under " + prefix),
                "Check the prefix, and that the credential used for the export may read these keys.");
    }

    static RegistryException invalidKeys(String file, List<String> problems, int shownMax) {
        return RegistryException.of(
                ErrorCode.INVALID_REQUEST,
                file + " has keys that cannot be imported (" + problems.size() + "):\n  "
                        + String.join("\n  ", problems.subList(0, Math.min(problems.size(), shownMax))),
                "Nothing was sent. Select other keys with --prefix, or skip these with --skip-invalid.");
    }

    public static RegistryException replacesFullExport(Path file) {
        return RegistryException.of(
                ErrorCode.ALREADY_EXISTS,
                file + " was not replaced, because it is a full export and the new one lacks records",
                "Specify another file, or delete this one first.");
    }
}
