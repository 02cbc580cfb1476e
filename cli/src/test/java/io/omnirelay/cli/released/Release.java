package io.omnirelay.cli.released;

import com.google.protobuf.Value;
import io.meshkit.process.ExternalPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The recordings of a release. The scripts in {@code src/test/released} record its data, and {@code .ci/release/record} the
 * files in {@code surface}.
 */
public record Release(Path directory) {
    /** One node that was stopped cleanly, with records of every kind. */
    static final String QUORUM = "quorum.tar.gz";

    /** The samples and the guide to the SDK, which only the last release has. */
    public static final String SAMPLES = "surface/samples.tar.gz";

    /** The oldest comes first. */
    private static final List<Release> ALL = Stream.of(
                    "1657bbb", "1083c181", "b16de4e9", "21cbfb85", "0ef0dea1", "43a9bc59", "0b6c5a1e")
            .map(Release::of)
            .toList();

    static Release of(String commit) {
        return new Release(Path.of("src/test/resources/released", commit));
    }

    static List<Release> all() {
        return ALL;
    }

    /** Returns the releases whose data is opened with real nodes: all of them, or with {@code -Dreleases=last} only the last. */
    static List<Release> toOpen() {
        return System.getProperty("releases", "all").equals("last") ? List.of(last()) : ALL;
    }

    public static Release last() {
        return ALL.getLast();
    }

    boolean isFirst() {
        return equals(ALL.getFirst());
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

    /** Uses tar, which keeps the keys private to their owner. */
    public void unpack(String archive, Path scratch) throws IOException {
        ExternalPrograms.run("tar", "-xzf", directory.resolve(archive).toString(), "-C", scratch.toString());
    }

    List<String> surface(String file) throws IOException {
        return Files.readAllLines(directory.resolve("surface").resolve(file));
    }

    FeatureLevels featureLevels() throws IOException {
        return FeatureLevels.read(directory.resolve("surface"));
    }

    /** Returns the output of {@code mesh export --json} before {@link #QUORUM} was stopped. */
    Json export() throws IOException {
        return Json.read(directory.resolve("export.json.gz"));
    }

    /** Returns a field of the node in the output of {@code quorum hash --json} at the same time. */
    Value ofNode(String field) throws IOException {
        return Json.read(directory.resolve("hash.json"))
                .struct()
                .getFieldsOrThrow("nodes")
                .getListValue()
                .getValues(0)
                .getStructValue()
                .getFieldsOrThrow(field);
    }
}
