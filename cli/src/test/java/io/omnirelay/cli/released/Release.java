package io.omnirelay.cli.released;

import com.google.protobuf.Value;
import io.meshkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a release has left: the directory of a quorum of one node, and what that quorum said of itself before it was
 * stopped. {@code src/test/released/record} makes it.
 */
record Release(Path directory) {
    private static final Path ALL = Path.of("src/test/resources/released");

    /** The first release had no backups, and its programs need a registry that is otherwise empty. */
    private static final String FIRST = "1657bbb";

    /** Returns every release, beginning with the first. A release whose recording is incomplete fails its tests. */
    static List<Release> all() throws IOException {
        try (Stream<Path> releases = Files.list(ALL)) {
            return releases.map(Release::new)
                    .sorted(Comparator.comparing((Release release) -> !release.isFirst())
                            .thenComparing(Release::directory))
                    .toList();
        }
    }

    boolean isFirst() {
        return toString().equals(FIRST);
    }

    /** Returns the directory of the programs that were written with this release's SDK. */
    Path programs() {
        return directory.resolve("programs");
    }

    boolean hasBackups() {
        return !isFirst();
    }

    /** Returns the directory of a chain of backups that ends in the state of {@link #export}. */
    Path backups() {
        return directory.resolve("backups");
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }

    private Path archive() {
        return directory.resolve("quorum.tar.gz");
    }

    /** Not by Java's own zip: it forgets that keys are their owner's alone. */
    void unpack(Path scratch) throws IOException {
        Commands.run("tar", "-xzf", archive().toString(), "-C", scratch.toString());
    }

    /** As {@code quorum hash --json} said it. */
    Json hash() throws IOException {
        return Json.read(directory.resolve("hash.json"));
    }

    /** As {@code mesh export --json} said it. */
    Json export() throws IOException {
        return Json.read(directory.resolve("export.json.gz"));
    }

    /** What the hash says of the node. */
    Value ofNode(String field) throws IOException {
        return hash().struct()
                .getFieldsOrThrow("nodes")
                .getListValue()
                .getValues(0)
                .getStructValue()
                .getFieldsOrThrow(field);
    }
}
